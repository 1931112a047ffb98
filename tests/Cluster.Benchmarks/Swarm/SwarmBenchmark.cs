using Cluster.Benchmarks.Labs;
using static System.FormattableString;

namespace Cluster.Benchmarks.Swarm;

/// <summary>
/// Compares Cluster with Docker Swarm. The products take turns on the same hosts, get the same requests through
/// Docker's API, and are observed by the same client. Needs root.
/// </summary>
public static class SwarmBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        SwarmOptions options = SwarmOptions.FromEnvironment();
        await output.WriteLineAsync(SwarmReport.DescribeSetup(options));

        List<RoundResult> cluster = [];
        List<RoundResult> swarm = [];
        for (int round = 1; round <= options.Rounds; round++)
        {
            await Console.Error.WriteLineAsync(Invariant($"round {round} of {options.Rounds}: Swarm"));
            swarm.Add(await MeasureAsync(BenchmarkLab.StartSwarmAsync, options, ct));
            await Console.Error.WriteLineAsync(Invariant($"round {round} of {options.Rounds}: Cluster"));
            cluster.Add(await MeasureAsync(BenchmarkLab.StartAsync, options, ct));
        }

        await output.WriteAsync(SwarmReport.Format(cluster, swarm));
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
