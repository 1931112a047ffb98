using System.Collections.Concurrent;
using Cluster.Simulation.World;
using Cluster.UnitTests.Skipping;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.Simulation.NodeFailures;

/// <summary>SIMULATION_SEED sets the first seed, and FORECAST_SEEDS their number. A single seed prints its trace.</summary>
public sealed class ForecastTests(ITestOutputHelper output)
{
    private const int FullSeeds = 1_000;
    private const int QuickSeeds = 50;

    /// <summary>The rarest outcome has a mean of about 25.</summary>
    private const int MinOccurrences = 5;

    [Fact]
    public void The_forecast_equals_what_happens_when_the_node_is_killed()
    {
        ulong first = SimulationTests.FirstSeed();
        int count = (int?)SimulationTests.NumberIn("FORECAST_SEEDS") ?? (DeployTest.IsRunning ? FullSeeds : QuickSeeds);
        using StringWriter? trace = count == 1 ? new() : null;
        ConcurrentQueue<string> failures = [];
        SimulationCounts counts = new();
        foreach (
            SimulationCounts one in ParallelEnumerable
                .Range(0, count)
                .Select(i => Run(first + (ulong)i, trace, failures))
        )
        {
            counts.Add(one);
        }

        output.WriteLine($"{trace}{counts}");
        Assert.True(failures.IsEmpty, string.Join('\n', failures));
        if (count >= FullSeeds)
        {
            Assert.All(ForecastTrial.Outcomes, what =>
                Assert.True(counts[what] >= MinOccurrences, $"'{what}' is too rare")
            );
            Assert.InRange(counts["cluster: depends on timing"], 0, count / 25);
        }
    }

    private static SimulationCounts Run(ulong seed, TextWriter? trace, ConcurrentQueue<string> failures)
    {
        DrawnCluster cluster = new(seed, trace);
        try
        {
            new ForecastTrial(cluster).Run();
        }
        catch (Exception e) // the edge: every failure must name its seed
        {
            failures.Enqueue($"SIMULATION_SEED={seed} FORECAST_SEEDS=1: {e}");
        }

        return cluster.World.Counts;
    }
}
