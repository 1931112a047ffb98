using Cluster.Agent.Networking;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Tells the requests that a draining task is still working on from connections that would never end. It sees only
/// TCP's counters, so it holds for any protocol, and for the proxies of all nodes and versions. A request is one turn:
/// the client sends, and then the task responds. A client that sends again is in a session, such as a WebSocket.
/// </summary>
internal sealed class RequestProgress
{
    /// <summary>HTTP/2 acknowledges the data of one request, so a routed transfer of this rate is no session.</summary>
    private const int MinTransferBytesPerSecond = 16 << 10;

    /// <summary>How long the task may take to begin its response, or either side to read.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    /// <summary>After a longer pause, a response counts as complete.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    /// <summary>
    /// What a task sends this soon after a routed request may be only its headers, or the end of the previous response.
    /// A wrong guess costs little there, because a proxy closes its idle connections.
    /// </summary>
    private static readonly TimeSpan Immediately = TimeSpan.FromMilliseconds(100);

    /// <summary>The requests in progress as they were first seen. A connection that drops out does not return.</summary>
    private Dictionary<ulong, Request>? _requests;
    private ClusterTime _firstPoll;

    /// <summary>Records the connections of one poll, and returns whether a request is in progress.</summary>
    public bool Observe(IEnumerable<ClientConnection> connections, ClusterTime now)
    {
        if (_requests is null)
        {
            _firstPoll = now;
        }

        Dictionary<ulong, Request> continuing = [];
        foreach (ClientConnection connection in connections.Where(IsActive))
        {
            Request? request = _requests is null
                ? new(connection, connection)
                : _requests.GetValueOrDefault(connection.Id);
            if (request is not null && !IsSession(request, connection, now - _firstPoll))
            {
                continuing[connection.Id] = request with { Last = connection };
            }
        }

        _requests = continuing;
        return continuing.Count > 0;
    }

    private static bool IsActive(ClientConnection connection)
    {
        TimeSpan silence =
            connection.SinceSent < connection.SinceReceived ? connection.SinceSent : connection.SinceReceived;
        bool isWaiting = connection.HasBacklog || AwaitsResponse(connection);
        return silence < (isWaiting ? MaxWait : MaxPause);
    }

    private static bool AwaitsResponse(ClientConnection connection)
    {
        if (connection.SentBytes == 0)
        {
            return connection.ReceivedBytes > 0;
        }

        TimeSpan tolerance = connection.IsRouted ? Immediately : TimeSpan.Zero;
        return connection.SinceReceived < connection.SinceSent + tolerance;
    }

    private static bool IsSession(Request request, ClientConnection connection, TimeSpan watched)
    {
        bool hadResponded = request.Last.SentBytes > request.First.SentBytes;
        bool sendsAgain = hadResponded && connection.ReceivedBytes > request.Last.ReceivedBytes;
        long moved = TotalOf(connection) - TotalOf(request.First);
        bool isTransfer = connection.IsRouted && moved >= MinTransferBytesPerSecond * watched.TotalSeconds;
        return sendsAgain && !isTransfer;
    }

    private static long TotalOf(ClientConnection connection) => connection.ReceivedBytes + connection.SentBytes;

    private sealed record Request(ClientConnection First, ClientConnection Last);
}
