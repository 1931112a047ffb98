using System.Diagnostics;
using System.Globalization;

namespace Cluster.Benchmarks.Labs;

/// <summary>Writes the list of the methods that idle daemons run, which the compiler places side by side. Needs root, and symbols.</summary>
internal static class MethodsAtRest
{
    public const string Verb = "methods-at-rest";

    private static readonly string[] Hosts = ["m1", "m2", "m3", "w1"];

    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(150);

    public static async Task<int> WriteAsync(CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(managers: 3, workers: 1, ["--election-timeout", "5s"], ct);
        ILookup<long, string> methods = await MethodsOfAsync(Path.Combine(BenchmarkLab.Programs, "clusterd"), ct);
        if (methods.Count == 0) throw new InvalidOperationException("clusterd has no symbols: see src/Cluster.Daemon/README.md");
        await RestBenchmark.FillAsync(lab, Hosts.Length, ct);
        await Task.Delay(TimeSpan.FromSeconds(20), TimeProvider.System, ct);
        HashSet<long>[] entered = await Task.WhenAll(Hosts.Select(host => Task.Factory.StartNew(
            () => MethodTrace.Entered(BenchmarkLab.DaemonOf(host).Id, methods.Select(static method => method.Key), Watched),
            ct, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
        await File.WriteAllLinesAsync(
            Path.Combine(BenchmarkLab.FindTop(), "src", "Cluster.Daemon", Verb + ".txt"),
            entered.SelectMany(static some => some).Distinct().SelectMany(method => methods[method]).Order(StringComparer.Ordinal), ct);
        return 0;
    }

    /// <summary>The names of the compiled methods by their address.</summary>
    private static async Task<ILookup<long, string>> MethodsOfAsync(string program, CancellationToken ct)
    {
        using Process nm = Process.Start(new ProcessStartInfo("nm", ["--format=sysv", program]) { RedirectStandardOutput = true })!;
        return (await nm.StandardOutput.ReadToEndAsync(ct)).Split('\n').Select(static line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(static symbol => symbol is [_, _, _, "FUNC", _, _, "__managedcode"])
            .ToLookup(static symbol => long.Parse(symbol[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture), static symbol => symbol[0]);
    }
}
