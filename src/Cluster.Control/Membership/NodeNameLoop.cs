using Cluster.Control.Commands;
using Cluster.Model.Validation;

namespace Cluster.Control.Members;

/// <summary>
/// Names the nodes of a state from before names were the managers' to give. They get their host name, with a number where that is taken; who was
/// there first comes first.
/// </summary>
internal sealed class NodeNameLoop : IControlLoop
{
    private const string Fallback = "node";

    public void Note(Change change, DirtySet dirty)
    {
        if (change.After is NodeRecord { Spec.Name.Length: 0 } node) dirty.Nodes.Add(node.Id);
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        IEnumerable<NodeRecord> nodes = dirty.Nodes.Select(transaction.GetNode).OfType<NodeRecord>().Where(static node => node.Spec.Name.Length == 0);
        foreach (NodeRecord node in nodes.OrderBy(static node => node.Meta.CreatedVersion).ToList())
        {
            if (!context.MayStart(1)) return new(true, null, []);
            string hostname = node.Description.Hostname;
            string name = NodeNames.Free(transaction, NodeSpecValidator.IsName(hostname) ? hostname : Fallback);
            context.Put(node, node with { Spec = node.Spec with { Name = name } });
            dirty.Nodes.Remove(node.Id);
        }

        dirty.Nodes.Clear();
        return Decision.Done;
    }
}
