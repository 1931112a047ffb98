using System.Globalization;
using Cluster.Benchmarks.Networks;
using static System.FormattableString;

namespace Cluster.Benchmarks.Labs;

/// <summary>What each clusterd takes at rest with ten containers behind a published port, with one manager and with three. Needs root.</summary>
public static class IdleBenchmark
{
    internal const string Header = "| clusterd | of a core | own memory | with mapped files |\n|---|---|---|---|";

    private static readonly TimeSpan Calm = TimeSpan.FromMinutes(1), Measured = TimeSpan.FromMinutes(2);

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await output.WriteLineAsync(Header);
        foreach (string[] hosts in (string[][])[["m1", "w1"], ["m1", "m2", "m3", "w1"]])
        {
            await using BenchmarkLab lab = await BenchmarkLab.StartAsync(hosts.Length - 1, workers: 1, ct);
            await FillAsync(lab, hosts.Length, ct);
            await Task.Delay(Calm, TimeProvider.System, ct);
            foreach (string row in await Task.WhenAll(hosts.Select(host => MeasureAsync(host, Invariant($"{host} of {hosts.Length}"), ct))))
                await output.WriteLineAsync(row);
        }
    }

    internal static Task FillAsync(BenchmarkLab lab, int hosts, CancellationToken ct) => lab.RunAsync(
        Invariant($"exec m1 cluster service create --replicas {10 * hosts} --no-healthcheck --publish 8081:80 lab/web:1").Split(' '), ct);

    /// <summary>Memory swings with the garbage, so it is the mean of some samples.</summary>
    internal static async Task<string> MeasureAsync(string host, string title, CancellationToken ct)
    {
        const int samples = 12;
        int daemon = BenchmarkLab.DaemonOf(host).Id;
        (TimeSpan before, double own, double all) = (ProcessorTime.Of(daemon), 0, 0);
        for (int i = 0; i < samples; i++)
        {
            await Task.Delay(Measured / samples, TimeProvider.System, ct);
            (own, all) = (own + Megabytes(daemon, "RssAnon"), all + Megabytes(daemon, "VmRSS"));
        }

        double share = (ProcessorTime.Of(daemon) - before) / Measured;
        return Invariant($"| {title} | {share:P2} | {own / samples:0} MB | {all / samples:0} MB |");
    }

    private static double Megabytes(int process, string field) => double.Parse(
        File.ReadLines(Invariant($"/proc/{process}/status")).First(line => line.StartsWith(field, StringComparison.Ordinal)).Split(' ')[^2],
        CultureInfo.InvariantCulture) / 1024;
}
