namespace Cluster.Network.Netlink;

/// <summary>A connection-tracking (conntrack) entry.</summary>
/// <param name="Protocol">Null for protocols without ports.</param>
/// <param name="Destination">The destination address of the first packet.</param>
/// <param name="Port">The destination port of the first packet.</param>
/// <param name="AnswersFrom">The address that received it, which differs if the destination was translated.</param>
/// <param name="AnswersFromPort">The port that received it.</param>
/// <param name="IsAnswered">Whether a reply has been seen.</param>
/// <param name="Key">The kernel's key for looking up the entry.</param>
internal sealed record Flow(
    PortProtocol? Protocol, IPAddress Destination, int Port, IPAddress AnswersFrom, int AnswersFromPort, bool IsAnswered, FlowKey Key)
{
    /// <summary>
    /// Whether the flow must be deleted to reach a new destination. The kernel sends later packets where the first one
    /// went, even if that destination is gone: UDP as long as the client keeps sending, other protocols as long as it
    /// tries to connect.
    /// </summary>
    public bool IsStuck => Protocol == PortProtocol.Udp || !IsAnswered;

    /// <summary>Whether a TCP connection is in TIME_WAIT, so that a new one from the same port gets a new flow.</summary>
    public bool HasEnded { get; init; }

    /// <summary>The source of the first packet.</summary>
    public required IPEndPoint Client { get; init; }

    /// <summary>Whether this is a TCP connection that the server has not closed.</summary>
    public bool AwaitsServer { get; init; }

    /// <summary>Whether this is a TCP connection that the client has not closed.</summary>
    public bool AwaitsClient { get; init; }

    public bool IsTranslated => !Destination.Equals(AnswersFrom);
}

/// <param name="Family">The address family; see <see cref="NetlinkFamily"/>.</param>
internal sealed record FlowKey(byte Family, byte[] Tuple, byte[] ReplyTuple, byte[] Zone);
