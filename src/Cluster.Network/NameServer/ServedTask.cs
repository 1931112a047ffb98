using Cluster.Network.Dns;

namespace Cluster.Network.NameServer;

/// <summary>A task whose DNS queries the node's name server answers.</summary>
/// <param name="Upstream">The name servers for outside names. They are queried from the task's namespace, because they
/// may be on its networks. Empty means the node's.</param>
/// <param name="IsInternal">Whether the task must not use the node's name servers, which would be a way out.</param>
/// <param name="Namespace">Identifies the network namespace of the sockets. A standalone container gets a new one at
/// each start, under the same id.</param>
/// <param name="Listener">The sockets at which the queries arrive.</param>
internal sealed record ServedTask(
    TaskId Id,
    ValueList<NetworkId> Networks,
    ValueList<IPAddress> Upstream,
    bool IsInternal,
    string Namespace,
    DnsListener Listener
);
