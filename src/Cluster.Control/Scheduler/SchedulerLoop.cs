using System.Collections.Immutable;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Scheduling;

/// <summary>
/// Chooses nodes for pending tasks, by groups of like tasks, and claims their host ports in the same transaction. A task that fits
/// nowhere is told why and looked at again only when a node or its service changed so that it could fit.
/// </summary>
internal sealed class SchedulerLoop(KernelCaches caches) : IControlLoop
{
    private readonly SortedDictionary<GroupKey, PlacementGroup> _groups = [];
    private readonly Dictionary<TaskId, (GroupKey Key, PendingTask Task)> _groupOf = [];
    private readonly NodeOrdinals _ordinals = new();

    /// <summary>Drops the memory of tried tasks; the rebuild that follows marks all pending tasks.</summary>
    public void Forget()
    {
        _groups.Clear();
        _groupOf.Clear();
        _ordinals.Clear();
    }

    public void Note(Change change, DirtySet dirty)
    {
        switch (change.Table)
        {
            case Table.Tasks:
                NoteTask((TaskRecord?)change.Before, (TaskRecord?)change.After, dirty);
                break;
            case Table.Nodes:
                dirty.Nodes.Add(((NodeRecord)change.Row).Id);
                break;
            case Table.PortClaims:
                dirty.Nodes.Add(((PortClaim)change.Row).Key.NodeId);
                break;
            case Table.PublishedPorts when change.IsDeletion:
                // It was taken on every node.
                foreach (PlacementGroup group in _groups.Values)
                    if (group.Waiting.Count > 0 && group.Filters is { Ports.Count: > 0 }) dirty.Services.Add(group.Key.ServiceId);
                break;
            case Table.Services:
                dirty.Services.Add(((ServiceRecord)change.Row).Id);
                break;
        }
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        foreach (TaskId id in dirty.Tasks) Sort(transaction, id);
        dirty.Tasks.Clear();
        foreach (ServiceId id in dirty.Services) NoteService(id);
        dirty.Services.Clear();
        if (_groups.Values.Any(static g => g.Waiting.Count > 0)) foreach (NodeId id in dirty.Nodes) Ask(transaction, id);
        else _ordinals.Clear();
        dirty.Nodes.Clear();

        ImmutableArray<Report>.Builder reports = ImmutableArray.CreateBuilder<Report>();
        bool moreWork = false;
        ClusterTime? nextWake = null;
        foreach (PlacementGroup group in _groups.Values.ToArray())
        {
            if (group.Queue.Count > 0)
            {
                if (!context.HasRoom(1)) moreWork = true;
                else if (group.Waiting.Count > 0) Join(group);
                else if (!Place(transaction, group, context)) moreWork = true;
            }

            moreWork |= group.Queue.Count > 0;
            if (group.Waiting.Count > 0) nextWake = Decision.Earlier(nextWake, Tell(transaction, group, context, reports));
            moreWork |= group.MustTell;
            if (group.Queue.Count == 0 && group.Waiting.Count == 0) _groups.Remove(group.Key);
        }

        dirty.Other = moreWork;
        return new(!dirty.IsEmpty, nextWake, reports.ToImmutable());
    }

    private void NoteTask(TaskRecord? before, TaskRecord? after, DirtySet dirty)
    {
        // One that has just got its place is in no group any more.
        if (IsPending(after) || (IsPending(before) && _groupOf.ContainsKey(before!.Id))) dirty.Tasks.Add((after ?? before)!.Id);

        // What it takes of its node may have changed, and with it whether others fit there.
        if (before is { NodeId.IsNone: false }
            && (after is null || before.Status.State.IsTerminal() != after.Status.State.IsTerminal() || before.DesiredState != after.DesiredState))
            dirty.Nodes.Add(before.NodeId);
        if (after is { NodeId.IsNone: false } && before?.NodeId != after.NodeId) dirty.Nodes.Add(after.NodeId);
    }

