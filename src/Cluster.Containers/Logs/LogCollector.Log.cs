using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Logs;

internal sealed partial class LogCollector
{
    [LoggerMessage(LogLevel.Warning, "the output of task {TaskId} cannot be added to its log now; it is buffered in a file")]
    private partial void LogNotTaken(Exception exception, TaskId taskId);

    [LoggerMessage(LogLevel.Warning, "the log of task {TaskId} will grow without a limit while clusterd is stopped")]
    private partial void LogNotNoted(Exception exception, TaskId taskId);
}
