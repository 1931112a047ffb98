namespace Cluster.Agent.Networking;

/// <summary>A TCP connection to a routed or published port of a task, as the kernel counts it.</summary>
/// <param name="Id">Stays the same while the connection is open.</param>
/// <param name="ReceivedBytes">All that the client has sent.</param>
/// <param name="SentBytes">All that the task has sent and the client has acknowledged.</param>
/// <param name="SinceReceived">The time since data last came from the client.</param>
/// <param name="SinceSent">The time since the task last sent data.</param>
public sealed record ClientConnection(
    ulong Id,
    long ReceivedBytes,
    long SentBytes,
    TimeSpan SinceReceived,
    TimeSpan SinceSent
)
{
    /// <summary>Whether the task has yet to accept the connection or to read data, or the client has yet to take some.</summary>
    public bool HasBacklog { get; init; }

    /// <summary>Whether the port is that of an HTTP route.</summary>
    public bool IsRouted { get; init; }
}

/// <summary>Who still uses a task that takes no new connections.</summary>
/// <param name="HasAlternative">Whether another task of the service takes new clients meanwhile.</param>
public sealed record TaskClients(ValueList<ClientConnection> Connections, bool HasAlternative)
{
    public static readonly TaskClients None = new([], HasAlternative: false);
}
