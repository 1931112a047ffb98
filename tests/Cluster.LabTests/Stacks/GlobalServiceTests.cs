using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>A service that runs on each of the lab's five nodes, while one is drained and comes back.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class GlobalServiceTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "everywhere";

    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task Runs_on_each_active_node_and_is_updated_on_all() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string[] flags = ["--mode", "global", "--update-parallelism", "2", "--update-monitor", "1s"];
        (await lab.ClusterAsync(["service", "create", "--name", Service, .. flags, "lab/web:1"], ct)).OrThrow();
        await RunsOnAsync(lab, lab.Hosts, ct);

        var drained = lab.Workers[0];
        (await lab.ClusterAsync(["node", "update", "--availability", "drain", drained], ct)).OrThrow();
        await RunsOnAsync(lab, [.. lab.Hosts.Where(host => host != drained)], ct);

        (await lab.ClusterAsync(["service", "update", "--env-add", "NEXT=1", Service], ct)).OrThrow();
        await RunsOnAsync(lab, [.. lab.Hosts.Where(host => host != drained)], ct);

        (await lab.ClusterAsync(["node", "update", "--availability", "active", drained], ct)).OrThrow();
        await RunsOnAsync(lab, lab.Hosts, ct);
        (await lab.ClusterAsync(["service", "rm", Service], ct)).OrThrow();
    });

    private static async Task RunsOnAsync(Lab lab, IReadOnlyList<string> hosts, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{Service} runs on {string.Join(' ', hosts)}", Limit, async token =>
        {
            var service = (await lab.ServicesAsync(token)).Single(row => row.Name == Service);
            var running = (await lab.TasksAsync(Service, token)).Where(task => task.IsRunning).Select(task => task.Host).Order().ToArray();
            var isThere = service.Running == hosts.Count && service.Replicas == hosts.Count && running.SequenceEqual(hosts.Order());
            return isThere ? null : $"{service}: {string.Join(' ', running)}";
        }, ct);
}
