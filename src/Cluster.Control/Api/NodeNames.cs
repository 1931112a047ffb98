using Cluster.Model.Validation;

namespace Cluster.Control.Commands;

/// <summary>
/// Who has which name. One that is taken is refused, and not given with a suffix: a machine that is meant by a constraint would then join as
/// another one, and nobody would see that the tasks and secrets that are meant for it go to whoever came first.
/// </summary>
internal static class NodeNames
{
    /// <summary>The node that keeps others from the name: one that is down does, one that has left does not.</summary>
    public static NodeRecord? HolderOf(StoreView view, string name) => view.FindNodeByName(name) is { Status.HasLeft: false } holder ? holder : null;

    /// <summary>
    /// Before somebody else gets the name: who has it gets a number with it, not what it calls itself by now, which may be meant for another one.
    /// </summary>
    public static void Vacate(WorkingTransaction transaction, string name)
    {
        if (transaction.FindNodeByName(name) is { } node)
            transaction.Put(node with { Spec = node.Spec with { Name = Free(transaction, node.Spec.Name) } });
    }

    /// <summary>The name, or the first with a number that is nobody's.</summary>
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

    public static Refusal Taken(NodeRecord holder) => Refusal.AlreadyExists(
        $"node {holder.Id} is called '{holder.Spec.Name}' already: give another name, "
        + $"or that node first ('cluster node update --name OTHER {holder.Id}')");

    public static Refusal TakenAtJoin(NodeRecord holder) => Refusal.AlreadyExists(
        $"another node is called '{holder.Spec.Name}' ({holder.Id}, {(holder.Status.State == NodeState.Down ? "down" : "not down")}): "
        + $"join under another name with 'cluster node join --name OTHER …'; "
        + "or, if this machine was that node, run "
        + $"{(holder.Spec.Role == NodeRole.Manager ? $"'cluster node demote {holder.Id}' and then " : "")}"
        + $"'cluster node rm --force {holder.Id}' on a manager first");
}
