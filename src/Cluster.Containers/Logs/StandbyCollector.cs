using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Containers.Logs;

/// <summary>
/// Collects logs while clusterd is down. It is a process of the same program that does nothing else, and uses the same
/// files. <see cref="LogCollectorLock"/> starts and stops it.
/// </summary>
public static class StandbyCollector
{
    /// <summary>This option followed by the log directory is the process's whole command line.</summary>
    public const string Option = "--keep-logs";

    /// <summary>
    /// Runs until the process is killed, which is as safe as any other exit. Returns at once if no container can write.
    /// </summary>
    public static async Task<int> RunAsync(string directory)
    {
        using LogCollector collector = new(directory, TimeProvider.System, NullLogger<LogCollector>.Instance);
        if (collector.Resume()) await collector.RunAsync(CancellationToken.None);
        return 0;
    }
}
