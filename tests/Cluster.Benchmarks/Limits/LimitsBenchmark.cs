using System.Diagnostics;
using System.Globalization;
using Cluster.Benchmarks.Labs;

namespace Cluster.Benchmarks.Limits;

/// <summary>
/// Measures whether time and memory grow faster than the work, and how requests beyond a limit are refused. The script
/// beside this file has the method. Needs root.
/// </summary>
public static class LimitsBenchmark
{
    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(1, ct);
        using Process daemon = BenchmarkLab.DaemonOf("m1");
        string[] settings =
        [
            string.Create(CultureInfo.InvariantCulture, $"DAEMON={daemon.Id}"),
            $"SOCKET={Path.Combine(Path.GetDirectoryName(BenchmarkLab.Socket)!, "docker.sock")}",
            $"IMAGE_MB={Environment.GetEnvironmentVariable("LIMITS_IMAGE_MB")}",
        ];
        await output.WriteAsync(await lab.RunScriptAsync("Limits/ten-times", settings, ct));
    }
}
