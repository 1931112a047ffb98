using System.Collections.Immutable;
using Cluster.Api.Roles;
using Cluster.Model.Addresses;
using Cluster.Model.Certificates;
using Cluster.Model.Specs;
using Cluster.Rpc;

namespace Cluster.Node.Roles;

/// <summary>
/// Creates and starts the roles. The daemon's wiring implements it with Manager and Agent, which never reference each
/// other.
/// </summary>
public interface INodeRoles
{
    /// <summary>
    /// Creates the initial state of a new cluster: its root CA, its secrets, and its first node with a certificate for
    /// the request.
    /// </summary>
    Task<Result<BootstrapState>> BootstrapAsync(BootstrapRequest request, CancellationToken ct);

    /// <summary>
    /// Creates a single-member log with everything in the old one, for a manager that has lost its quorum. Returns the
    /// new incarnation.
    /// </summary>
    ulong ForceNewCluster(ForceNewClusterRequest request);

    /// <summary>
    /// Creates a single-member log from a backup, and that member's node with a certificate for the request.
    /// </summary>
    Task<Result<RestoredCluster>> RestoreAsync(RestoreRequest request, CancellationToken ct);

    /// <summary>
    /// Returns when the manager is serving: after the bootstrap state is committed, or, when joining, once it is a
    /// member.
    /// </summary>
    Task<IManagerRole> StartManagerAsync(ManagerRoleOptions settings, CancellationToken ct);

    /// <summary>Returns at once; the agent finds a manager on its own.</summary>
    Task<IAgentRole> StartAgentAsync(AgentRoleOptions settings, CancellationToken ct);

    /// <summary>
    /// Removes what tasks have left on a node that is leaving. No agent is running, and none may have run since the
    /// daemon started.
    /// </summary>
    /// <exception cref="IOException">Everything was removed except what the message names.</exception>
    Task RemoveTasksAsync(CancellationToken ct);
}

/// <param name="Name">The name of the cluster's first node.</param>
public sealed record BootstrapRequest(
    ReadOnlyMemory<byte> CsrDer, string AdvertiseAddress, ulong RaftMemberId, ClusterSpec Spec, NodeAvailability Availability, string Name)
{
    /// <summary>The root CA. If null, one is generated. If it has no key, an external CA from the spec signs.</summary>
    public RootAuthority? Root { get; init; }
}

/// <param name="DirectoryOf">Returns the log directory of an incarnation.</param>
public sealed record ForceNewClusterRequest(
    ClusterId ClusterId, NodeId NodeId, ulong Incarnation, ulong RaftMemberId, ImmutableArray<byte> DataKey,
    ImmutableArray<ImmutableArray<byte>> OlderDataKeys, string AdvertiseAddress, Func<ulong, string> DirectoryOf);

/// <param name="DirectoryOf">Returns the log directory of an incarnation.</param>
public sealed record RestoreRequest(
    Stream Backup, ReadOnlyMemory<byte> CsrDer, string AdvertiseAddress, ulong RaftMemberId, ImmutableArray<byte> DataKey, string Hostname,
    Func<ulong, string> DirectoryOf, bool RevokesIdentities = false);

public sealed record RestoredCluster(ClusterRecord Cluster, NodeRecord Node, ulong Incarnation);

public sealed record AgentRoleOptions
{
    public required ClusterId ClusterId { get; init; }

    public required NodeId NodeId { get; init; }

    public required ImmutableArray<string> Managers { get; init; }

    public required RpcClientTls Tls { get; init; }

    public required string StateDirectory { get; init; }

    /// <summary>
    /// Returns this node's current address for overlay traffic. None means the session's source address. Called on any
    /// thread.
    /// </summary>
    public Func<NetworkAddress> DataPathAddress { get; init; } = static () => default;

    /// <summary>The port on which every node of the cluster receives overlay traffic.</summary>
    public int DataPathPort { get; init; } = ClusterPorts.Tunnel;

    /// <summary>
    /// Called when a manager sends a different manager list, so that the list can be stored across restarts.
    /// </summary>
    public required Action<ImmutableArray<string>> ManagersChanged { get; init; }

    /// <summary>
    /// Called on any thread with this node's desired identity, at the start of each session and on every change.
    /// </summary>
    public required Action<DesiredIdentity> IdentityWanted { get; init; }

    /// <summary>Called when a manager requires this node to renew its certificate before serving it again.</summary>
    public required Action RenewalWanted { get; init; }
}
