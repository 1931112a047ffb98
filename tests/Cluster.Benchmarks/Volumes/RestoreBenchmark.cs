using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Volumes;

/// <summary>
/// Measures the restore of a cluster from a repository, beside restic alone. The script beside this file has the
/// method. Needs root and restic.
/// </summary>
public static class RestoreBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(managers: 1, ct);
        await output.WriteAsync(await lab.RunScriptAsync("Volumes/restore-rounds", [], ct));
    }
}
