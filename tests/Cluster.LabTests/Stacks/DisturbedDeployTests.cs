using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>Whoever dies in the middle of a deployment: the stack is the old one or the new one, in all its parts.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class DisturbedDeployTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    /// <summary>About as long as the command takes.</summary>
    private static readonly TimeSpan Deploying = TimeSpan.FromMilliseconds(500);

    [Fact]
    public async Task Leaves_the_old_stack_or_the_new_one_when_the_client_is_killed() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        const int rounds = 4;
        var random = new Random(Repetitions.Seed());
        var stack = await DeployedAsync(lab, ct);
        var present = 1;
        for (var revision = 2; revision < 2 + rounds; revision++)
        {
            using var life = CancellationTokenSource.CreateLinkedTokenSource(ct);
            life.CancelAfter(Deploying * random.NextDouble());
            var isDone = false;
            try
            {
                isDone = (await stack.DeployAsync(lab.Managers[0], revision, ["--detach"], life.Token)).ExitCode == 0;
            }
            catch (Exception error) when (error is TimeoutException or OperationCanceledException && !ct.IsCancellationRequested)
            {
            }

            present = await OldOrNewAsync(stack, present, revision, isDone, ct);
        }

        await stack.RunsAsync(await stack.RevisionAsync(ct), ct);
        await stack.RemoveAsync(ct);
    });

    [Fact]
    public async Task Leaves_the_old_stack_or_the_new_one_when_the_leader_is_killed() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var stack = await DeployedAsync(lab, ct);
        var present = 1;
        for (var revision = 2; revision < 4; revision++)
        {
            var leader = await QuorumState.LeaderAsync(lab, lab.Managers[0], ct);
            var deployment = stack.DeployAsync(lab.Managers.First(manager => manager != leader), revision, ["--detach"], ct);
            await lab.KillDaemonAsync(leader, ct);
            var isDone = (await deployment).ExitCode == 0;
            await lab.StartAsync(leader, ct);
            await QuorumState.IsWholeAsync(lab, ct);
            present = await OldOrNewAsync(stack, present, revision, isDone, ct);
        }

        await stack.RunsAsync(present, ct);
        await stack.RemoveAsync(ct);
    });

    [Fact]
    public async Task Gets_to_the_new_stack_when_a_node_is_killed() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var stack = await DeployedAsync(lab, ct);
        var deployment = stack.DeployAsync(lab.Managers[0], 2, [], ct);
        await lab.KillAllAsync(lab.Workers[0], ct);
        (await deployment).OrThrow();
        Assert.Equal(2, await stack.RevisionAsync(ct));
        await lab.StartAsync(lab.Workers[0], ct);
        await QuorumState.IsWholeAsync(lab, ct);
        await stack.RunsAsync(2, ct);
        await stack.RemoveAsync(ct);
    });

    private static async Task<RevisedStack> DeployedAsync(Lab lab, CancellationToken ct)
    {
        var stack = new RevisedStack(lab, "disturbed");
        (await stack.DeployAsync(lab.Managers[0], 1, [], ct)).OrThrow();
        Assert.Equal(1, await stack.RevisionAsync(ct));
        return stack;
    }

    private async Task<int> OldOrNewAsync(RevisedStack stack, int old, int revision, bool isDone, CancellationToken ct)
    {
        var present = await stack.RevisionAsync(ct);
        output.WriteLine($"asked for {revision}, {(isDone ? "answered" : "without an answer")}: it is {present}");
        Assert.InRange(present, isDone ? revision : old, revision); // one between: it was asked for earlier, and had no answer either
        return present;
    }
}
