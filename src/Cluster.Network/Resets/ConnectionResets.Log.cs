using Microsoft.Extensions.Logging;

namespace Cluster.Network.Resets;

internal sealed partial class ConnectionResets
{
    [LoggerMessage(
        LogLevel.Information,
        "clusterd resets {Count} connection(s) between task {TaskId} and tasks that are gone"
    )]
    private static partial void LogTaskResets(ILogger logger, int count, TaskId taskId);

    [LoggerMessage(
        LogLevel.Information,
        "clusterd resets {Count} connection(s) through published ports and routes to tasks that are gone"
    )]
    private static partial void LogMeshResets(ILogger logger, int count);

    [LoggerMessage(
        LogLevel.Warning,
        "clusterd could not reset connections to tasks that are gone, so their clients may hang: {Problem}"
    )]
    private static partial void LogFailed(ILogger logger, string problem);
}
