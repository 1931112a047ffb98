using System.ComponentModel;
using System.Diagnostics;
using Cluster.Agent.Hosting;
using Cluster.Containers.Containerd;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs;

/// <summary>
/// The lock on the log directory; the process that holds it collects the logs. While this process holds it, flock(1)
/// waits for it in its own session, using almost no memory, and becomes a <see cref="StandbyCollector"/> when this
/// process exits for any reason.
/// </summary>
/// <param name="directory">The directory of all tasks' logs.</param>
/// <param name="program">The program that runs the standby collector.</param>
internal sealed partial class LogCollectorLock(
    string directory, string program, TimeProvider timeProvider, ILogger<LogCollectorLock> logger) : IDisposable
{
    private const int KillSignal = 9;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(20), Timeout = TimeSpan.FromMinutes(1);

    private SafeFileHandle? _lock;
    private Process? _successor;

    /// <summary>
    /// Takes the lock from the current collector, and starts the next standby. A failure to do so does not keep
    /// containers from running.
    /// </summary>
    /// <exception cref="InvalidOperationException">The holder is not a standby collector, and does not
    /// exit.</exception>
    public async Task TakeAsync(CancellationToken ct)
    {
        try
        {
            await LockAsync(ct);
            _successor = new DetachedProcess("flock", "--no-fork", directory, program, StandbyCollector.Option, directory).Start();
        }
        catch (Exception e) when (e is IOException or Win32Exception)
        {
            LogNobodyWaits(e, directory);
        }
    }

    private async Task LockAsync(CancellationToken ct)
    {
        long startedAt = timeProvider.GetTimestamp();
        while ((_lock = Interop.TryLock(directory)) is null)
        {
            if (timeProvider.GetElapsedTime(startedAt) > Timeout)
                throw new InvalidOperationException(
                    $"another process keeps the logs in {directory}: stop the clusterd that runs with the same --state-dir");
            foreach ((int pid, string commandLine) in CommandLines.Read())
                if (IsCollector(commandLine) && HasOpen(pid, Interop.RealPath(directory))) Interop.Kill(pid, KillSignal);
            await Task.Delay(RetryPeriod, timeProvider, ct);
        }
    }

    /// <summary>Kills the waiting standby, because there will be no logs to collect.</summary>
    public void Abolish() => _successor?.Kill();

    public void Dispose()
    {
        _lock?.Dispose();
        _successor?.Dispose();
    }

    /// <summary>Matches an active collector, not a waiting one, which may belong to another clusterd.</summary>
    internal static bool IsCollector(string commandLine) => commandLine.Split('\0') is [_, StandbyCollector.Option, _, ""];

    /// <summary>Compares real paths: the lock is on the directory, whichever path the process was given.</summary>
    internal static bool HasOpen(int pid, string realPath)
    {
        try
        {
            return Directory.EnumerateFileSystemEntries($"/proc/{pid}/fd").Any(file => realPath.Equals(TargetOf(file), StringComparison.Ordinal));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false; // it has ended meanwhile
        }
    }

    /// <summary>Returns null if the process has closed this file meanwhile; it may still have others open.</summary>
    private static string? TargetOf(string file)
    {
        try
        {
            return File.ResolveLinkTarget(file, returnFinalTarget: false)?.FullName;
        }
        catch (IOException)
        {
            return null;
        }
    }

    [LoggerMessage(LogLevel.Warning, "the container logs in {Directory} will grow without a limit while clusterd is stopped")]
    private partial void LogNobodyWaits(Exception exception, string directory);
}
