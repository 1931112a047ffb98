using Cluster.Control.Allocator;
using Cluster.Control.Api;
using Cluster.Control.Exposure;
using Cluster.Control.Members;
using Cluster.Control.Scaling;
using Cluster.Control.Scheduler;
using Cluster.Model.Hashing;
using Cluster.Model.Naming;
using Cluster.Model.Parsing;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Performs rolling updates. It replaces tasks that have an outdated template or violate the constraints, with the
/// policy's parallelism, and takes the policy's failure action when too many fail. All its state is in the service and
/// task records, so a new leader continues where the old one stopped. A running task is stopped when its replacement is
/// ready (<see cref="TaskHandover"/>) or, if there is no room for both, when its node has the new image
/// (<see cref="PrePull"/>). A slot is in progress from its replacement until the new task has run for the policy's
/// delay. Slots in which nothing runs go first, and all go at once if no task of the service runs, since there is
/// nothing to lose. The <see cref="RestartSupervisor"/> restarts failed tasks as usual and the update no longer waits
/// for them; the failure was counted when the task terminated (<see cref="UpdateFailureRules.NoteEnd"/>).
/// </summary>
internal sealed partial class Updater(ControlLoopCaches caches) : IControlLoop
{
    /// <summary>
    /// Nodes report their status within this time after a leader takes over, even if the whole cluster was down.
    /// </summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromMinutes(2);

    /// <summary>No task counts as overdue before this time. None until it is known.</summary>
    private ClusterTime _isHeardBy;

    /// <summary>
    /// The next time at which each service needs a check without an event. It is recomputed from the records after each
    /// change.
    /// </summary>
    private readonly SortedDictionary<ServiceId, ClusterTime> _due = [];

    /// <summary>
    /// Services that wait for another service or a member, or whose new task fits nowhere, not even in the old task's place. Any
    /// node change may unblock the latter.
    /// </summary>
    private readonly SortedSet<ServiceId> _blocked = [];

