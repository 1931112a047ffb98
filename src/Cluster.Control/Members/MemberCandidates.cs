using Cluster.Control.Scheduler;

namespace Cluster.Control.Members;

/// <summary>
/// Orders the nodes for one member. The node of the task that an update replaces comes first, because it has pulled the
/// image. Nodes with another member of the group come last.
/// </summary>
internal sealed class MemberCandidates(NodeInfo? former, ICandidateSource others, Func<NodeId, int> countMembers)
    : ICandidateSource
{
    private readonly PriorityQueue<NodeInfo, (int Members, int Order)> _occupied = new();
    private NodeInfo? _former = former;
    private int _order;

    /// <summary>Counts the tasks of a set's services on a node.</summary>
    public static Func<NodeId, int> CounterOf(IReadOnlyList<ServiceRecord> services, NodeSet load) =>
        node => services.Sum(service => load.ActiveOn(service.Id, node));

    /// <summary>Returns the node of the slot's previous task if this one replaces it with another version, or none.</summary>
    public static NodeId FindFormerNode(StoreView view, TaskRecord task)
    {
        TaskRecord? previous = view.TasksOfSlot(task.ServiceId, task.Slot)
            .Where(static other => !other.NodeId.IsNone && other.TakesSlot() && !other.IsPrePull())
            .MaxBy(static other => other.Meta.CreatedVersion);
        bool isUpdate =
            previous is { Status.State: TaskState.Running or TaskState.Shutdown } && previous.Template != task.Template;
        return isUpdate ? previous!.NodeId : default;
    }

    public bool TryTake(out NodeInfo node)
    {
        if (_former is { } first)
        {
            _former = null;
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
