using System.Diagnostics;
using System.Globalization;
using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Logs;

/// <summary>
/// Compares <c>service logs --grep</c> on retained logs with <c>grep</c> on the same text. The script beside this file
/// has the method. Needs root.
/// </summary>
public static class LogSearchBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(1, ct);
        using Process daemon = BenchmarkLab.DaemonOf("m1");
        string[] settings =
        [
            string.Create(CultureInfo.InvariantCulture, $"DAEMON={daemon.Id}"),
            $"LOGS_MB={Environment.GetEnvironmentVariable("LOGS_MB")}",
            $"LAB_ROUNDS={Environment.GetEnvironmentVariable("LAB_ROUNDS")}",
        ];
        await output.WriteAsync(await lab.RunScriptAsync("Logs/beside-grep", settings, ct));
    }
}
