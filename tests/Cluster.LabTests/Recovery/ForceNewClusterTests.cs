using Cluster.LabTests.Faults;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Recovery;

/// <summary>
/// Two of three managers are lost under load, and the third goes on alone; when the others come back they are workers, until they are promoted.
/// </summary>
[Collection(QuorumLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class ForceNewClusterTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task The_leader_goes_on_alone_with_all_that_was_acknowledged() =>
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            var random = new Random(Repetitions.Seed());
            var untouched = await WebService.CreateAsync(lab, "untouched", ct);
            var managers = lab.Managers.Select(lab.Connect).ToList();
            using var load = await LabelLoad.StartAsync(managers, random, ct);
            var leader = await QuorumState.LeaderAsync(lab, lab.Managers[0], ct);
            List<string> others = [.. lab.Managers.Where(manager => manager != leader)];

            // The tasks of the other managers move if their daemons take longer to return than the heartbeat allows.
            var containers = await UntouchedContainers.ListAsync(lab, [.. lab.Hosts.Except(others)], ct);

            // What is acknowledged after the first has gone, the one that stays has: without both there is no majority.
            await lab.KillDaemonAsync(others[0], ct);
            await GoesOnAsync(load, ct);
            await lab.KillDaemonAsync(others[1], ct);

            (await lab.ClusterAsync(leader, ["node", "init", "--force-new-cluster"], ct)).OrThrow();
            await GoesOnAsync(load, ct);
            foreach (var other in others)
            {
                await lab.StartAsync(other, ct);
                await AreReadyAsync(lab, leader, ct);
                (await lab.ClusterAsync(leader, ["node", "promote", other], ct)).OrThrow();
            }

            await QuorumState.IsWholeAsync(lab, ct);
            await load.StopAsync();
            output.WriteLine($"{leader} went on alone; {load.Acknowledged} labels acknowledged");
            await load.CheckAndRemoveAsync(managers, ct);
            await containers.StillRunAsync(ct);
            managers.ForEach(manager => manager.Dispose());
            await untouched.RemoveAsync(ct);
        });

    private static async Task GoesOnAsync(LabelLoad load, CancellationToken ct)
    {
        var before = load.Acknowledged;
        await Eventually.HoldsAsync(
            "changes are acknowledged again",
            Limit,
            _ => Task.FromResult(load.Acknowledged > before + 3 ? null : $"{load.Acknowledged - before}"),
            ct);
    }

    private static async Task AreReadyAsync(Lab lab, string asked, CancellationToken ct) =>
        await Eventually.HoldsAsync("the manager that came back is a worker, and ready", Limit, async token =>
        {
            var nodes = await lab.NodesAsync(asked, token);
            return nodes.All(node => node.Status == "Ready" || node.ManagerStatus.Length == 0) && nodes.Count(node => node.Status == "Ready") >= 4
                ? null
                : string.Join('\n', nodes);
        }, ct);
}
