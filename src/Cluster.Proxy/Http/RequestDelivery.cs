using System.Net.Sockets;

namespace Cluster.Proxy.Http;

/// <summary>
/// Tells whether a task may have received a request that it did not answer. The failure alone does not: when a task
/// exits during a request, the HTTP client tries a new connection by itself, and reports only that it was refused.
/// </summary>
internal static class RequestDelivery
{
    private static readonly HttpRequestOptionsKey<bool> Written = new(nameof(Written));

    /// <summary>Called for each header while the request is written to a connection.</summary>
    public static void OnHeaderWritten(string name, HttpRequestMessage request)
    {
        // The proxy sets this header on every request.
        if (name == "X-Forwarded-Host")
        {
            request.Options.Set(Written, true);
        }
    }

    public static bool MayHaveArrived(HttpRequestMessage? request, Exception? failure)
    {
        bool wasWritten = request is not null && request.Options.TryGetValue(Written, out _);
        return wasWritten && !IsNodeSilent(failure);
    }

    /// <summary>A task that exits closes its connections. Silence means that its node is lost.</summary>
    private static bool IsNodeSilent(Exception? failure) =>
        failure switch
        {
            null => false,
            SocketException socket => socket.SocketErrorCode is SocketError.TimedOut or SocketError.HostUnreachable,
            HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError } => false,
            _ => IsNodeSilent(failure.InnerException),
        };
}
