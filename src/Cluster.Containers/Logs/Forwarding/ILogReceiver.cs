namespace Cluster.Containers.Logs.Forwarding;

/// <summary>
/// Receives a task's log lines, one call at a time. After a failure the same line is sent again, possibly to another
/// instance.
/// </summary>
internal interface ILogReceiver : IDisposable
{
    /// <exception cref="System.Net.Sockets.SocketException">The receiver is currently unreachable.</exception>
    ValueTask SendAsync(ContainerLogLine line, CancellationToken ct);
}
