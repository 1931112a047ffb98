using System.Text.Json.Nodes;
using Cluster.LabTests.Containers;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Faults;

/// <summary>An image says how its health is checked: a container counts when it is healthy, and is replaced when it is not any more.</summary>
[Collection(SmallLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class UnhealthyContainerTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Name = "checked";
    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task Waits_for_a_slow_start_and_replaces_what_becomes_unhealthy() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            await LoadImageAsync(lab, ct);
            (await lab.ClusterAsync(["service", "create", "--detach", "--name", Name, "--replicas", "1", "lab/checked:1"], ct)).OrThrow();
            var first = await TaskAsync(lab, "Starting", except: null, ct);
            var healthy = await HealthFileAsync(lab, first, ct);
            await File.WriteAllTextAsync(healthy, "", ct);
            Assert.Equal(first, await TaskAsync(lab, "Running", except: null, ct));

            File.Delete(healthy);
            await TaskAsync(lab, "Starting", except: first, ct);
            var errors = (await lab.ClusterAsync(["service", "ps", Name, "--no-trunc", "--format", "{{.Error}}"], ct)).OrThrow().Output;
            Assert.Contains("unhealthy: the file is gone", errors, StringComparison.Ordinal);
            await new WebService(lab, Name).RemoveAsync(ct);
        });

    private static async Task LoadImageAsync(Lab lab, CancellationToken ct)
    {
        var process = BusyboxImage.Idle;
        process["Healthcheck"] = new JsonObject
        {
            ["Test"] = new JsonArray("CMD-SHELL", "test -e /tmp/healthy || { echo the file is gone; exit 1; }"),
            ["Interval"] = 500_000_000L, ["Retries"] = 2, ["StartPeriod"] = 600_000_000_000L, ["StartInterval"] = 500_000_000L,
        };
        var image = new BusyboxImage { Reference = "lab/checked:1", Process = process };
        var archive = Path.GetTempFileName();
        try
        {
            await File.WriteAllBytesAsync(archive, image.Build(), ct);
            (await lab.ClusterAsync(["image", "load", "-i", archive], ct)).OrThrow();
        }
        finally
        {
            File.Delete(archive);
        }
    }

    /// <summary>The id of the service's task that is to run, once it is in the state.</summary>
    private static async Task<string> TaskAsync(Lab lab, string state, string? except, CancellationToken ct)
    {
        TaskRow? found = null;
        await Eventually.HoldsAsync($"a task is {state}", Limit, async token =>
        {
            var tasks = await lab.TasksAsync(Name, token);
            found = tasks.FirstOrDefault(task => task.DesiredState == "Running" && task.State == state && task.Id != except);
            return found is null ? string.Join('\n', tasks) : null;
        }, ct);
        return found!.Id;
    }

    /// <summary>The file that makes the container healthy, as the host sees it.</summary>
    private static async Task<string> HealthFileAsync(Lab lab, string task, CancellationToken ct)
    {
        ContainerRow? container = null;
        await Eventually.HoldsAsync("the container runs", Limit, async token =>
        {
            container = (await lab.ContainersAsync(token)).FirstOrDefault(row => row.Id == task && row.State == "RUNNING");
            return container is null ? "it does not" : null;
        }, ct);
        return $"/proc/{container!.ProcessId}/root/tmp/healthy";
    }
}
