using Cluster.Model.Validation;

namespace Cluster.Control.Api;

/// <summary>
/// Keeps node names unique. A name in use is rejected rather than given a suffix. Otherwise a machine that a constraint
/// refers to would join under another name, and its tasks and secrets would silently go to the node that came first.
/// </summary>
internal static class NodeNames
{
    /// <summary>
    /// Returns the node that holds the name. A node that is down still holds it; a node that has left does not.
    /// </summary>
    public static NodeRecord? HolderOf(StoreView view, string name) => view.FindNodeByName(name) is { Status.HasLeft: false } holder ? holder : null;

    /// <summary>
    /// Frees a name for another node by appending a number to the current owner's name. The owner's current host name
    /// is not used, because it may be meant for yet another node.
    /// </summary>
    public static void Vacate(WorkingTransaction transaction, string name)
    {
        if (transaction.FindNodeByName(name) is { } node)
            transaction.Put(node with { Spec = node.Spec with { Name = Free(transaction, node.Spec.Name) } });
    }

    /// <summary>Returns the name if it is unused, or else the first unused name with a numeric suffix.</summary>
    public static string Free(StoreView view, string wanted)
    {
        string name = wanted;
        for (int number = 2; view.FindNodeByName(name) is not null; number++)
        {
            string suffix = $"-{number}";
            name = wanted[..Math.Min(wanted.Length, NodeSpecValidator.MaxName - suffix.Length)] + suffix;
        }

        return name;
    }

    public static ClusterError Taken(NodeRecord holder) => ClusterError.AlreadyExists(
        $"another node is already named '{holder.Spec.Name}': give another name, "
        + $"or rename that node first ('cluster node update --name OTHER {holder.Spec.Name}')");

    public static ClusterError TakenAtJoin(NodeRecord holder) => ClusterError.AlreadyExists(
        $"another node is named '{holder.Spec.Name}' ({(holder.Status.State == NodeState.Down ? "down" : "not down")}): "
        + $"join under another name with 'cluster node join --name OTHER …'; "
        + "or, if this machine was that node, run "
        + $"{(holder.Spec.Role == NodeRole.Manager ? $"'cluster node demote {holder.Spec.Name}' and then " : "")}"
        + $"'cluster node rm --force {holder.Spec.Name}' on a manager first");
}
