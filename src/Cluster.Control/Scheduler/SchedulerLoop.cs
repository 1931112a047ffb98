using System.Collections.Immutable;
using Cluster.Control.Allocator;
using Cluster.Control.Members;
using Cluster.Control.Orchestrator;
using Cluster.Control.Volumes;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Control.Scheduler;

/// <summary>
/// Assigns nodes to pending tasks, in groups of equivalent tasks, and claims their host ports in the same transaction.
/// A task that fits nowhere gets an explanation, and is retried only when a change to a node or its service could make
/// it fit. Higher priorities go first.
/// </summary>
internal sealed class SchedulerLoop(ControlLoopCaches caches) : IControlLoop
{
    /// <summary>A search for tasks to preempt reads the tasks of all nodes. With more than these, changes do not repeat it at once.</summary>
    private const int MaxTasksOfQuickSearch = 1_000;

    private static readonly TimeSpan PreemptionPeriod = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<GroupKey, PlacementGroup> _groups = [];
    private readonly Dictionary<TaskId, (GroupKey Key, PendingTask Task)> _groupOf = [];
    private readonly NodeOrdinals _ordinals = new();
    private readonly RankingCache _rankings = new(caches.Load);
    private readonly Preemption _preemption = new(caches.Load);

    /// <summary>The services with a task that has a <see cref="SlotWait"/>.</summary>
    private readonly SortedSet<ServiceId> _waitingInSlot = [];

    /// <summary>Spares the search for returning nodes while there are none.</summary>
    private ClusterTime _mayWaitUntil;

    /// <summary>Whether a change may allow a preemption that was not possible before.</summary>
    private bool _mayPreempt;

    private ClusterTime _nextPreemption;

    /// <summary>Forgets which tasks were tried; the rebuild that follows enqueues all pending tasks.</summary>
    public void Reset()
    {
        _mayWaitUntil = default;
        _groups.Clear();
        _groupOf.Clear();
        _waitingInSlot.Clear();
        _ordinals.Clear();
        _rankings.Clear();
        _preemption.Clear();
        _nextPreemption = default;
    }

