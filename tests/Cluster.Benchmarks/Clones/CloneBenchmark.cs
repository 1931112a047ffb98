using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Clones;

/// <summary>Measures the clone of a stack at several sizes. The script beside this file has the method. Needs root.</summary>
public static class CloneBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(managers: 1, ct);
        await output.WriteAsync(await lab.RunScriptAsync("Clones/clone-rounds", [], ct));
    }
}
