using System.Diagnostics;
using System.Globalization;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Runs;
using Cluster.UnitTests.Skipping;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.Simulation;

/// <summary>
/// A fixed range of seeds, and those that once found something. SIMULATION_SEED sets another start of the range,
/// SIMULATION_SEEDS its length, SIMULATION_REPORT a file for the counts.
/// </summary>
public sealed class SimulationTests(ITestOutputHelper output)
{
    /// <summary>Usually enough for the rarest event to happen.</summary>
    private const int FullSeeds = 500;

    private const ulong FixedSeed = 1_000_000;

    private const int MaxExtraSeeds = 2_000;
    private const int ExtraSeedsAtOnce = 50;

    /// <summary>For a plain <c>dotnet test</c>.</summary>
    private const int QuickSeeds = 20;

    private const int VolumeSeeds = 20;

    [Fact]
    public void Holds_for_a_range_of_seeds()
    {
        ulong first = FirstSeed();
        int count = (int?)NumberIn("SIMULATION_SEEDS") ?? (DeployTest.IsRunning ? FullSeeds : QuickSeeds);
        Stopwatch watch = Stopwatch.StartNew();
        SeedBatch batch = SeedBatch.Run(Enumerable.Range(0, count).Select(i => first + (ulong)i));
        string report =
            $"Seeds {first} to {first + (ulong)count - 1} in {watch.Elapsed.TotalSeconds:0} s; again: "
                + $"deploy/simulate --seeds {first} {count}\n{batch.Counts}";
        output.WriteLine(report);
        if (Environment.GetEnvironmentVariable("SIMULATION_REPORT") is { Length: > 0 } file) File.WriteAllText(file, report);
        Assert.True(!batch.Failures.Any(), string.Join('\n', batch.Failures.Select(run => $"{run.Message}\n  replay: {run.Replay}")));
        if (count >= FullSeeds) AssertAllEventsHappen(batch, next: first + (ulong)count);
    }

    [Fact]
    public void Holds_for_services_that_scale_by_themselves()
    {
        SeedBatch batch = SeedBatch.Run(
            Enumerable.Range(0, 20).Select(i => World.SimulationWorld.FirstScalingSeed + (ulong)i));
        output.WriteLine($"{batch.Counts}");
        Assert.True(!batch.Failures.Any(),
            string.Join('\n', batch.Failures.Select(run => $"{run.Message}\n  replay: {run.Replay}")));
        string[] steps = ["scaling: up", "scaling: down", "scaling: to zero", "scaling: from zero"];
        Assert.All(steps, what => Assert.True(batch.Counts[what] > 0, $"'{what}' never happened"));
    }

    [Fact]
    public void Holds_for_volumes_that_move_and_fail_over()
    {
        SeedBatch batch = SeedBatch.Run(
            Enumerable.Range(0, VolumeSeeds).Select(i => World.SimulationWorld.FirstVolumeSeed + (ulong)i));
        output.WriteLine($"{batch.Counts}");
        Assert.True(!batch.Failures.Any(),
            string.Join('\n', batch.Failures.Select(run => $"{run.Message}\n  replay: {run.Replay}")));
        Assert.All(ExpectedCounts.OfVolumes, what => Assert.True(batch.Counts[what] > 0, $"'{what}' never happened"));
    }

    [Fact]
    public void Holds_for_canaries_and_blue_green_updates()
    {
        SeedBatch batch = SeedBatch.Run(
            Enumerable.Range(0, 20).Select(i => World.SimulationWorld.FirstReleaseSeed + (ulong)i));
        output.WriteLine($"{batch.Counts}");
        Assert.True(!batch.Failures.Any(),
            string.Join('\n', batch.Failures.Select(run => $"{run.Message}\n  replay: {run.Replay}")));
        string[] expected =
        [
            "trial: Canary passed", "trial: BlueGreen passed", "trial: Canary taken back for its requests",
            "trial: BlueGreen taken back for its requests",
        ];
        Assert.All(expected, what => Assert.True(batch.Counts[what] > 0, $"'{what}' never happened"));
    }

    [Fact]
    public void Holds_for_stacks_with_migrations()
    {
        SeedBatch batch = SeedBatch.Run(Enumerable.Range(0, 12).Select(i => World.SimulationWorld.FirstMigrationSeed + (ulong)i));
        output.WriteLine($"{batch.Counts}");
        Assert.True(!batch.Failures.Any(), string.Join('\n', batch.Failures.Select(run => $"{run.Message}\n  replay: {run.Replay}")));
        string[] expected =
        [
            "failure stops a service", "runs again", "skipped by a rollback", "old version for a task of mode Replicated",
            "old version for a task of mode Global", "old version for a task of mode ReplicatedJob",
        ];
        Assert.All(expected, what => Assert.True(batch.Counts[$"migration: {what}"] > 0, $"'{what}' never happened"));
    }

    [Fact]
    public void Holds_for_the_list_of_problems()
    {
        SeedBatch batch = SeedBatch.Run(Enumerable.Range(0, 12).Select(i => World.SimulationWorld.FirstProblemSeed + (ulong)i));
        output.WriteLine($"{batch.Counts}");
        Assert.True(!batch.Failures.Any(), string.Join('\n', batch.Failures.Select(run => $"{run.Message}\n  replay: {run.Replay}")));
        string[] expected = ["node-down", "missing-replicas", "missing-replicas, a consequence", "missing-replicas, expected", "deploy-failed"];
        Assert.All(expected, what => Assert.True(batch.Counts[$"problem: {what}"] > 0, $"'{what}' never happened"));
    }

    [Fact]
    [Trait("Suite", "seeds")]
    public void Holds_for_kept_seeds()
    {
        SeedBatch batch = SeedBatch.Run(KeptSeed.All.Select(static kept => kept.Seed));
        Assert.All(batch.Runs.Zip(KeptSeed.All), static pair => Assert.True(
            pair.First.Breach is null, $"{pair.First.Message}\n  replay: {pair.First.Replay}\n  this seed once found: {pair.Second.Found}"));
    }

    /// <summary>A batch can miss a rare event by chance, so further seeds run until it happens.</summary>
    private static void AssertAllEventsHappen(SeedBatch batch, ulong next)
    {
        List<string> missing = [.. MustHappen().Where(what => batch.Counts[what] == 0)];
        for (int done = 0; missing.Count > 0 && done < MaxExtraSeeds; done += ExtraSeedsAtOnce)
        {
            SeedBatch extra = SeedBatch.Run(Enumerable.Range(done, ExtraSeedsAtOnce).Select(i => next + (ulong)i));
            Assert.True(!extra.Failures.Any(), string.Join('\n', extra.Failures.Select(run => $"{run.Message}\n  replay: {run.Replay}")));
            missing.RemoveAll(what => extra.Counts[what] > 0);
        }

        Assert.True(missing.Count == 0, $"never happened: {string.Join("; ", missing)}");
    }

    private static IEnumerable<string> MustHappen() => Enum.GetNames<FaultKind>().Select(kind => $"fault: {kind}").Concat(ExpectedCounts.All);

    internal static ulong FirstSeed() => NumberIn("SIMULATION_SEED") ?? FixedSeed;

    internal static ulong? NumberIn(string variable) =>
        ulong.TryParse(Environment.GetEnvironmentVariable(variable), NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
            ? number
            : null;
}