    public void OnEvent(Change change, WorkQueue queue)
    {
        queue.Other |= caches.Load.Claims.HasNews;
        if (caches.Load.HasPriorities && !_mayPreempt && _groups.Count > 0) _mayPreempt = queue.Other = true;
        if (_waitingInSlot.Count > 0 && (change.Table is Table.AddressClaims or Table.SlotAddresses || MemberSet.MayChange(change)))
        {
            queue.Services.UnionWith(_waitingInSlot);
            _waitingInSlot.Clear();
        }

        switch (change.Table)
        {
            case Table.Tasks:
                OnTask((TaskRecord?)change.Before, (TaskRecord?)change.After, queue);
                break;
            case Table.Nodes:
                queue.Nodes.Add(((NodeRecord)change.Row).Id);
                _mayWaitUntil = ClusterTime.Later(_mayWaitUntil, NodeReturn.EndOfWait((NodeRecord)change.Row));
                if (Csi.CsiVolumeLoop.ChangesDrivers(change)) WakeUsersOfClusterVolumes(queue);
                break;
            case Table.Cluster when Backups.RestoreHold.IsChangedBy(change):
            case Table.Teams when Teams.TeamRights.MovesFirewall(change):
                queue.Services.UnionWith(_groups.Keys.Select(static key => key.ServiceId));
                break;
            case Table.PortClaims:
                queue.Nodes.Add(((PortClaim)change.Row).Key.NodeId);
                break;
            case Table.PublishedPorts when change.IsDeletion:
                // The port was in use on every node.
                foreach (PlacementGroup group in _groups.Values)
                    if (group.Waiting.Count > 0 && group.Filters is { Ports.Count: > 0 }) queue.Services.Add(group.Key.ServiceId);
                break;
            case Table.Services:
                queue.Services.Add(((ServiceRecord)change.Row).Id);
                break;
            case Table.Volumes:
                foreach (PlacementGroup group in _groups.Values)
                    if (group.Filters is { Volumes.All.Count: > 0 } or { HasOtherData: true }) queue.Services.Add(group.Key.ServiceId);
                break;
            case Table.CsiVolumes:
                WakeUsersOfClusterVolumes(queue);
                break;
            case Table.VolumeClaims:
                foreach (PlacementGroup group in _groups.Values)
                    if (group.Filters is { Volumes.All.Count: > 0 } or { HasOtherData: true }) queue.Services.Add(group.Key.ServiceId);
                break;
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        caches.Load.Claims.Refresh(transaction);
        queue.Nodes.UnionWith(caches.Load.Claims.ChangedNodes);
        caches.Load.Claims.ChangedNodes.Clear();
        foreach (TaskId id in queue.Tasks) Sort(transaction, id);
        queue.Tasks.Clear();
        foreach (ServiceId id in queue.Services) OnService(id);
        queue.Services.Clear();
        if (_groups.Values.Any(static g => g.Waiting.Count > 0)) foreach (NodeId id in queue.Nodes) Ask(transaction, id);
        else _ordinals.Clear();
        queue.Nodes.Clear();

        ImmutableArray<Report>.Builder reports = ImmutableArray.CreateBuilder<Report>();
        bool moreWork = false;
        ClusterTime? nextWake = null;
        bool isPreemptionDue = _mayPreempt && context.Now >= _nextPreemption;
        if (isPreemptionDue) _mayPreempt = false;
        if (isPreemptionDue && transaction.CountOf(Table.Tasks) > MaxTasksOfQuickSearch) _nextPreemption = context.Now + PreemptionPeriod;
        foreach (PlacementGroup group in GroupsByPriority())
        {
            if (group.Queue.Count > 0 && FindWait(transaction, group, context.Now) is { } until)
            {
                nextWake = ReconcileResult.Earlier(nextWake, until);
                continue;
            }

            bool isTried = group.Queue.Count > 0;
            if (isTried)
            {
                if (!context.HasRoom(1)) moreWork = true;
                else if (group.Waiting.Count > 0) Join(group);
                else if (!Place(transaction, group, context)) moreWork = true;
            }

            moreWork |= group.Queue.Count > 0;
            if (group.Queue.Count == 0 && (!MayPreempt(group) || LacksMoreThanRoom(transaction, group))) _preemption.Release(group.Key, queue);
            else if (group.Queue.Count == 0 && (isTried || isPreemptionDue)) _mayPreempt |= !_preemption.MakeRoom(group, queue, context);
            if (group.Waiting.Count > 0) nextWake = ReconcileResult.Earlier(nextWake, Tell(transaction, group, context, reports));
            moreWork |= group.MustTell;
            if (group.Queue.Count == 0 && group.Waiting.Count == 0) _groups.Remove(group.Key);
        }

        _mayPreempt &= _groups.Values.Any(MayPreempt);
        if (_mayPreempt && _nextPreemption > context.Now) nextWake = ReconcileResult.Earlier(nextWake, _nextPreemption);
        queue.Other = moreWork || caches.Load.Claims.HasNews || (_mayPreempt && context.Now >= _nextPreemption);
        return new(!queue.IsEmpty, nextWake, reports.ToImmutable());
    }

    /// <summary>
    /// A task that waits for other services is not scheduled yet, because it might take the place that they need.
    /// </summary>
    public static bool IsPending(TaskRecord? task) =>
        task is { Status.State: TaskState.Pending, DesiredState: <= TaskState.Running, WaitsForOthers: false };

    private PlacementGroup[] GroupsByPriority() =>
        caches.Load.HasPriorities ? [.. _groups.Values.OrderByDescending(PriorityOf)] : [.. _groups.Values];

    private int PriorityOf(PlacementGroup group) => caches.Load.PriorityOf(group.Key.ServiceId);

    private bool MayPreempt(PlacementGroup group) =>
        caches.Load.HasPriorities && group is { Waiting.Count: > 0, SlotWait: null, Filters.TakesRoom: true }
        && PriorityOf(group) > caches.Load.LowestPriority;

    /// <summary>A member learns only on a node that fits whether it gets the addresses of its slot.</summary>
    private static bool LacksMoreThanRoom(StoreView view, PlacementGroup group) =>
        view.GetTask(group.Waiting.Min.Id) is { } task && view.GetService(task.ServiceId) is { } service
        && view.GetTemplate(task.Template) is { } template && SlotAddresses.AreLacking(task, template)
        && SlotAddresses.FindWait(view, service, task, template) is { } wait && wait != SlotWait.ForPredecessor;

    /// <summary>Runs the filters. Room that is being made for a higher priority is not free, except for a slot that had it.</summary>
    private FilterResult Check(StoreView view, PlacementGroup group, NodeInfo node, out ValueList<HostPort> ports)
    {
        NodeFilters filters = group.Filters!;
        FilterResult result = filters.Check(view, node, ActiveOn(group, node.Id), out ports);
        bool isClosed = result == FilterResult.Fits && filters.TakesRoom && _preemption.IsClosed(node.Id, PriorityOf(group));
        return isClosed && filters.ClaimedOn(node).Own is null ? FilterResult.Resources : result;
    }

    private void WakeUsersOfClusterVolumes(WorkQueue queue)
    {
        foreach (PlacementGroup group in _groups.Values)
            if (group.Filters is { Csi.IsEmpty: false }) queue.Services.Add(group.Key.ServiceId);
    }

    /// <summary>Tasks that are bound to specific nodes do not wait for others.</summary>
    private ClusterTime? FindWait(StoreView view, PlacementGroup group, ClusterTime now)
    {
        if (now >= _mayWaitUntil || view.GetService(group.Key.ServiceId) is not { } service) return null;
        bool hasOwnNode = !group.Key.SlotNode.IsNone || VolumeClaims.HaveAny(view, service);
        return hasOwnNode ? null : NodeReturn.WaitsUntil(view, service, now);
    }

    private void OnTask(TaskRecord? before, TaskRecord? after, WorkQueue queue)
    {
        // A task that has just been assigned is no longer in a group.
        if (IsPending(after) || (IsPending(before) && _groupOf.ContainsKey(before!.Id))) queue.Tasks.Add((after ?? before)!.Id);

        if (_ordinals.IsEmpty) return; // no node has refused a waiting task

        // The task's use of its node may have changed, and with it whether other tasks fit there.
        if (before is { NodeId.IsNone: false }
            && (after is null || before.Status.State.IsTerminal() != after.Status.State.IsTerminal() || before.DesiredState != after.DesiredState))
            queue.Nodes.Add(before.NodeId);
        if (after is { NodeId.IsNone: false } && before?.NodeId != after.NodeId) queue.Nodes.Add(after.NodeId);
    }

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

    /// <summary>Splits the group by slot.</summary>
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

    private void OnService(ServiceId id)
    {
        foreach (PlacementGroup group in _groups.Values.Where(g => g.Key.ServiceId == id))
        {
            group.Filters = null;
            group.Wake();
        }
    }

    /// <summary>Reruns the filters on a changed node for all waiting tasks.</summary>
    private void Ask(StoreView view, NodeId id)
    {
        if (view.GetNode(id) is null)
        {
            foreach (PlacementGroup group in _groups.Values.Where(g => g.Filters?.Data.DependsOn(id) == true)) OnService(group.Key.ServiceId);
        }

        if (caches.Load.Find(id) is { Node: not null } node)
        {
            int ordinal = _ordinals.GetOrAdd(id);
            foreach (PlacementGroup group in _groups.Values.Where(g => g.Waiting.Count > 0 && (g.Key.SlotNode.IsNone || g.Key.SlotNode == id)))
            {
                FilterResult result = Check(view, group, node, out _);
                group.SetResult(ordinal, result);
                bool isNewToVolumes = group.Filters!.Data is { IsBound: true, IsOfClaims: false };
                if (group.Filters.Data.IsBound) group.ForgetReasons();

                // The nodes' volumes decide where the task first starts, and whether its data can be used.
                bool isOutdated = isNewToVolumes || group.Filters.Data.DependsOn(id);
                if (isOutdated) group.Filters = null;
                if (isOutdated || result == FilterResult.Fits) group.Wake();
            }
        }
        else if (_ordinals.TryGet(id, out int ordinal))
        {
            foreach (PlacementGroup group in _groups.Values)
            {
                group.SetResult(ordinal, FilterResult.None);
                group.ForgetReasons();
            }

            _ordinals.Remove(id);
        }
    }

    /// <summary>New tasks cannot fit where equivalent tasks do not.</summary>
    private static void Join(PlacementGroup group)
    {
        group.Waiting.UnionWith(group.Queue);
        group.Queue.Clear();
        group.MustTell = true;
    }

    /// <summary>Returns false if the group was split into groups that are placed next.</summary>
    private bool Place(WorkingTransaction transaction, PlacementGroup group, ReconcileContext context)
    {
        if (transaction.GetService(group.Key.ServiceId) is not { } service || transaction.GetTemplate(group.Key.Template) is not { } template)
        {
            // The service is gone, so the orchestrator is about to remove the task.
            foreach (PendingTask pending in group.Queue) _groupOf.Remove(pending.Id);
            group.Queue.Clear();
            return true;
        }

        // The node of shared data depends on where the other replicas have just been placed.
        if (template.Container.Mounts.Any(static mount => mount.Data == DataUse.Shared)) group.Filters = null;
        NodeFilters filters = group.Filters ??=
            new(transaction, service, template, group.Key.Slot) { Load = caches.Load, SlotNode = group.Key.SlotNode };
        bool isOfSlots = filters.Volumes.IsOfEachSlot || filters.HasOtherData || (!filters.Volumes.IsEmpty && VolumeClaims.AreKept(transaction));
        IReadOnlyList<ServiceRecord> memberSet = MemberSet.ServicesOf(transaction, service);
        if (filters.SlotNode.IsNone && group.Key.Slot == 0 && (isOfSlots || memberSet.Count > 1 || LacksAddresses()))
        {
            Divide(transaction, group);
            return false;
        }

        CandidateRanking ranking = new(caches.Load, service.Id, context.Now, transaction.Cluster?.Spec.TaskHistoryLimit ?? -1)
        {
            Leaving = TaskHandover.FindLeaving(transaction, service),
        };
        VolumeLocality? homes = filters.OnlyNode.IsNone && !filters.Volumes.IsEmpty
            ? new(transaction, service, filters.Volumes, caches.Load, ranking, Spread)
            : null;
        ICandidateSource source = !filters.OnlyNode.IsNone ? new OneCandidate(caches.Load.Find(filters.OnlyNode))
            : homes ?? _rankings.Find(service, ranking) ?? Spread();
        if (memberSet.Count > 0 && filters.OnlyNode.IsNone && homes is null && group.Key.Slot > 0 && group.Queue.Count == 1)
        {
            NodeId prepared = MemberCandidates.FindPreparedNode(transaction, transaction.GetTask(group.Queue.Min.Id)!);
            Func<NodeId, int> members = MemberCandidates.CounterOf(memberSet, caches.Load);
            source = new MemberCandidates(caches.Load.Find(prepared) is { IsAvailable: true } known ? known : null, source, members);
        }

        group.SlotWait = null;
        TaskStatus assigned = new() { State = TaskState.Assigned, Since = context.Now, Message = "scheduler assigned task to node" };
        bool hasSkipped = false;
        while (CanGoOn() && source.TryTake(out NodeInfo node))
        {
            // A claimed place is for the slot that had it.
            PendingTask next = filters.ClaimedOn(node).Own is { Heir: var heir } ? new(heir.StartAfter, heir.Id) : group.Queue.Min;
            if (Check(transaction, group, node, out ValueList<HostPort> ports) != FilterResult.Fits || !group.Queue.Contains(next))
            {
                hasSkipped = true;
                if (homes?.IsSoonFree(node, filters, ActiveOn(group, node.Id)) == true) break;
                continue;
            }

            TaskRecord task = transaction.GetTask(next.Id)!;
            ValueList<AttachedAddress> addresses = task.Addresses;
            if (SlotAddresses.AreLacking(task, template))
            {
                if (!context.HasRoom(1 + filters.Ports.Count + SlotAddresses.RowsOf(template))) return SkipRanking();
                group.SlotWait = SlotAddresses.FindWait(transaction, service, task, template);
                if (group.SlotWait is not null)
                {
                    if (group.SlotWait == SlotWait.ForPredecessor) DrainPulls.Begin(service, task, node.Id, context);
                    _waitingInSlot.Add(service.Id);
                    Join(group);
                    return SkipRanking();
                }

                addresses = SlotAddresses.Take(service, task, template, context);
            }

            group.Queue.Remove(next);
            ValueList<ExpectedVolume> data = VolumeExpectations.Of(transaction, node.Id, filters.Volumes.All);
            if (filters.Data.Paths.Count > 0) data = [.. data, .. PathClaims.ExpectedOn(transaction, node.Node!, filters.Data.Paths)];
            TaskRecord placed = task with { NodeId = node.Id, HostPorts = ports, Addresses = addresses, Volumes = data, Status = assigned };
            Assign(task, placed with { Generic = filters.TakeGeneric(node) }, context);
            filters.Csi.Take(transaction, next.Id, node.Node!, context);
            source.Return(node);
        }

        _rankings.Keep(service, ranking, source, hasSkipped);
        if (!CanGoOn()) return true;
        TaskRecord refused = transaction.GetTask(group.Queue.Min.Id)!;
        if (memberSet.Count > 0 && group.Key.Slot > 0 && SlotWait.LacksOnlyOwnPlace(transaction, caches.Load, filters, refused))
        {
            group.SlotWait = SlotWait.ForPredecessor;
            _waitingInSlot.Add(service.Id);
        }

        Refuse(transaction, group);
        return true;

        bool CanGoOn() => group.Queue.Count > 0 && context.HasRoom(1 + filters.Ports.Count);

        bool LacksAddresses() => group.Queue.Any(pending => SlotAddresses.AreLacking(transaction.GetTask(pending.Id)!, template));

        // A node was taken from the ranking and not returned.
        bool SkipRanking()
        {
            _rankings.Clear();
            return true;
        }

        ICandidateSource Spread()
        {
            SpreadByPreference all = new(
                caches.Load, filters.FindAvailable(), ranking, filters.FindNear(), node => filters.Check(transaction, node, 0) == FilterResult.Fits);

            // Other nodes may be able to pull the image from a registry, so image locality applies only after a
            // failure.
            return caches.Load.FindOnlyHolders(template.Container.Image) is { } holders && ranking.HasFailures
                ? new ImageLocality(holders, ranking, all)
                : all;
        }
    }

    private void Assign(TaskRecord pending, TaskRecord task, ReconcileContext context)
    {
        _groupOf.Remove(task.Id);
        foreach (HostPort port in task.HostPorts) context.Put(new PortClaim(new(task.NodeId, port.Protocol, port.PublishedPort), task.Id));
        context.Put(pending, task);
    }

    private void Refuse(StoreView view, PlacementGroup group)
    {
        group.ForgetResults();
        NodeId only = group.Filters!.OnlyNode;
        IEnumerable<NodeInfo> asked = only.IsNone ? caches.Load.Nodes : caches.Load.Find(only) is { } own ? [own] : [];
        foreach (NodeInfo node in asked)
        {
            if (node.Node is not null) group.SetResult(_ordinals.GetOrAdd(node.Id), Check(view, group, node, out _));
        }

        Join(group);
    }

    /// <summary>
    /// Writes the explanation to the waiting tasks. New tasks get the current one at once. A changed one goes to all
    /// tasks, rate-limited by the options; the result is the time at which it may be written.
    /// </summary>
    private ClusterTime? Tell(WorkingTransaction transaction, PlacementGroup group, ReconcileContext context, ImmutableArray<Report>.Builder reports)
    {
        string explanation = group.SlotWait?.Text ?? group.Filters?.Hold ?? group.Explain(caches.Load);
        ClusterTime? again = null;
        if (explanation != group.Explanation)
        {
            ClusterTime notBefore = group.ExplainedAt + context.Options.ExplanationPeriod;
            // An update waits for the cause that is written with this text.
            if (group.Explanation.Length == 0 || context.Now >= notBefore || group.SlotWait is not null)
            {
                (group.Explanation, group.ExplainedAt, group.MustTell) = (explanation, context.Now, true);
                if (group.SlotWait?.Cause != TaskCause.AwaitingPredecessor)
                    reports.Add(new("scheduler", group.Filters!.ServiceName, $"{group.Waiting.Count} tasks pending: {explanation}"));
            }
            else
            {
                again = notBefore;
            }
        }

        if (!group.MustTell) return again;
        TaskCause cause = transaction.Storable(group.Filters is { Hold: null, Data.IsMoving: true } ? TaskCause.AwaitingVolume : default);
        cause = group.SlotWait?.Cause ?? cause;
        foreach (PendingTask pending in group.Waiting)
        {
            if (transaction.GetTask(pending.Id) is not { } task || task.Status.Error == group.Explanation) continue;
            if (!context.HasRoom(1)) return again;
            context.Put(task, task with { Status = task.Status with { Error = group.Explanation, StatedCause = cause } });
        }

        group.MustTell = false;
        return again;
    }

    private int ActiveOn(PlacementGroup group, NodeId node) => caches.Load.ActiveOn(group.Key.ServiceId, node);
}
