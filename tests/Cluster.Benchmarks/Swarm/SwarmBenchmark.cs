using Cluster.Benchmarks.Labs;
using static System.FormattableString;

namespace Cluster.Benchmarks.Swarm;

/// <summary>
/// Compares Cluster with Docker Swarm. The products take turns on the same hosts, get the same requests through
/// Docker's API, and are observed by the same client. Needs root.
/// </summary>
public static class SwarmBenchmark
{
    /// <summary>Runs the benchmark, and writes its results into the README and the manual.</summary>
    public const string HeadlineVerb = "headline";

    public static Task RunAsync(TextWriter output, CancellationToken ct) => CompareAsync(output, ct);

    public static async Task WriteHeadlineAsync(TextWriter output, CancellationToken ct)
    {
        MarkedPage readme = new("README.md");
        MarkedPage manual = new("docs/benchmarks.md");
        await readme.CheckAsync(ct);
        await manual.CheckAsync(ct);

        SwarmReport report = await CompareAsync(output, ct);
        await readme.ReplaceAsync(report.Headline(), ct);
        await manual.ReplaceAsync($"\n\n{report.Tables()}\n", ct);
        await output.WriteLineAsync($"\nUpdated {readme.Name} and {manual.Name}.");
    }

    private static async Task<SwarmReport> CompareAsync(TextWriter output, CancellationToken ct)
    {
        SwarmOptions options = SwarmOptions.FromEnvironment();
        List<RoundResult> cluster = [];
        List<RoundResult> swarm = [];
        for (int round = 1; round <= options.Rounds; round++)
        {
            await Console.Error.WriteLineAsync(Invariant($"round {round} of {options.Rounds}: Swarm"));
            swarm.Add(await MeasureAsync(BenchmarkLab.StartSwarmAsync, options, ct));
            await Console.Error.WriteLineAsync(Invariant($"round {round} of {options.Rounds}: Cluster"));
            cluster.Add(await MeasureAsync(BenchmarkLab.StartAsync, options, ct));
        }

        SwarmReport report = new(options, cluster, swarm);
        await output.WriteAsync($"{report.Tables()}\n{report.KernelMemoryTable()}");
        return report;
    }

    private static async Task<RoundResult> MeasureAsync(
        Func<int, int, CancellationToken, Task<BenchmarkLab>> startLab,
        SwarmOptions options,
        CancellationToken ct
    )
    {
        await using BenchmarkLab lab = await startLab(Round.Managers.Length, Round.Workers.Length, ct);
        using DockerEngine engine = new(Round.ClientHost);
        return await new Round(lab, engine, options).RunAsync(ct);
    }
}
