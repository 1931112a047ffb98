using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Containerd;

internal sealed partial class ContainerdSupervisor
{
    [LoggerMessage(LogLevel.Information, "clusterd uses the running containerd {Version} on {Socket} (pid {Pid})")]
    private partial void LogAdopted(string version, string socket, int pid);

    [LoggerMessage(LogLevel.Information, "containerd {Version} started (pid {Pid}) in {ElapsedMs:F0} ms")]
    private partial void LogStarted(string version, int pid, double elapsedMs);

    [LoggerMessage(LogLevel.Warning, "clusterd lost its connection to containerd on {Socket} and is reconnecting; containers keep running")]
    private partial void LogLost(string socket);

    [LoggerMessage(LogLevel.Information, "containerd's files have changed: clusterd restarts it (pid {Pid}); containers keep running")]
    private partial void LogUpgrading(int pid);

    [LoggerMessage(LogLevel.Error, "containerd exited with code {ExitCode} while it started; see {LogFile}")]
    private partial void LogDiedAtStart(int exitCode, string logFile);

    [LoggerMessage(LogLevel.Error, "containerd started, but has not responded for {Seconds} s; clusterd keeps waiting; see {LogFile}")]
    private partial void LogSlowStart(double seconds, string logFile);

    [LoggerMessage(LogLevel.Error, "clusterd cannot start '{Binary}': is containerd installed and on the PATH?")]
    private partial void LogCannotStart(Exception exception, string binary);

    [LoggerMessage(LogLevel.Warning, "containerd (pid {Pid}) accepts connections, but does not respond: clusterd restarts it")]
    private partial void LogHung(int pid);

    [LoggerMessage(LogLevel.Warning, "containerd does not respond on {Socket}: start it, or run clusterd without --containerd")]
    private partial void LogExternalSilent(string socket);

    [LoggerMessage(LogLevel.Warning, "containerd's log {LogFile} is too large, and clusterd could not truncate it")]
    private partial void LogNotCut(Exception exception, string logFile);

    [LoggerMessage(LogLevel.Information, "containerd (pid {Pid}) was shut down")]
    private partial void LogShutDown(int pid);
}
