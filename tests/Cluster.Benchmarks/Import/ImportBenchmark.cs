using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Import;

/// <summary>
/// Measures the downtime of an import from Swarm, beside that of a copy by hand. The script beside this file has the
/// method, and makes its own hosts. Needs root.
/// </summary>
internal static class ImportBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct) =>
        await output.WriteAsync(await BenchmarkLab.RunProgramAsync("tests/Cluster.Benchmarks/Import/downtime", [], ct));
}
