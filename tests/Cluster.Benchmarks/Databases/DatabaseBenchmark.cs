using Cluster.Benchmarks.Labs;
using Cluster.LabTests.Databases.Clients;
using Cluster.LabTests.Databases.Scenario;
using static System.FormattableString;

namespace Cluster.Benchmarks.Databases;

/// <summary>How long deploy/stacks/postgres.yml takes no writes in an update, two drains and a power cut. Needs root.</summary>
internal static class DatabaseBenchmark
{
    /// <summary>The client writes ten times a second. A gap of this length is downtime.</summary>
    private static readonly TimeSpan MinOutage = TimeSpan.FromSeconds(0.5);

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(
            PostgresScenario.Managers,
            PostgresScenario.Workers,
            ct
        );
        LabScript script = new(Path.Combine(BenchmarkLab.FindTop(), "deploy", "lab"), BenchmarkLab.Name);
        PostgresScenario postgres = new(script, ct);
        await postgres.StartAsync();

        (string Name, Func<Task> Run)[] events =
        [
            ("update", postgres.UpdateAsync),
            ("two drains", postgres.DrainTwoNodesAsync),
            ("power cut", async () => await postgres.RestorePowerAsync(await postgres.CutPowerAsync())),
        ];
        await output.WriteLineAsync("| Round | Event | Longest write downtime | Total write downtime | Rows lost |");
        await output.WriteLineAsync("|---|---|---|---|---|");
        for (int round = 1; round <= LabBenchmark.Number("LAB_ROUNDS", 3); round++)
        {
            foreach ((string name, Func<Task> run) in events)
            {
                string cells = await MeasureAsync(postgres.Client, run, ct);
                await output.WriteLineAsync(Invariant($"| {round} | {name} | {cells} |"));
            }
        }
    }

    private static async Task<string> MeasureAsync(RecordingClient client, Func<Task> run, CancellationToken ct)
    {
        int lostBefore = (await client.FindLostAsync(ct)).Count;
        TimeSpan start = WriteLog.Now;
        await run();

        TimeSpan[] gaps = [.. client.ReadLog().GapsSince(start).Select(static gap => gap.Length)];
        double total = gaps.Where(static gap => gap >= MinOutage).Sum(static gap => gap.TotalSeconds);
        int lost = (await client.FindLostAsync(ct)).Count - lostBefore;
        return Invariant($"{gaps.Max().TotalSeconds:F1} s | {total:F1} s | {lost}");
    }
}
