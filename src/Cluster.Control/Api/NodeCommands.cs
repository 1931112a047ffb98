using Cluster.Control.Allocator;
using Cluster.Control.Volumes;
using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>Implements the API's commands on nodes. A command that fails writes nothing.</summary>
public static class NodeCommands
{
    public static readonly RequestKind<NodeRecord> UpdateRequest = new(
        "node.update",
        node => node.Id.Value,
        (view, id) => view.GetNode(new NodeId(id)) is { } node ? node : ClusterError.NotFound($"node {new NodeId(id)} has since been removed"));

    public static readonly RequestKind<NodeId> RemoveRequest = new("node.remove", id => id.Value, (_, id) => new NodeId(id));

    /// <summary>
    /// Changes name, role, labels and availability. <paramref name="version"/> is the version on which the new spec is
    /// based. A spec without a name keeps the current name.
    /// </summary>
    public static Result<NodeRecord> Update(WorkingTransaction transaction, NodeId id, ulong version, NodeSpec spec)
    {
        if (transaction.GetNode(id) is not { } node) return Lookup.NotFound("node", id.ToString());
        ulong writtenAt = transaction.Cluster is { FeatureLevel: >= FeatureLevels.Fourth } ? node.SpecVersion : node.Meta.Version;
        if (!SpecVersions.HasSeen(transaction, node.Meta, writtenAt, version))
            return ServiceCommands.OutOfSequence("node", node.Name, node.Meta.Version, version);
        if (spec.Name.Length == 0) spec = spec with { Name = node.Spec.Name };
        if (spec.Role == NodeRole.Worker && node.Spec.Role == NodeRole.Manager
            && !transaction.Nodes.Any(other => other.Id != id && other is { Spec.Role: NodeRole.Manager, Manager: not null }))
        {
            return ClusterError.FailedPrecondition(
                $"node {node.Name} is the last manager of the cluster and can't be demoted: promote another node first");
        }

        // The group never readmits a removed member, so the node must leave it first and then join as a new member.
        if (spec.Role == NodeRole.Manager && node.Spec.Role == NodeRole.Worker && node.Manager is not null)
        {
            return ClusterError.FailedPrecondition(
                $"node {node.Name} was demoted and is still leaving the Raft group: "
                    + "promote it again when 'cluster node ls' shows it as a worker");
        }

        if (NodeSpecValidator.Validate(spec) is { } error) return error;
        if (NodeNames.HolderOf(transaction, spec.Name) is { } holder && holder.Id != id) return NodeNames.Taken(holder);
        if (spec == node.Spec) return node;
        if (spec.Name != node.Spec.Name) NodeNames.Vacate(transaction, spec.Name);
        transaction.Put(node with { Spec = spec });
        return transaction.GetNode(id)!;
    }

    /// <summary>
    /// Deletes a worker that is down, or any worker with <paramref name="force"/>. Its certificate is no longer
    /// accepted. The control loops replace its tasks; tasks with volume data on it wait until the machine joins again.
    /// </summary>
    public static Result<NodeId> Remove(WorkingTransaction transaction, NodeId id, bool force)
    {
        if (transaction.GetNode(id) is not { } node) return Lookup.NotFound("node", id.ToString());
        if (node is { Manager: not null, Spec.Role: NodeRole.Worker })
        {
            return ClusterError.FailedPrecondition(
                $"node {node.Name} is a manager until its demotion is complete: 'cluster node demote {node.Name}' waits for that");
        }

        if (node.Spec.Role == NodeRole.Manager)
        {
            return ClusterError.FailedPrecondition(
                $"node {node.Name} is a manager: run 'cluster node demote {node.Name}' first, so that the quorum no longer counts it");
        }

        if (!force && node.Status.State != NodeState.Down)
        {
            return ClusterError.FailedPrecondition($"node {node.Name} is not down and can't be removed; stop it first, or use --force");
        }

        ContainerAddresses.Release(transaction, node);
        VolumeClaims.KeepName(transaction, node);
        Logs.RemovedNodes.Remember(transaction, node);
        transaction.DeleteNode(id);
        return id;
    }
}
