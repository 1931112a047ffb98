using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Volumes;

/// <summary>
/// Measures what copies cost a database: pgbench on a volume with a copy on another host, beside a plain volume on the
/// same disk. The script beside this file has the method. Needs root, pgbench and lz4.
/// </summary>
public static class VolumeBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(managers: 1, workers: 1, ct);
        await lab.RunAsync(["images"], ct);
        string scale = $"SCALE={Environment.GetEnvironmentVariable("VOLUME_SCALE")}";
        await output.WriteAsync(await lab.RunScriptAsync("Volumes/pgbench-rounds", [scale], ct));
    }
}