    // Empty between services.
    private readonly UpdateSlots _slots = new();

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (_blocked.Count > 0 && change.Row is NodeRecord or ServiceRecord or PortClaim or TaskRecord { NodeId.IsNone: false })
            queue.Services.UnionWith(_blocked);
        if (change.Row is ServiceRecord row && (change.IsDeletion || !UpdateWatch.IsNeeded(row)))
            _watches.Remove(row.Id);
        switch (change)
        {
            case { After: ServiceRecord { Update: { IsOpen: true } } service }:
                queue.Services.Add(service.Id);
                break;
            case { Table: Table.Tasks } when caches.Updated.Contains(((TaskRecord)change.Row).ServiceId)
                && IsNews((TaskRecord?)change.Before, (TaskRecord?)change.After):
                queue.Services.Add(((TaskRecord)change.Row).ServiceId);
                break;
            case { Table: Table.Volumes }:
            case { Before: NodeRecord before, After: NodeRecord after } when !NodeFacts.AreSame(before, after):
                queue.Services.UnionWith(caches.Updated);
                break;
        }
    }

    public void Reset()
    {
        _due.Clear();
        _blocked.Clear();
        _watches.Clear();
        _isHeardBy = default;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (_isHeardBy.IsNone) _isHeardBy = context.Now + ReportTimeout;
        caches.Load.Claims.Refresh(transaction);
        foreach ((ServiceId id, ClusterTime due) in _due)
        {
            if (due <= context.Now) queue.Services.Add(id);
        }

        while (queue.Services.Count > 0 && context.MayStart(TaskReplacement.Rows))
        {
            ServiceId id = queue.Services.Min;
            _due.Remove(id);
            _blocked.Remove(id);
            if (!Reconcile(transaction, id, context)) break;

            // Dequeue afterwards, so that the loop's own writes do not enqueue the service again.
            queue.Services.Remove(id);
        }

        ClusterTime? next = null;
        foreach (ClusterTime due in _due.Values) next = ReconcileResult.Earlier(next, due);
        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty, NextWake = next };
    }

    /// <summary>
    /// Whether the task became ready, running, terminal or unschedulable. Intermediate steps are ignored.
    /// </summary>
    private static bool IsNews(TaskRecord? before, TaskRecord? after) =>
        before is null || after is null || before.DesiredState != after.DesiredState || before.IsReady != after.IsReady
        || before.Status.IsPrimary != after.Status.IsPrimary || before.HasPrimaryInGroup != after.HasPrimaryInGroup
        || (before.Status.State != after.Status.State && after.Status.State >= TaskState.Ready)
        || (before.Status.State <= TaskState.Pending && before.Status.Error != after.Status.Error);

    /// <summary>Returns false if the budget ran out before the work was done.</summary>
    private bool Reconcile(WorkingTransaction transaction, ServiceId id, ReconcileContext context)
    {
        // A rollback reconciles the same service a second time.
        while (transaction.GetService(id) is { Removing: false, IsHeld: false, Update: { IsOpen: true } update } service)
        {
            _slots.Read(transaction, service, caches.Load);
            context.Examined(_slots.TaskCount);
            bool? complete = Reconcile(transaction, service, update, context);
            _slots.Clear();
            if (complete is { } answer) return answer;
        }

        return true;
    }

    /// <summary>Returns null if the service's spec has changed and it must be reconciled again.</summary>
    private bool? Reconcile(WorkingTransaction transaction, ServiceRecord service, UpdateStatus update, ReconcileContext context)
    {
        if (!update.Withdrawn.IsNone) return Withdraw(transaction, service, context);
        bool wantsRollback = UpdateFailureRules.RollsBack(transaction, service);
        if (update.State == UpdateState.Updating && service.Gate is { HasFailed: true } gate)
            return Fail(transaction, service, wantsRollback && !gate.Previous.IsNone, gate.DescribeFailure(), context, UpdateCause.Dependency);
        if (FindFault(transaction, service, context) is { } fault)
            return Fail(transaction, service, goesBack: true, fault, context, UpdateCause.Responses);
        ResponseCheck? responses = ResponsesOf(service);
        if (responses?.Look(transaction, service, context.Load.Of(service.Id), context.Now) is { } broken)
            return Fail(transaction, service, wantsRollback || update.Trial is not null, broken, context, UpdateCause.Responses);
        if (responses is not null && responses.BaselineStatus != update.BaselineStatus)
            return Put(service, update with { BaselineStatus = responses.BaselineStatus }, context);
        if (update.Trial is { } trial) return Try(transaction, service, trial, context);
        if (!StopReplaced(transaction, service, context)) return false;
        UpdatePolicy policy = UpdateFailureRules.PolicyOf(transaction, service);
        if (update.IsPaused)
        {
            // A paused update that only moved tasks is over when nothing is left to move.
            bool isOver = !update.CompletedAt.IsNone && _slots.Slots.All(slot => slot.Old is null && !slot.IsOutdated(service));
            return !isOver || Complete(service, update, context);
        }

        UpdateProgress progress = UpdateProgress.Of(transaction, _slots.Slots, service, policy, _isHeardBy, context, Runs);
        bool goesBack = policy.FailureAction == UpdateFailureAction.Rollback;
        bool mayFail = update.IsCatchingUp && service.Spec.Mode.IsGlobal();
        if (!mayFail && UpdateFailureRules.IsTooMany(policy, update.Failures + progress.Overdue, _slots.Slots.Count))
        {
            string reason = progress.LateTask is { } late ? Late(service, late, progress.LateTimeout) : update.Message;
            return Fail(transaction, service, goesBack, reason, context);
        }

        if (!Exchange(transaction, service, policy, progress, context)) return false;
        LookAgain(service.Id, progress.NextChange);
        if (!progress.IsOver) return true;

        // Without tasks nothing is outdated, but the new version has not shown yet that it works.
        if (update.State == UpdateState.Updating && (service.Gate is not null || ScalingRules.NeedsTestTask(service))) return true;
        if (FindPrimaryDeadline(transaction, service, context) is { } deadline)
        {
            if (context.Now >= deadline) return Fail(transaction, service, goesBack, ServiceHealth.NoPrimary, context);
            LookAgain(service.Id, deadline);
            return true;
        }

        if (responses?.HoldsCompletion(service, context.Now) == true) return AwaitResponses(service, context);
        if (responses?.FindOutage() is { } outage) return Pause(service, outage, context, UpdateCause.Responses);
        if (GlobalOrchestrator.KeepsUnwanted(service) && _slots.Slots.Any(static slot => slot.IsUnwanted)
            && _slots.Slots.All(static slot => slot.IsAway))
        {
            // The user may be about to set the missing label.
            ClusterTime end = update.StartedAt + (policy.ProgressDeadline ?? context.Options.UpdateTimeout);
            if (context.Now >= end)
                return Fail(transaction, service, goesBack, "no node meets the placement constraints", context);
            LookAgain(service.Id, end);
            return true;
        }

        int kept = _slots.Slots.Count(slot => !slot.IsAway && Runs(slot.Old));
        return kept == 0 ? Complete(service, update with { Warning = responses?.DescribeDoubt() ?? update.Warning }, context)
            : Pause(service,
                $"{kept} of {_slots.Slots.Count} tasks keep running unchanged, because their replacements failed: {update.Message}", context);
    }

    /// <summary>Returns until when an update that has replaced all members waits for a primary, or null if it need not.</summary>
    private ClusterTime? FindPrimaryDeadline(StoreView view, ServiceRecord service, ReconcileContext context)
    {
        if (service.Spec.Container.PrimaryCheck is null || view.HealthOf(service) is not { LacksPrimary: true } health) return null;
        ClusterTime since = health.AwaitsPrimarySince(service.Update!.StartedAt);
        return ClusterTime.Later(since + (UpdateFailureRules.PolicyOf(view, service).ProgressDeadline ?? context.Options.UpdateTimeout), _isHeardBy);
    }

    private void LookAgain(ServiceId service, ClusterTime? at)
    {
        if (ReconcileResult.Earlier(at, _due.TryGetValue(service, out ClusterTime due) ? due : null) is { } next) _due[service] = next;
    }

    private bool Runs(TaskRecord? task) =>
        task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }
            && caches.Load.Find(task.NodeId) is { Node.Status.State: not NodeState.Down };

    /// <summary>
    /// Shuts down old tasks whose replacements are ready or fit only in their place, and tasks of a superseded update.
    /// It also shuts down one of two tasks that may no longer coexist because the update has paused or its order has
    /// changed.
    /// </summary>
    private bool StopReplaced(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        foreach (TaskRecord task in _slots.Superseded)
        {
            if (!context.HasRoom(1)) return false;
            TaskReplacement.Retire(task, context);
        }

        // Tasks that stop anyway go first: they may free just the room that a new task lacks to fit in its old task's
        // place.
        return StopOld(transaction, service, Runs, context) && StopOld(transaction, service, static _ => true, context)
            && EndPrePulls(service, context);
    }

    /// <param name="transaction">Contains the service's tasks.</param>
    /// <param name="service">The service being updated.</param>
    /// <param name="isMeant">Selects the slots to process by their new task.</param>
    private bool StopOld(WorkingTransaction transaction, ServiceRecord service, Predicate<TaskRecord> isMeant, ReconcileContext context)
    {
        UpdatePolicy policy = UpdateFailureRules.PolicyOf(transaction, service);
        bool isStartFirst = policy.Order == UpdateOrder.StartFirst, isGoingOn = service.Update!.IsGoingOn;
        for (int i = 0; i < _slots.Slots.Count; i++)
        {
            if (_slots.Slots[i] is not { New: { } task, Old: { } old } slot || !isMeant(task)) continue;
            if (!context.HasRoom(1 + PrePull.Rows)) return false;

            // While an update is paused, no task is stopped for a replacement that has not started.
            bool isReady = TaskHandover.IsReady(transaction, task, policy, context.Now, out ClusterTime? again);
            bool isReplaced = isReady ? isGoingOn || Runs(task) : Runs(task) && !Runs(old);
            if (!isReplaced) LookAgain(service.Id, again);
            if (!isReplaced && isGoingOn && IsInTheWay(transaction, service, task, old))
            {
                isReplaced = !TaskHandover.IsAllowed(transaction) || !Runs(old) || slot.PrePull is { } ready && PrePull.IsDone(ready);
                if (!isReplaced && slot.PrePull is null)
                {
                    PrePull.Begin(transaction, task, old.NodeId, context);
                    continue;
                }
            }

            // Another member may have failed while the new task was prepared.
            if (isReplaced && !task.IsReady && MemberSet.Of(transaction, service) is { } members
                && (members.HoldsStop(service, _slots.Slots, old) || AwaitsRecovery(members, service, old, context)))
            {
                _blocked.Add(service.Id);
                if (policy.Order == UpdateOrder.StartFirst) continue; // its next start would not wait
                TaskReplacement.Retire(task, context);
                _slots.Set(i, slot with { New = null });
                continue;
            }

            bool hasFailed = slot.PrePull is { } failed && PrePull.HasFailed(failed);
            bool mayWait = isStartFirst || (isGoingOn && task.DesiredState == TaskState.Ready && TaskHandover.IsAllowed(transaction));
            if (!isReplaced && !hasFailed && mayWait)
            {
                if (TaskReplacement.HasNoPlace(task)) _blocked.Add(service.Id);
                continue;
            }

            // A running task stays until the update reaches the slot again.
            bool staysOld = !isReplaced && (Runs(old) || slot.IsAway);
            TaskReplacement.Retire(staysOld ? task : old, context);
            _slots.Set(i, staysOld ? slot with { New = null, Tried = hasFailed ? slot.PrePull : slot.Tried } : slot with { Old = null });
        }

        return true;
    }

    /// <summary>Ends the pre-pull tasks that are finished or no longer needed.</summary>
    private bool EndPrePulls(ServiceRecord service, ReconcileContext context)
    {
        for (int i = 0; i < _slots.Slots.Count; i++)
        {
            if (_slots.Slots[i] is not { PrePull: { } task } slot) continue;
            bool isNeeded = service.Update!.IsGoingOn && !PrePull.HasFailed(task) && slot is { New: { } next, Old: { } old }
                && TaskReplacement.HasNoPlace(next) && old.NodeId == task.NodeId;
            if (isNeeded) continue;
            if (!context.HasRoom(1)) return false;
            PrePull.End(task, context);
            _slots.Set(i, slot with { PrePull = null });
        }

        return true;
    }

    private bool IsInTheWay(StoreView view, ServiceRecord service, TaskRecord task, TaskRecord old) =>
        (task.Status.Cause == TaskCause.AwaitingPredecessor && old.HoldsNode()) || FitsInPlace(view, service, task, old);

    private bool FitsInPlace(StoreView view, ServiceRecord service, TaskRecord task, TaskRecord old) =>
        TaskReplacement.HasNoPlace(task) && old.HoldsNode()
        && caches.Load.Find(old.NodeId) is { } node && view.GetTemplate(task.Template) is { } template
        && (task.Status.State != TaskState.New
            || TaskNetworks.Of(template).All(network => old.Addresses.Any(address => address.NetworkId == network)))
        && new NodeFilters(view, service, template, task.SlotNode.IsNone ? task.Slot : 0) { Load = caches.Load }
            .FitsInPlaceOf(view, node, caches.Load.ActiveOn(service.Id, node.Id), old);

    private bool Exchange(
        WorkingTransaction transaction, ServiceRecord service, UpdatePolicy policy, UpdateProgress progress, ReconcileContext context)
    {
        // A rollback does not wait for dependencies, because they may be failing for lack of what the update broke.
        if (service.Update!.State == UpdateState.Updating && progress.Outdated.Any() && !DependencyGates.Admit(transaction, service))
        {
            _blocked.Add(service.Id);
            return true;
        }

        if (progress.Outdated.Any() && ResponsesOf(service)?.HoldsNextStep(service, context.Now) == true) return AwaitResponses(service, context);
        int free = progress.MayExchange;
        HashSet<int> begun = [.. _slots.Slots.Where(static slot => slot is { New: not null, Old: not null }).Select(static slot => slot.Number)];
        MemberSet? members = free > 0 && progress.Outdated.Any() ? MemberSet.Of(transaction, service) : null;
        foreach (UpdateSlot slot in progress.Outdated)
        {
            TaskRecord old = slot.Old ?? slot.Ended!;
            bool isWaitedFor = !TaskReplacement.HasNoPlace(old);
            if (isWaitedFor && free-- <= 0) return true;
            if (members is not null && (members.HoldsStart(service, _slots.Slots, old, begun) || AwaitsRecovery(members, service, old, context)))
            {
                _blocked.Add(service.Id);
                return true;
            }

            if (!context.HasRoom(TaskReplacement.Rows)) return false;
            bool isBeside = Runs(old) && (TaskHandover.IsAllowed(transaction)
                || (policy.Order == UpdateOrder.StartFirst && old.Template != service.Template));
            TaskReplacement.ToNewTemplate(transaction, service, old, isBeside, context);
            begun.Add(slot.Number);
        }

        return true;
    }

    private bool AwaitsRecovery(MemberSet members, ServiceRecord service, TaskRecord old, ReconcileContext context)
    {
        if (members.FindRecoveryEnd(service, old) is not { } end || context.Now >= end) return false;
        LookAgain(service.Id, end);
        return true;
    }

    private static string Late(ServiceRecord service, TaskRecord task, TimeSpan timeout) =>
        $"task {TaskName.Short(service.Spec.Name, task.Slot, task.SlotNode)} did not "
            + $"{(task.Status.Cause == TaskCause.NotReady ? "become ready" : "start running")} within "
            + GoDuration.Format(timeout) + (task.Status.Error.Length > 0 ? $": {task.Status.Error}" : "");

    private static bool? Fail(
        WorkingTransaction transaction, ServiceRecord service, bool goesBack, string reason, ReconcileContext context,
        UpdateCause cause = UpdateCause.Tasks)
    {
        UpdateStatus update = service.Update!;
        if (goesBack && update is { State: UpdateState.Updating, IsCatchingUp: false } or { Trial: not null }
            && service.PreviousSpec is { } previous)
        {
            // A port that the service published before may be taken by now, or a secret that it used may have been
            // removed.
            ServiceSpec narrowed = KeptRestrictions.Of(transaction, previous);
            IEnumerable<string> kept = KeptRestrictions.Describe(previous, narrowed);
            Result<ServiceSpec> spec = ServiceBinding.Bind(transaction, narrowed);
            Result<ServiceRecord> back = spec.Error is { } missing ? missing
                : ServiceEndpoints.Allocate(
                    transaction,
                    ServiceRevisions.RollBack(
                            transaction, service, spec.Value, previous: null, DescribeRollback(transaction, service, spec.Value, kept, reason))
                        .Because(transaction, cause, cause == UpdateCause.Dependency ? service.Gate!.Dependency : ""),
                    context);
            if (back.IsOk)
            {
                if (transaction.GetTemplate(back.Value.Template) is null) context.Put(TaskTemplates.From(spec.Value));
                RevisionHistory.Keep(transaction, service, back.Value, context);
                context.Put(service, back.Value);
                return null;
            }

            reason = $"{reason}; it cannot be rolled back: {back.Error!.Message}";
        }

        return Pause(service, reason, context, cause);
    }

    /// <summary>Problems and verdicts cut the message at 500 characters, and must still show what opens.</summary>
    private static string DescribeRollback(StoreView view, ServiceRecord service, ServiceSpec target, IEnumerable<string> kept, string reason)
    {
        const int MaxReasonLength = 250;
        string opened = Opening.Summarize(Opening.Find(view, [service.Spec], [target]), kept);
        return $"rolled back: {(opened.Length == 0 ? reason : Model.Validation.TextRules.Truncate(reason, MaxReasonLength))}{opened}";
    }

    /// <returns>Always null, for a second look: a paused update ends the tasks that it has only prepared.</returns>
    private static bool? Pause(ServiceRecord service, string reason, ReconcileContext context, UpdateCause cause = UpdateCause.Tasks)
    {
        UpdateState state =
            service.Update!.State == UpdateState.RollbackStarted ? UpdateState.RollbackPaused : UpdateState.Paused;

        // A failed trial that cannot be rolled back at least loses its traffic.
        UpdateTrial? trial = service.Update.Trial is { } failed ? failed with { Share = 0, ReachedAt = default } : null;
        ServiceRecord paused = service with { Update = service.Update with { State = state, Message = $"paused: {reason}", Trial = trial } };
        context.Put(service, paused.Because(context.View, cause));
        return null;
    }

    private bool Complete(ServiceRecord service, UpdateStatus update, ReconcileContext context)
    {
        // Slots with two tasks remain from tolerated failures: the new tasks are restarted, and the old ones were no
        // longer running. An unavailable node keeps the old task, and gets a new one when it is back.
        foreach (UpdateSlot slot in _slots.Slots)
        {
            if (slot is not { New: { } task, Old: { } old }) continue;
            if (!context.HasRoom(2)) return false;
            TaskReplacement.Retire(slot.IsAway ? task : old, context);
            if (slot.PrePull is { } prePull) PrePull.End(prePull, context);
        }

        if (!context.HasRoom(1)) return false;
        bool isForward = update.State is UpdateState.Updating or UpdateState.Paused;
        context.Put(service, service with
        {
            Update = update with
            {
                State = isForward ? UpdateState.Completed : UpdateState.RollbackCompleted,
                CompletedAt = context.Now,
                Message = isForward ? "update completed" : update.Message,
            },
        });
        return true;
    }
}
