using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Runtime;

internal sealed partial class ContainerMaker
{
    [LoggerMessage(LogLevel.Warning, "task {TaskId}: the limits of this node reduce {Limit}")]
    private partial void LogClamped(TaskId taskId, string limit);
}
