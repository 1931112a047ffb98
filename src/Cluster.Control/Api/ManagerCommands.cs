using System.Globalization;

namespace Cluster.Control.Api;

/// <summary>
/// Commands with which managers register their Raft member id and the address at which others reach them.
/// </summary>
public static class ManagerCommands
{
    private const int MaxAddressLength = 256;

    /// <summary>
    /// Registers a manager's Raft member id and address. A new manager becomes a learner through this, and a known one
    /// that returns with another address becomes reachable again. The command is idempotent.
    /// </summary>
    /// <param name="incarnation">The cluster's incarnation as the manager knows it. A member of another incarnation's
    /// group is not a member of this one.</param>
    public static Result<NodeRecord> Announce(WorkingTransaction transaction, NodeId id, ulong incarnation, ManagerInfo info)
    {
        if (incarnation != transaction.Incarnation)
            return ClusterError.FailedPrecondition(
                $"incarnation: this manager is of incarnation {incarnation} of the cluster, which is in incarnation {transaction.Incarnation}: "
                    + "it becomes another member");
        if (info.RaftMemberId == 0) return ClusterError.Invalid("raft_member_id: 0 is not a valid member id");
        if (!IsHostAndPort(info.Address)) return ClusterError.Invalid($"address: '{info.Address}' is not host:port");
        if (transaction.GetNode(id) is not { } node) return Lookup.NotFound("node", id.ToString());
        if (node.Spec.Role != NodeRole.Manager)
            return ClusterError.FailedPrecondition(
                $"node {node.Name} is a worker, not a manager: run 'cluster node promote {node.Name}' on a manager first");
        foreach (NodeRecord other in transaction.Managers)
        {
            if (other.Id != id && other.Manager!.RaftMemberId == info.RaftMemberId)
                return ClusterError.FailedPrecondition($"raft_member_id: {info.RaftMemberId:x} is node {other.Name}");
        }

        if (transaction.Cluster is { } cluster && info.FeatureLevel < cluster.FeatureLevel)
            return ClusterError.FailedPrecondition(
                $"feature_level: this manager reads up to level {info.FeatureLevel}, and the cluster is at level {cluster.FeatureLevel}: "
                    + "install a newer Cluster on that machine");
        if (node.Manager != info) transaction.Put(node with { Manager = info });
        return transaction.GetNode(id)!;
    }

    /// <summary>
    /// The address is sent to all managers and agents, so the record must not hold one that they cannot dial.
    /// </summary>
    private static bool IsHostAndPort(string address)
    {
        int colon = address.LastIndexOf(':');
        return address.Length <= MaxAddressLength && colon > 0
            && ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            && Uri.CheckHostName(address[..colon].Trim('[', ']')) != UriHostNameType.Unknown;
    }

    /// <summary>
    /// Records that the member has left the Raft group. The node gets a worker's certificate on request, or a new
    /// member id if it is to be a manager again.
    /// </summary>
    public static void Release(WorkingTransaction transaction, NodeId id, ulong member)
    {
        if (transaction.GetNode(id) is { } node && node.Manager?.RaftMemberId == member) transaction.Put(node with { Manager = null });
    }

    /// <summary>
    /// Returns the node's effective role. A demoted manager stays a manager until it has left the Raft group.
    /// </summary>
    public static NodeRole RoleOf(NodeRecord node) =>
        node.Spec.Role == NodeRole.Manager || node.Manager is not null ? NodeRole.Manager : NodeRole.Worker;
}
