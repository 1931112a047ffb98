using Cluster.Control.Api;
using Cluster.Model.Validation;

namespace Cluster.Control.Membership;

/// <summary>
/// Names the nodes in a state that predates manager-assigned names. Each node gets its host name, with a number if that
/// is taken; older nodes go first.
/// </summary>
internal sealed class NodeNameLoop : IControlLoop
{
    private const string Fallback = "node";

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.After is NodeRecord { Spec.Name.Length: 0 } node) queue.Nodes.Add(node.Id);
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        IEnumerable<NodeRecord> nodes = queue.Nodes.Select(transaction.GetNode).OfType<NodeRecord>().Where(static node => node.Spec.Name.Length == 0);
        foreach (NodeRecord node in nodes.OrderBy(static node => node.Meta.CreatedVersion).ToList())
        {
            if (!context.MayStart(1)) return new(true, null, []);
            string hostname = node.Description.Hostname;
            string name = NodeNames.Free(transaction, NodeSpecValidator.IsName(hostname) ? hostname : Fallback);
            context.Put(node, node with { Spec = node.Spec with { Name = name } });
            queue.Nodes.Remove(node.Id);
        }

        queue.Nodes.Clear();
        return ReconcileResult.Done;
    }
}