    /// <summary>One that waits for other services gets no place before: it might be the one that they need.</summary>
    private static bool IsPending(TaskRecord? task) =>
        task is { Status.State: TaskState.Pending, DesiredState: <= TaskState.Running, WaitsForOthers: false };

    /// <summary>Puts a task into its group, or takes it out.</summary>
    private void Sort(StoreView view, TaskId id)
    {
        TaskRecord? task = view.GetTask(id);
        if (IsPending(task))
        {
            GroupKey key = new(task!.ServiceId, task.Template, task.SlotNode);
            PendingTask pending = new(task.StartAfter, id);
            if (_groupOf.TryAdd(id, (key, pending))) Queue(pending, key);
        }
        else if (_groupOf.Remove(id, out (GroupKey Key, PendingTask Task) known) && _groups.TryGetValue(known.Key, out PlacementGroup? group))
        {
            group.Queue.Remove(known.Task);
            group.Waiting.Remove(known.Task);
        }
    }

    private void Queue(PendingTask task, GroupKey key)
    {
        if (!_groups.TryGetValue(key, out PlacementGroup? group)) _groups[key] = group = new(key);
        group.Queue.Add(task);
    }

    /// <summary>By slots.</summary>
    private void Divide(StoreView view, PlacementGroup group)
    {
        foreach (PendingTask task in group.Queue)
        {
            GroupKey key = group.Key with { Slot = view.GetTask(task.Id)!.Slot };
            _groupOf[task.Id] = (key, task);
            Queue(task, key);
        }

        group.Queue.Clear();
    }

    private void NoteService(ServiceId id)
    {
        foreach (PlacementGroup group in _groups.Values.Where(g => g.Key.ServiceId == id))
        {
            group.Filters = null;
            group.Wake();
        }
    }

    /// <summary>Asks a changed node anew for all tasks that wait.</summary>
    private void Ask(StoreView view, NodeId id)
    {
        if (caches.Load.Find(id) is { Node: not null } node)
        {
            int ordinal = _ordinals.GetOrAdd(id);
            foreach (PlacementGroup group in _groups.Values.Where(g => g.Waiting.Count > 0 && (g.Key.SlotNode.IsNone || g.Key.SlotNode == id)))
            {
                Verdict verdict = group.Filters!.Check(view, node, ActiveOn(group, id));
                group.SetVerdict(ordinal, verdict);
                if (verdict == Verdict.Fits) group.Wake();
            }
        }
        else if (_ordinals.TryGet(id, out int ordinal))
        {
            foreach (PlacementGroup group in _groups.Values) group.SetVerdict(ordinal, Verdict.None);
            _ordinals.Remove(id);
        }
    }

    /// <summary>Where their like fit nowhere, new tasks do not either.</summary>
    private static void Join(PlacementGroup group)
    {
        group.Waiting.UnionWith(group.Queue);
        group.Queue.Clear();
        group.MustTell = true;
    }

