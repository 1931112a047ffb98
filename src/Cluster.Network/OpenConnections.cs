namespace Cluster.Network;

/// <summary>
/// Finds the incoming TCP connections in a network namespace that would lose data if its programs exited now. The
/// kernel's socket table shows exactly that, whereas conntrack also lists connections that closed minutes ago, for all
/// tasks on the node.
/// </summary>
internal static class OpenConnections
{
    /// <summary>A peer that has ignored more retransmissions counts as gone.</summary>
    private const int IgnoredRetransmissions = 1;

    /// <summary>Closed locally, and the peer has not yet acknowledged all data.</summary>
    private static readonly SocketState[] Unsent = [SocketState.FinWait1, SocketState.LastAck, SocketState.Closing];

    /// <summary>In the other states all sent data has arrived.</summary>
    private static readonly SocketState[] Open = [SocketState.Established, SocketState.SynReceived, SocketState.CloseWait, .. Unsent];

    /// <summary>Lists the connections in the calling thread's namespace.</summary>
    public static List<SocketRow> List() => List(SocketTable.Tcp([SocketState.Listening, .. Open]), AcceptQueues.HaveOverflowed);

    /// <summary>Whether a program listens on one of these ports, and not only on loopback.</summary>
    public static bool IsOneOpen(IReadOnlySet<int> ports) =>
        SocketTable.Tcp(SocketState.Listening).Any(socket => ports.Contains(socket.Port) && !IPAddress.IsLoopback(socket.Address));

    /// <summary>Whether a peer still waits for data from a program that has closed its socket or exited.</summary>
    public static bool HaveUnsent() =>
        SocketTable.Tcp(Unsent).Any(static socket => !IPAddress.IsLoopback(socket.Address) && socket.Retransmissions <= IgnoredRetransmissions);

    /// <summary>Connections to the ports of listening sockets are incoming.</summary>
    /// <param name="sockets">The sockets of a namespace.</param>
    /// <param name="hasOverflowed">Whether an accept queue has been full there. The kernel then ignores the last packet of a
    /// handshake, so a connection that looks half-open may have a client that waits for its response.</param>
    public static List<SocketRow> List(IReadOnlyList<SocketRow> sockets, Func<bool> hasOverflowed)
    {
        HashSet<int> ports = [.. sockets.Where(static socket => socket.State == SocketState.Listening).Select(static socket => socket.Port)];
        List<SocketRow> incoming =
            [.. sockets.Where(socket => Open.Contains(socket.State) && ports.Contains(socket.Port) && !IPAddress.IsLoopback(socket.Address))];
        if (incoming.Exists(IsHalfOpen) && !hasOverflowed()) incoming.RemoveAll(IsHalfOpen);
        return incoming;
    }

    /// <summary>The kernel answers a lone SYN for a minute, as when the client's second SYN has reached another task.</summary>
    private static bool IsHalfOpen(SocketRow socket) => socket is { State: SocketState.SynReceived, Retransmissions: > IgnoredRetransmissions };
}
