using Cluster.Simulation.Runs;
using Cluster.Simulation.World;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.Simulation.Stacks;

public sealed class StackScenarioTests(ITestOutputHelper output)
{
    private const int SeedsAtOnce = 4;

    /// <summary>Any change to the product changes the histories, so seeds run until all cases have been reached.</summary>
    private const int MaxSeeds = 60;

    private static readonly string[] Expected =
    [
        "verdict: Deployment Succeeded",
        "verdict: Deployment Failed",
        "verdict: Deployment Superseded",
        "verdict: Docker Succeeded",
        "verdict: Docker Failed",
        "verdict: Git Succeeded",
        "verdict: Git Failed",
        "verdict: Git Superseded",
        "verdict: Rollback Succeeded",
        "verdict: Data rollback Succeeded",
        "verdict: Repair Succeeded",
        "verdict: Recovery Succeeded",
        "git: overtakes a release",
        "new leader: finds Snapshot",
        "new leader: finds Clone",
        "new leader: finds DataRollback",
        "stack operation: Snapshot done",
        "stack operation: Snapshot failed",
        "stack operation: Snapshot abandoned",
        "stack operation: Clone done",
        "stack operation: Clone failed",
        "stack operation: Clone abandoned",
        "stack operation: DataRollback abandoned",
        "data rollback: Restore",
        "data rollback: Undo",
        "data rollback: stuck",
        "data rollback: given up",
    ];

    [Fact]
    public void Holds_for_releases_and_stack_operations_when_leaders_change()
    {
        List<string> missing = [.. Expected];
        for (int done = 0; missing.Count > 0 && done < MaxSeeds; done += SeedsAtOnce)
        {
            SeedBatch batch = SeedBatch.Run(
                Enumerable.Range(done, SeedsAtOnce).Select(static i => SimulationWorld.FirstStackSeed + (ulong)i)
            );
            output.WriteLine($"{batch.Counts}");
            Assert.False(
                batch.Failures.Any(),
                string.Join('\n', batch.Failures.Select(static run => $"{run.Message}\n  replay: {run.Replay}"))
            );
            missing.RemoveAll(what => batch.Counts[what] > 0);
        }

        Assert.Empty(missing);
    }
}