    /// <summary>False: it was divided into groups that come next.</summary>
    private bool Place(WorkingTransaction transaction, PlacementGroup group, DecisionContext context)
    {
        if (transaction.GetService(group.Key.ServiceId) is not { } service || transaction.GetTemplate(group.Key.Template) is not { } template)
        {
            // Without its service the task is about to go; the orchestrator sees to it.
            foreach (PendingTask pending in group.Queue) _groupOf.Remove(pending.Id);
            group.Queue.Clear();
            return true;
        }

        NodeFilters filters = group.Filters ??= new(service, template, group.Key.Slot) { Load = caches.Load, SlotNode = group.Key.SlotNode };
        if (filters is { SlotNode.IsNone: true, Volumes.IsOfEachSlot: true })
        {
            Divide(transaction, group);
            return false;
        }

        CandidateRanking ranking = new(caches.Load, service.Id, context.Now, transaction.Cluster?.Spec.TaskHistoryLimit ?? -1);
        HomeCandidates? homes = filters.SlotNode.IsNone && !filters.Volumes.IsEmpty
            ? new(transaction, service, filters.Volumes, caches.Load, ranking, Spread)
            : null;
        ICandidateSource source = !filters.SlotNode.IsNone ? new OneCandidate(caches.Load.Find(filters.SlotNode)) : homes ?? Spread();
        while (group.Queue.Count > 0)
        {
            if (!context.HasRoom(1 + filters.Ports.Count)) return true;
            if (!source.TryTake(out NodeLoad node)) break;
            if (filters.Check(transaction, node, ranking.ActiveOn(node.Id), out ValueList<HostPort> ports) != Verdict.Fits)
            {
                if (homes?.IsSoonFree(node, filters, ranking.ActiveOn(node.Id)) == true) break;
                continue;
            }

            PendingTask next = group.Queue.Min;
            group.Queue.Remove(next);
            Assign(transaction.GetTask(next.Id)!, node.Id, ports, filters.TakeGeneric(node), context);
            source.Return(node);
        }

        if (group.Queue.Count > 0) Refuse(transaction, group);
        return true;

        ICandidateSource Spread()
        {
            SpreadCandidates all = new(
                caches.Load, filters.FindAvailable(), ranking, filters.FindNear(), node => filters.Check(transaction, node, 0) == Verdict.Fits);

            // Others may have a registry to get it from: only when that has failed, what a node says to have decides.
            return ranking.HasFailures && caches.Load.FindOnlyHolders(template.Container.Image) is { } holders
                ? new HolderCandidates(holders, ranking, all)
                : all;
        }
    }

    private void Assign(TaskRecord task, NodeId node, ValueList<HostPort> ports, ValueList<GenericResource> generic, DecisionContext context)
    {
        _groupOf.Remove(task.Id);
        foreach (HostPort port in ports) context.Put(new PortClaim(new(node, port.Protocol, port.PublishedPort), task.Id));
        TaskStatus status = new() { State = TaskState.Assigned, Since = context.Now, Message = "scheduler assigned task to node" };
        context.Put(task, task with { NodeId = node, HostPorts = ports, Generic = generic, Status = status });
    }

    private void Refuse(StoreView view, PlacementGroup group)
    {
        group.ForgetVerdicts();
        IEnumerable<NodeLoad> asked = group.Key.SlotNode.IsNone ? caches.Load.Nodes : caches.Load.Find(group.Key.SlotNode) is { } own ? [own] : [];
        foreach (NodeLoad node in asked)
        {
            if (node.Node is not null) group.SetVerdict(_ordinals.GetOrAdd(node.Id), group.Filters!.Check(view, node, ActiveOn(group, node.Id)));
        }

        Join(group);
    }

    /// <summary>
    /// Writes the explanation into the waiting tasks. New ones get the present one at once; a changed one goes to all, but not
    /// more often than the options say: the answer is when it may.
    /// </summary>
    private ClusterTime? Tell(WorkingTransaction transaction, PlacementGroup group, DecisionContext context, ImmutableArray<Report>.Builder reports)
    {
        string explanation = group.Explain();
        ClusterTime? again = null;
        if (explanation != group.Explanation)
        {
            ClusterTime notBefore = group.ExplainedAt + context.Options.ExplanationPeriod;
            if (group.Explanation.Length == 0 || context.Now >= notBefore)
            {
                (group.Explanation, group.ExplainedAt, group.MustTell) = (explanation, context.Now, true);
                reports.Add(new("scheduler", group.Filters!.ServiceName, $"{group.Waiting.Count} tasks wait: {explanation}"));
            }
            else
            {
                again = notBefore;
            }
        }

        if (!group.MustTell) return again;
        foreach (PendingTask pending in group.Waiting)
        {
            if (transaction.GetTask(pending.Id) is not { } task || task.Status.Error == group.Explanation) continue;
            if (!context.HasRoom(1)) return again;
            context.Put(task, task with { Status = task.Status with { Error = group.Explanation } });
        }

        group.MustTell = false;
        return again;
    }

    private int ActiveOn(PlacementGroup group, NodeId node) =>
        caches.Load.SharesOf(group.Key.ServiceId)?.GetValueOrDefault(node)?.Active ?? 0;
}
