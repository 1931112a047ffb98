using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Volumes;

/// <summary>
/// Measures what copies cost a database: pgbench on a volume with a copy on another host, beside a plain volume on the
/// same disk. The script beside this file has the method. Needs root, and pgbench.
/// </summary>
public static class VolumeBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(managers: 1, workers: 1, ct);
        await lab.RunAsync(["images"], ct);
        string script = Path.Combine(BenchmarkLab.FindTop(), "tests", "Cluster.Benchmarks", "Volumes", "pgbench-rounds");
        string results = Path.GetTempFileName();
        try
        {
            string scale = $"SCALE={Environment.GetEnvironmentVariable("VOLUME_SCALE")}";
            await lab.RunAsync(["exec", "m1", "env", scale, "bash", "-ec", $"'{script}' >'{results}'"], ct);
            await output.WriteAsync(await File.ReadAllTextAsync(results, ct));
        }
        finally
        {
            File.Delete(results);
        }
    }
}
