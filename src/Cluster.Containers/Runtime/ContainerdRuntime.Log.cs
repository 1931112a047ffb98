using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Runtime;

internal sealed partial class ContainerdRuntime
{
    [LoggerMessage(LogLevel.Warning, "the container of task {TaskId} is gone, and its exit code is unknown: it is treated as killed")]
    private partial void LogRecordLost(TaskId taskId);

    [LoggerMessage(LogLevel.Warning, "the containerd shim of task {TaskId} does not respond: clusterd kills it and its container")]
    private partial void LogShimHangs(TaskId taskId);

    [LoggerMessage(LogLevel.Information, "the machine is shutting down: clusterd is stopping {Count} containers")]
    private partial void LogShutdown(int count);

    [LoggerMessage(LogLevel.Warning, "the machine is shutting down, and clusterd could not stop its containers first ({Containers}): {Reason}")]
    private partial void LogNoShutdown(string containers, string reason);
}
