using System.Diagnostics;
using System.Globalization;
using Cluster.Benchmarks.Labs;
using Cluster.LabTests.Outages.Site;
using static System.FormattableString;

namespace Cluster.Benchmarks.Outages;

/// <summary>The row without a fault: an overloaded machine and restarting daemons must eject nothing.</summary>
internal static class BusyMachine
{
    private const int MinLoad = 20;
    private const int SecondsBetweenRestarts = 30;
    private const string Ejection = "avoids the tasks of node";

    public static readonly Fault Row = new("busy", RunAsync) { HoldSeconds = 0, AppliesToSwarm = false };

    private static double LoadAverage =>
        double.Parse(File.ReadAllText("/proc/loadavg").Split(' ')[0], CultureInfo.InvariantCulture);

    private static async Task RunAsync(FaultyLab lab)
    {
        int earlierEjections = await CountEjectionsAsync(lab);

        // Each has its own session, since Linux may divide the CPU among sessions first. It ends with this process.
        string[] spin = ["sh", "-c", $"while [ -d /proc/{Environment.ProcessId} ]; do :; done"];
        int processes = LabBenchmark.Number("OUTAGE_PROCESSES", 28);
        List<Process> load = [.. Enumerable.Range(0, processes).Select(_ => Process.Start("setsid", spin))];
        try
        {
            await lab.UntilAsync("the machine is busy", static () => Task.FromResult(LoadAverage > MinLoad));
            List<double> loads = await RestartDaemonsAsync(lab);
            int ejections = await CountEjectionsAsync(lab) - earlierEjections;
            lab.Remark = Invariant(
                $"; {ejections} ejections, {loads.Count} restarts, load average {loads.Min():F0} to {loads.Max():F0}"
            );
        }
        finally
        {
            foreach (Process process in load)
            {
                process.Kill();
                process.Dispose();
            }
        }
    }

    /// <summary>Kills and starts each daemon in turn, and returns the load average after each restart.</summary>
    private static async Task<List<double>> RestartDaemonsAsync(FaultyLab lab)
    {
        TimeSpan duration = TimeSpan.FromMinutes(LabBenchmark.Number("OUTAGE_MINUTES", 30));
        long begin = TimeProvider.System.GetTimestamp();
        List<double> loads = [];
        do
        {
            await lab.StopDaemonsAsync(FaultyLab.Hosts[loads.Count % FaultyLab.Hosts.Length]);
            await lab.RepairAsync();
            await lab.WaitAsync(SecondsBetweenRestarts);
            loads.Add(LoadAverage);
        } while (TimeProvider.System.GetElapsedTime(begin) < duration);

        return loads;
    }

    private static async Task<int> CountEjectionsAsync(FaultyLab lab)
    {
        string[] logs = await Task.WhenAll(FaultyLab.Hosts.Select(host => lab.RunAsync("logs", host, "-n+1")));
        return logs.Sum(static log => log.AsSpan().Count(Ejection));
    }
}
