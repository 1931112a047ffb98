using System.Net.Sockets;

namespace Cluster.Proxy.Http;

/// <summary>
/// Tells whether a task may have received a request that it did not answer. The failure alone does not: when a task
/// exits during a request, the HTTP client tries a new connection by itself, and reports only that it was refused.
/// </summary>
internal static class RequestDelivery
{
    /// <summary>A task may close an idle connection just as a read is sent. More repeats would multiply a harmful one.</summary>
    private const int MaxWritesOfRead = 2;

    private static readonly HttpRequestOptionsKey<int> Writes = new(nameof(Writes));

    /// <summary>Called for each header while the request is written to a connection.</summary>
    /// <exception cref="IOException">The HTTP client is repeating the request more often than is safe.</exception>
    public static void OnHeaderWritten(string name, HttpRequestMessage request)
    {
        // The proxy sets this header on every request.
        if (name != "X-Forwarded-Host")
        {
            return;
        }

        // Over HTTP/2, the client repeats only what the task has declared unprocessed.
        request.Options.TryGetValue(Writes, out int writes);
        int maxWrites = OnlyReads(request.Method.Method) ? MaxWritesOfRead : 1;
        if (request.Version.Major == 1 && writes >= maxWrites)
        {
            throw new IOException("it closed the connection");
        }

        request.Options.Set(Writes, writes + 1);
    }

    public static bool OnlyReads(string method) => method is "GET" or "HEAD" or "OPTIONS";

    /// <summary>Whether the request has failed before any task could process it.</summary>
    public static bool IsUnsent(HttpRequestMessage? request, Exception? failure)
    {
        bool mayBeProcessed = request?.Version.Major == 1 && WasWritten(request);
        return !mayBeProcessed
            && failure is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError };
    }

    public static bool MayHaveArrived(HttpRequestMessage? request, Exception? failure) =>
        WasWritten(request) && !IsNodeSilent(failure);

    private static bool WasWritten(HttpRequestMessage? request) =>
        request is not null && request.Options.TryGetValue(Writes, out _);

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
