using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>An image that was loaded on one node, and that no registry has.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class SharedImageTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "shared", Name = "lab/shared:1", Loader = "m1";

    [Fact]
    public async Task Runs_on_every_node_as_it_was_loaded_last() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        await LoadAsync(lab, "first", ct);
        (await lab.ClusterAsync(["service", "create", "--name", Service, "--mode", "global", Name], ct)).OrThrow();
        Assert.All(await SeenAsync(lab, ct), text => Assert.Equal("first", text));

        await LoadAsync(lab, "second", ct);
        (await lab.ClusterAsync(["service", "update", "--image", Name, Service], ct)).OrThrow();
        Assert.All(await SeenAsync(lab, ct), text => Assert.Equal("second", text));

        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        foreach (var host in lab.Hosts.Where(static host => host != Loader)) await lab.PruneImageAsync(host, Name, ct);
        var kept = (await lab.ClusterAsync(Loader, ["image", "prune", "--force"], ct)).OrThrow().Output;
        Assert.DoesNotContain(Name, kept, StringComparison.Ordinal);
        (await lab.ClusterAsync(Loader, ["image", "rm", Name], ct)).OrThrow();
    });

    private static async Task LoadAsync(Lab lab, string text, CancellationToken ct)
    {
        var image = new BusyboxImage
        {
            Reference = Name,
            Process = BusyboxImage.Idle,
            Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["text"] = text + "\n" },
        };
        (await lab.ClusterWithInputAsync(Loader, image.Build(), ["image", "load"], ct)).OrThrow();
    }

    private static async Task<string[]> SeenAsync(Lab lab, CancellationToken ct)
    {
        var tasks = (await lab.TasksAsync(Service, ct)).Where(task => task.IsRunning).ToList();
        Assert.Equal(lab.Hosts.Count, tasks.Count);
        return await Task.WhenAll(tasks.Select(
            async task => (await lab.ClusterAsync(["task", "exec", task.Id, "cat", "/text"], ct)).OrThrow().Output));
    }
}
