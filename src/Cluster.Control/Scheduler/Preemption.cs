using Cluster.Control.Members;
using Cluster.Control.Orchestrator;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Makes room for tasks that fit nowhere, by stopping tasks of a lower priority. Until a task has its node, that node
/// is closed to lower priorities, or the replacements of the stopped tasks would take the room back.
/// </summary>
internal sealed class Preemption(NodeSet load)
{
    /// <summary>The nodes on which each group waits for room. A new leader finds them again before it places lower priorities.</summary>
    private readonly SortedDictionary<GroupKey, SortedSet<NodeId>> _awaited = [];

    public void Clear() => _awaited.Clear();

    public bool IsClosed(NodeId node, int priority) =>
        _awaited.Count > 0
        && _awaited.Any(group => group.Value.Contains(node) && load.PriorityOf(group.Key.ServiceId) > priority);

    /// <summary>Opens the nodes that the group has waited for, and enqueues them.</summary>
    public void Release(GroupKey group, WorkQueue queue)
    {
        if (_awaited.Count > 0 && _awaited.Remove(group, out SortedSet<NodeId>? nodes))
        {
            queue.Nodes.UnionWith(nodes);
        }
    }

    /// <summary>Makes room for one waiting task on each of the best nodes. Returns false if the budget ran out.</summary>
    public bool MakeRoom(PlacementGroup group, WorkQueue queue, ReconcileContext context)
    {
        Plan[] plans =
        [
            .. load
                .Nodes.Where(static node => node.IsAvailable)
                .Select(node => FindPlan(context.View, group, node))
                .OfType<Plan>()
                .OrderBy(plan => plan.Victims.Select(PriorityOf).DefaultIfEmpty(int.MinValue).Max())
                .ThenBy(static plan => plan.Victims.Count)
                .ThenBy(static plan => plan.Node.Id),
        ];
        SortedSet<NodeId> nodes = [];
        bool isComplete = true;
        foreach (Plan first in plans.TakeWhile(_ => nodes.Count < group.Waiting.Count))
        {
            // The earlier plans may have stopped members.
            if (FindPlan(context.View, group, first.Node) is not { } plan)
            {
                continue;
            }

            nodes.Add(plan.Node.Id);
            isComplete &= plan.Victims.All(victim => TryStop(victim, context));
        }

        queue.Nodes.UnionWith(_awaited.GetValueOrDefault(group.Key)?.Except(nodes) ?? []);
        _awaited[group.Key] = nodes;
        return isComplete;
    }

    private static bool TryStop(TaskRecord victim, ReconcileContext context)
    {
        if (!context.HasRoom(TaskReplacement.Rows))
        {
            return false;
        }

        TaskRecord marked = victim with { WasPreempted = true };
        context.Put(victim, marked);
        if (victim.IsLive())
        {
            ServiceRecord service = context.View.GetService(victim.ServiceId)!;
            TaskReplacement.AwayFromNode(
                service,
                marked,
                waitForEnd: true,
                $"{victim.Id} was {Model.Objects.TaskStatus.Preempted}",
                context
            );
        }

        return true;
    }

    /// <summary>A job ends by itself, and may not be safe to interrupt. A task that is not restarted would never return.</summary>
    private static bool MayStop(StoreView view, TaskRecord task) =>
        task.IsCurrent()
        && view.GetService(task.ServiceId) is { Removing: false } service
        && !service.Spec.Mode.IsJob()
        && RestartPolicyRules.WantsSuccessor(service, task)
        && view.TasksOfSlot(task.ServiceId, task.Slot).Count(static other => other.IsCurrent()) == 1;

    private static bool KeepsMembers(StoreView view, TaskRecord task, IEnumerable<TaskRecord> chosen) =>
        view.GetService(task.ServiceId) is not { } service
        || MemberSet.Of(view, service)?.AllowsLoss([.. chosen.Append(task).Select(WorkQueue.SlotOf)]) != false;

    private int PriorityOf(TaskRecord task) => load.PriorityOf(task.ServiceId);

    /// <summary>Returns the fewest tasks of the lowest priorities whose end makes room on the node, or null.</summary>
    private Plan? FindPlan(StoreView view, PlacementGroup group, NodeInfo node)
    {
        NodeFilters filters = group.Filters!;
        if (!filters.CouldUse(view, node))
        {
            return null;
        }

        TaskRecord[] tasks = [.. view.TasksOfNode(node.Id).Where(static task => task.IsLive())];
        TaskRecord? replaced = Array.Find(tasks, task => IsReplacedBy(view, task, group));
        TaskRecord[] leaving = [.. tasks.Where(task => task == replaced || task.WasPreempted || !task.TakesSlot())];
        int active = load.ActiveOn(group.Key.ServiceId, node.Id) - (replaced?.IsCurrent() == true ? 1 : 0);
        IEnumerable<TaskRecord> candidates = tasks
            .Where(task => MayStop(view, task))
            .Concat(load.Claims.On(node.Id).Select(static claim => claim.Previous))
            .Where(task => !task.WasPreempted && PriorityOf(task) < load.PriorityOf(group.Key.ServiceId))
            .OrderBy(PriorityOf)
            .ThenByDescending(static task => (task.Meta.CreatedVersion, task.Id));
        List<TaskRecord> victims = [];
        foreach (TaskRecord task in candidates.TakeWhile(_ => !Fits(victims)))
        {
            if (KeepsMembers(view, task, victims))
            {
                victims.Add(task);
            }
        }

        if (!Fits(victims))
        {
            return null;
        }

        foreach (TaskRecord spared in Enumerable.Reverse(victims).ToArray())
        {
            if (Fits(victims.Where(task => task != spared)))
            {
                victims.Remove(spared);
            }
        }

        return new(node, victims);

        bool Fits(IEnumerable<TaskRecord> stopped) =>
            filters.FitsWithout(view, node, active, [.. leaving, .. stopped], replaced?.Id ?? default);
    }

    /// <summary>An update stops such a task as soon as its replacement fits in its place.</summary>
    private static bool IsReplacedBy(StoreView view, TaskRecord task, PlacementGroup group) =>
        task.ServiceId == group.Key.ServiceId
        && !task.IsPrePull()
        && view.TasksOfSlot(task.ServiceId, task.Slot)
            .Any(next => group.Waiting.Contains(new(next.StartAfter, next.Id)));

    private sealed record Plan(NodeInfo Node, IReadOnlyList<TaskRecord> Victims);
}
