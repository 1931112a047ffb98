using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Images;

/// <summary>A service whose image only a registry has.</summary>
[Collection(ImageLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class RegistryTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "pulled", Host = "m1";

    [Fact]
    public async Task Runs_what_the_name_stood_for_when_the_service_was_changed() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        using var host = await NamespaceThread.StartAsync("registry", lab.NamespaceOf(Host));
        await using var registry = await host.RunAsync(() => Task.FromResult(new TestRegistry()));
        var name = $"{registry.Address}/lab/pulled:1";
        var first = registry.Push("lab/pulled", "1", Image("first"));
        (await lab.ClusterAsync(["service", "create", "--name", Service, "--constraint", "node.role==manager", name], ct)).OrThrow();
        await RunsAsync(lab, "first", first, ct);

        var second = registry.Push("lab/pulled", "1", Image("second"));
        (await lab.ClusterAsync(["service", "update", "--force", Service], ct)).OrThrow();
        await RunsAsync(lab, "first", first, ct);
        (await lab.ClusterAsync(["service", "update", "--image", name, Service], ct)).OrThrow();
        await RunsAsync(lab, "second", second, ct);

        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        await lab.PruneImageAsync(Host, name, ct);
        Assert.Contains("lab/web", (await lab.ClusterAsync(["image", "ls"], ct)).OrThrow().Output, StringComparison.Ordinal);
    });

    [Fact]
    public async Task Goes_only_where_the_image_runs() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        using var host = await NamespaceThread.StartAsync("registry", lab.NamespaceOf(Host));
        await using var registry = await host.RunAsync(() => Task.FromResult(new TestRegistry()));
        var name = $"{registry.Address}/lab/foreign:1";
        registry.Push("lab/foreign", "1", Image("foreign", "s390x"));
        (await lab.ClusterAsync(["service", "create", "--detach", "--name", Service, "--constraint", "node.role==manager", name], ct)).OrThrow();
        var explained = (await lab.ClusterAsync(["explain", Service], ct)).OrThrow().Output;
        Assert.Contains("the image is for linux/s390x", explained, StringComparison.Ordinal);

        // It is not true of this one.
        (await lab.ClusterAsync(["service", "update", "--no-resolve-image", "--image", name, Service], ct)).OrThrow();
        Assert.Equal("foreign", (await lab.ClusterAsync(["task", "exec", Service + ".1", "cat", "/text"], ct)).OrThrow().Output);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        (await lab.ClusterAsync(["image", "prune", "--force"], ct)).OrThrow();
    });

    [Fact]
    public async Task Learns_the_platforms_of_an_index_when_it_is_resolved() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        using var host = await NamespaceThread.StartAsync("registry", lab.NamespaceOf(Host));
        await using var registry = await host.RunAsync(() => Task.FromResult(new TestRegistry()));
        var name = $"{registry.Address}/lab/index:1";
        registry.Push("lab/index", "1", Image("foreign", "s390x", isMultiPlatform: true));
        string[] create = ["service", "create", "--detach", "--no-resolve-image", "--name", Service, "--constraint", "node.role==manager", name];
        (await lab.ClusterAsync(create, ct)).OrThrow();
        await Eventually.HoldsAsync("explain names the missing variant", Eventually.Patience, async token =>
        {
            var explained = (await lab.ClusterAsync(["explain", Service], token)).OrThrow().Output;
            var isNamed = explained.Contains($"the image has no variant for linux/{BusyboxImage.Architecture}", StringComparison.Ordinal)
                && explained.Contains("build the image for that platform too", StringComparison.Ordinal);
            return isNamed ? null : explained;
        }, ct);

        var digest = registry.Push("lab/index", "1", Image("own", isMultiPlatform: true));
        (await lab.ClusterAsync(["service", "update", "--image", name, Service], ct)).OrThrow();
        await RunsAsync(lab, "own", digest, ct);
        var inspected = (await lab.ClusterAsync(["service", "inspect", "--pretty", Service], ct)).OrThrow().Output;
        Assert.Contains($"linux/mips, linux/{BusyboxImage.Architecture}", inspected, StringComparison.Ordinal);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        await lab.PruneImageAsync(Host, name, ct);
    });

    private static async Task RunsAsync(Lab lab, string text, string digest, CancellationToken ct)
    {
        Assert.Equal(text, (await lab.ClusterAsync(["task", "exec", Service + ".1", "cat", "/text"], ct)).OrThrow().Output);
        string[] inspect = ["service", "inspect", "--pretty", Service];
        Assert.Contains(digest, (await lab.ClusterAsync(inspect, ct)).OrThrow().Output, StringComparison.Ordinal);
    }

    private static BusyboxImage Image(string text, string? architecture = null, bool isMultiPlatform = false) => new()
    {
        IsMultiPlatform = isMultiPlatform,
        BuiltFor = architecture ?? BusyboxImage.Architecture,
        Process = BusyboxImage.Idle,
        Files = new Dictionary<string, string>(StringComparer.Ordinal) { ["text"] = text + "\n" },
    };
}
