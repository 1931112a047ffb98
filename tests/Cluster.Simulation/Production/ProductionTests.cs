using Cluster.Simulation.Runs;
using Cluster.Simulation.World;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.Simulation.Production;

public sealed class ProductionTests(ITestOutputHelper output)
{
    private const int Seeds = 20;

    private static readonly string[] Expected =
    [
        "production: switched on during an update",
        "production: switched off during an update",
        "production: task starts first",
        "production: update rolls back",
        "production: job fails at its limit",
        "migration: failure stops a service",
    ];

    [Fact]
    public void Holds_when_production_is_switched_on_and_off()
    {
        SeedBatch batch = SeedBatch.Run(
            Enumerable.Range(0, Seeds).Select(static i => SimulationWorld.FirstProductionSeed + (ulong)i)
        );

        output.WriteLine($"{batch.Counts}");
        string[] failures = [.. batch.Failures.Select(static run => $"{run.Message}\n  replay: {run.Replay}")];
        Assert.True(failures.Length == 0, string.Join('\n', failures));
        Assert.All(Expected, what => Assert.True(batch.Counts[what] > 0, $"'{what}' never happened"));
    }
}
