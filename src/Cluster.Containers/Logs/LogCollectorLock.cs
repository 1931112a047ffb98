using System.ComponentModel;
using System.Diagnostics;
using Cluster.Containers.Containerd;
using Microsoft.Extensions.Logging;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs;

/// <summary>
/// Who has the lock of the directory of logs keeps them. While this process has it, flock(1) waits for it in a session of its own, with next to no
/// memory, and becomes a <see cref="StandbyKeeper"/> when this process has ended, however it did.
/// </summary>
/// <param name="directory">Of all tasks' logs.</param>
/// <param name="program">Runs the keeper.</param>
internal sealed partial class LogDuty(string directory, string program, TimeProvider timeProvider, ILogger<LogDuty> logger) : IDisposable
{
    private const int KillSignal = 9;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(20), Patience = TimeSpan.FromMinutes(1);

    private SafeFileHandle? _lock;
    private Process? _successor;

    /// <summary>Relieves who keeps the logs now, and has the next one wait. What prevents that is no reason to run no containers.</summary>
    /// <exception cref="InvalidOperationException">It is no keeper, and does not end.</exception>
    public async Task TakeAsync(CancellationToken ct)
    {
        try
        {
            await LockAsync(ct);
            _successor = Launch();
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
            if (timeProvider.GetElapsedTime(startedAt) > Patience)
                throw new InvalidOperationException(
                    $"another process keeps the logs in {directory}: end the clusterd that runs with the same --state-dir");
            foreach ((int pid, string commandLine) in CommandLines.Read())
                if (IsKeeper(commandLine) && HasOpen(pid, Interop.RealPath(directory))) Interop.Kill(pid, KillSignal);
            await Task.Delay(RetryPeriod, timeProvider, ct);
        }
    }

    private Process? Launch()
    {
        ProcessStartInfo start = new("/bin/sh")
        {
            ArgumentList =
            {
                "-c", $"exec setsid flock --no-fork \"$0\" \"$1\" {StandbyKeeper.Option} \"$0\" </dev/null >/dev/null 2>&1", directory, program,
            },
            WorkingDirectory = "/",
        };
        return Process.Start(start);
    }

    /// <summary>There will be nothing to keep.</summary>
    public void Abolish() => _successor?.Kill();

    public void Dispose()
    {
        _lock?.Dispose();
        _successor?.Dispose();
    }

    /// <summary>One at work, not one that waits: that may be another clusterd's.</summary>
    internal static bool IsKeeper(string commandLine) => commandLine.Split('\0') is [_, StandbyKeeper.Option, _, ""];

    /// <summary>The lock is on the directory, by whatever name the process was told of it.</summary>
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

    /// <summary>Null: the process has closed it meanwhile, and may have others.</summary>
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

    [LoggerMessage(LogLevel.Warning, "while this process is away nobody will keep the logs in {Directory} within their limits")]
    private partial void LogNobodyWaits(Exception exception, string directory);
}
