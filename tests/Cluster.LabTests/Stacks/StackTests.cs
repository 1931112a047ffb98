using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>
/// Two services from a file: the world finds one on every host, and they find each other, whatever becomes of daemons, leaders and containers.
/// </summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class StackTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    [Trait("Suite", "smoke")]
    public async Task Answers_on_every_host_and_names_who_asks() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var stack = await HelloStack.DeployAsync(lab, ct);
        await stack.AnswersOnEveryHostAsync(ct);
        await stack.RemoveAsync(ct);
    });

    [Fact]
    public async Task Services_find_each_other_after_a_killed_daemon_another_leader_and_scaling() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var stack = await HelloStack.DeployAsync(lab, ct);
        await stack.FindEachOtherAsync(ct);

        // Whose names the counter asks for, and over whose network the others come.
        await RestartAsync(lab, (await lab.TasksAsync(HelloStack.Counter, ct))[0].Host, ct);
        await stack.FindEachOtherAsync(ct);

        await ChangeLeaderAsync(lab, ct);
        await stack.FindEachOtherAsync(ct);

        foreach (var replicas in (int[])[2, 8, 2])
        {
            await stack.ScaleAsync(replicas, ct);
            await stack.FindEachOtherAsync(ct);
        }

        await stack.AnswersOnEveryHostAsync(ct);
        await stack.RemoveAsync(ct);
    });

    private static async Task ChangeLeaderAsync(Lab lab, CancellationToken ct)
    {
        var leader = await QuorumState.LeaderAsync(lab, lab.Managers[0], ct);
        var other = lab.Managers.First(manager => manager != leader);
        await lab.KillDaemonAsync(leader, ct);
        await Eventually.HoldsAsync($"another manager than {leader} leads", Limit, async token =>
        {
            var nodes = await lab.ClusterAsync(other, ["node", "ls", "--format", NodeRow.Format], token);
            return nodes.Lines.Select(NodeRow.Parse).Any(node => node.ManagerStatus == "Leader" && node.Host != leader)
                ? null
                : nodes.Output + nodes.Errors;
        }, ct);
        await lab.StartAsync(leader, ct);
        await QuorumState.IsWholeAsync(lab, ct);
    }

    private static async Task RestartAsync(Lab lab, string host, CancellationToken ct)
    {
        await lab.KillDaemonAsync(host, ct);
        await lab.StartAsync(host, ct);
        await QuorumState.IsWholeAsync(lab, ct);
    }
}
