using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;

namespace Cluster.Control.Members;

/// <summary>
/// Orders the nodes for one member. The node that has pulled its image comes first.
/// Nodes with another member of the group come last.
/// </summary>
internal sealed class MemberCandidates(NodeInfo? prepared, ICandidateSource others, Func<NodeId, int> countMembers)
    : ICandidateSource
{
    private readonly PriorityQueue<NodeInfo, (int Members, int Order)> _occupied = new();
    private NodeInfo? _prepared = prepared;
    private int _order;

    /// <summary>Counts the tasks of a group's services on a node. The usual ranking spreads a single service.</summary>
    public static Func<NodeId, int> CounterOf(IReadOnlyList<ServiceRecord> services, NodeSet load) =>
        node => services.Count > 1 ? services.Sum(service => load.ActiveOn(service.Id, node)) : 0;

    /// <summary>Returns the node that has pulled the image for a drain, or where an update replaces the slot's task, or none.</summary>
    public static NodeId FindPreparedNode(StoreView view, TaskRecord task)
    {
        if (DrainPulls.Find(view, WorkQueue.SlotOf(task)) is { } pull && PrePull.IsDone(pull))
        {
            return pull.NodeId;
        }

        TaskRecord? previous = view.TasksOfSlot(task.ServiceId, task.Slot)
            .Where(static other => !other.NodeId.IsNone && other.TakesSlot() && !other.IsPrePull())
            .MaxBy(static other => other.Meta.CreatedVersion);
        bool isUpdate =
            previous is { Status.State: TaskState.Running or TaskState.Shutdown } && previous.Template != task.Template;
        return isUpdate ? previous!.NodeId : default;
    }

    public bool TryTake(out NodeInfo node)
    {
        if (_prepared is { } first)
        {
            _prepared = null;
            node = first;
            return true;
        }

        while (others.TryTake(out node))
        {
            int members = countMembers(node.Id);
            if (members == 0)
            {
                return true;
            }

            _occupied.Enqueue(node, (members, _order++));
        }

        return _occupied.TryDequeue(out node!, out _);
    }

    /// <summary>An instance serves one task, so no node is offered again.</summary>
    public void Return(NodeInfo node) { }
}
