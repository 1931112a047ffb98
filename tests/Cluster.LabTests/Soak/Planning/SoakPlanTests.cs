using Cluster.LabTests.Soak.Applications;
using Xunit;

namespace Cluster.LabTests.Soak.Planning;

[Trait("Suite", "soak")]
public sealed class SoakPlanTests
{
    /// <summary>
    /// No other test brings back a worker whose tasks were replaced while it had no daemon or no network. A new fault
    /// or action changes the rounds of all seeds: this test then lists candidates.
    /// </summary>
    [Fact]
    public void The_seed_of_CI_begins_with_a_worker_that_is_lost_in_three_ways()
    {
        if (IsSuitable(SoakPlan.CiSeed))
            return;

        IEnumerable<string> candidates =
            from seed in Enumerable.Range(0, int.MaxValue).Where(IsSuitable).Take(10)
            select $"{seed}:\n{string.Join('\n', SoakPlan.Of(seed, Workload.StackNames).Take(5))}";
        Assert.Fail($"set SoakPlan.CiSeed to one of these, and run it:\n{string.Join('\n', candidates)}");
    }

    [Fact]
    public void A_long_run_has_every_fault_and_every_action()
    {
        List<Round> rounds = [.. SoakPlan.Of(SoakPlan.CiSeed, Workload.StackNames).Take(60)];

        Assert.Empty(SoakPlan.Faults.Except(rounds.Select(static round => round.Fault)));
        Assert.Empty(Enum.GetValues<ActionKind>().Except(rounds.Select(static round => round.Action)));
    }

    private static bool IsSuitable(int seed)
    {
        List<Round> rounds = [.. SoakPlan.Of(seed, Workload.StackNames).Take(SoakPlan.MinRounds)];
        bool hasFaults = Has("power-worker") && Has("daemon-down") && Has("one-way");
        return hasFaults && rounds.Exists(static round => round.Action == ActionKind.Deploy);

        // With the benchmark's duration, which outlasts the managers' patience.
        bool Has(string fault) =>
            rounds.Exists(round => round.Fault?.Name == fault && round.HoldSeconds == round.Fault.HoldSeconds);
    }
}
