using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Logs.Forwarding;

internal sealed partial class LogForwarder
{
    [LoggerMessage(LogLevel.Warning, "the output of task {TaskId} cannot be sent to {Target}, and is buffered in the local log: {Reason}")]
    private partial void LogUnreachable(TaskId taskId, string target, string reason);
}
