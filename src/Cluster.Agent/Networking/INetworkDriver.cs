using Cluster.Model.Addresses;
using Cluster.Model.Encryption;
using Cluster.Model.Routes;

namespace Cluster.Agent.Networking;

/// <summary>
/// Manages this node's network state in the kernel: list, diff, apply. Every operation is idempotent, and its result
/// survives a restart.
/// </summary>
public interface INetworkDriver
{
    /// <summary>
    /// Sets up the task's network: a namespace on the node's NATed bridge and on the task's overlay networks, with host
    /// ports forwarded; the host's network; or none. Fails with a temporary error until <see cref="ApplyAsync"/> has
    /// delivered all of the task's networks.
    /// </summary>
    Task<NetworkSandbox> AttachAsync(NetworkRequest request, CancellationToken ct);

    /// <summary>
    /// Returns whether the task listens on at least one published port. One is enough, since images declare ports that
    /// a given configuration does not use. Also true if this cannot be determined: for datagram ports, without
    /// published ports, and on the host's network.
    /// </summary>
    /// <param name="taskId">The task.</param>
    /// <param name="ports">The task's host ports. The driver already knows its other ports.</param>
    Task<bool> IsOpenAsync(TaskId taskId, ValueList<HostPort> ports, CancellationToken ct);

    /// <summary>
    /// Blocks new connections to the task until it is removed; existing connections continue. Host ports refuse new
    /// connections. Other new connections are dropped, as if the task were already gone, so that clients retry and
    /// reach another task.
    /// </summary>
    Task CloseAsync(NetworkRequest request, CancellationToken ct);

    /// <summary>Counts the task's inbound TCP connections. Only TCP shows when a connection has ended.</summary>
    Task<int> CountConnectionsAsync(TaskId taskId, CancellationToken ct);

    /// <summary>Lists those of the connections that go to a routed or published port of the service.</summary>
    Task<TaskClients> ListClientsAsync(TaskId taskId, ServiceId serviceId, CancellationToken ct);

    /// <summary>
    /// Waits briefly after the task's processes have exited, so that peers receive the data already sent.
    /// </summary>
    Task FlushAsync(TaskId taskId, CancellationToken ct);

    /// <summary>
    /// Removes everything that <see cref="AttachAsync"/> created. Succeeds if there is nothing to remove.
    /// </summary>
    Task DetachAsync(TaskId taskId, CancellationToken ct);

    /// <summary>
    /// Removes the network state of all other tasks, and repairs that of the wanted ones. Called at startup, after the
    /// first table.
    /// </summary>
    Task ReconcileAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct);

    /// <summary>
    /// Like <see cref="ReconcileAsync"/>, but returns the changes made in the kernel. The list is empty if everything
    /// was correct.
    /// </summary>
    Task<IReadOnlyList<string>> VerifyAsync(IReadOnlyCollection<NetworkRequest> wanted, CancellationToken ct);

    /// <summary>
    /// Updates this node's forwarding, DNS names and load balancing to match the managers' latest table.
    /// Level-triggered: only the newest table counts. A network that is no longer in the table is removed.
    /// </summary>
    Task ApplyAsync(NetworkTable table, CancellationToken ct);
}

/// <summary>
/// A network driver that also manages local networks, which exist only on this machine and are unknown to the managers.
/// </summary>
public interface ILocalNetworkDriver : INetworkDriver
{
    /// <summary>
    /// Does for local networks what <see cref="INetworkDriver.ApplyAsync"/> does for cluster networks. Neither call
    /// changes what the other has applied.
    /// </summary>
    Task ApplyLocalAsync(NetworkTable table, CancellationToken ct);

    /// <summary>
    /// Returns the subnets that this machine has routes to, or may get routes to. A network that overlapped them would
    /// make them unreachable.
    /// </summary>
    Task<ValueList<Subnet>> ReadOccupiedAsync(CancellationToken ct);
}

/// <summary>
/// The overlay networks and published ports that the managers have sent to this node: the networks of its tasks, the
/// services and tasks on those networks, and every service that publishes ports on all nodes, with its tasks and the
/// ingress network. Each list is sorted by id.
/// </summary>
public sealed record NetworkTable(ValueList<NetworkAssignment> Networks, ValueList<ServiceEndpoint> Services, ValueList<TaskEndpoint> Tasks)
{
    public static readonly NetworkTable Empty = new([], [], []);

    /// <summary>The network of the routing mesh. Null if no port is published.</summary>
    public NetworkAssignment? FindIngress() => Networks.FirstOrDefault(static network => network.IsIngress);

    /// <summary>
    /// The address at which this node receives overlay traffic, which other nodes get as
    /// <see cref="TaskEndpoint.NodeAddress"/>. None while it is unknown; tasks on other nodes are unreachable until
    /// then.
    /// </summary>
    public NetworkAddress NodeAddress { get; init; }

    /// <summary>Whether the address is another node's, and of this node's IP version. That is IPv4 while its address is unknown.</summary>
    public bool IsPeer(NetworkAddress address) =>
        address != NodeAddress && OverlayAddress.IsUsable(address) && address.IsV4 == (NodeAddress.IsV4 || NodeAddress.IsNone);

    /// <summary>All nodes of the cluster, including this one. Only they may send overlay traffic.</summary>
    public ValueList<NodeEndpoint> Nodes { get; init; } = [];

    /// <summary>How far the cluster encrypts all traffic between nodes.</summary>
    public EncryptionStage Encryption => Nodes.IsEmpty ? EncryptionStage.Off : Nodes[0].Encryption;

    /// <summary>The attachments of this node's standalone containers to cluster networks.</summary>
    public ValueList<ContainerAttachment> Attachments { get; init; } = [];

    /// <summary>The routes of all services. The tasks of these services are in the table too.</summary>
    public ValueList<ServiceRoutes> Routes { get; init; } = [];
}
