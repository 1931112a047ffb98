using Cluster.Control.Allocation;
using Cluster.Control.Commands;
using Cluster.Control.Scheduling;
using Cluster.Model.Hashing;
using Cluster.Model.Parsing;

namespace Cluster.Control.Orchestration;

/// <summary>
/// Exchanges the tasks that are not of their service's template, so many slots at a time as its policy says, and takes the policy's action when too
/// many fail. What it goes by is in the rows of the service and its tasks, so a new leader goes on where the old one stopped.
///
/// A slot is open from its exchange until the new task has run for the policy's delay. Slots in which nothing runs come first, and where nothing of
/// the service runs at all they come all at once: there is nothing to lose. What fails is restarted by the <see cref="RestartLoop"/> as ever, and is
/// not waited for any more; its failure was counted when it ended (<see cref="UpdateRules.NoteEnd"/>).
/// </summary>
internal sealed class UpdateLoop(KernelCaches caches) : IControlLoop
{
    /// <summary>What nodes have to report comes within that time after a leader has begun, also when the whole cluster was off.</summary>
    private static readonly TimeSpan ReportPatience = TimeSpan.FromMinutes(2);

    /// <summary>Before, nobody is late. None: not known yet.</summary>
    private ClusterTime _isHeardBy;

    /// <summary>When time alone changes something for a service; read from the rows again after each change.</summary>
    private readonly SortedDictionary<ServiceId, ClusterTime> _due = [];

    /// <summary>
    /// Services with a new task that fits nowhere, not in the place of the old one either: any change of a node may help; and those that wait for
    /// another service.
    /// </summary>
    private readonly SortedSet<ServiceId> _blocked = [];

    // Empty between services.
    private readonly UpdateSlots _slots = new();

    public void Note(Change change, DirtySet dirty)
    {
        if (_blocked.Count > 0 && change.Row is NodeRecord or ServiceRecord or PortClaim or TaskRecord { NodeId.IsNone: false })
            dirty.Services.UnionWith(_blocked);
        switch (change)
        {
            case { After: ServiceRecord { Update: { IsGoingOn: true } or { IsPaused: true } } service }:
                dirty.Services.Add(service.Id);
                break;
            case { Table: Table.Tasks } when caches.Updated.Contains(((TaskRecord)change.Row).ServiceId)
                && IsNews((TaskRecord?)change.Before, (TaskRecord?)change.After):
                dirty.Services.Add(((TaskRecord)change.Row).ServiceId);
                break;
            case { Before: NodeRecord before, After: NodeRecord after } when before.IsAvailable() != after.IsAvailable():
            case { Before: TaskTemplate, After: null }: // it said how long its tasks may take to end
                dirty.Services.UnionWith(caches.Updated);
                break;
        }
    }

    public void Forget()
    {
        _due.Clear();
        _blocked.Clear();
        _isHeardBy = default;
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        if (_isHeardBy.IsNone) _isHeardBy = context.Now + ReportPatience;
        foreach ((ServiceId id, ClusterTime due) in _due)
        {
            if (due <= context.Now) dirty.Services.Add(id);
        }

        while (dirty.Services.Count > 0 && context.MayStart(SlotReplacement.Rows))
        {
            ServiceId id = dirty.Services.Min;
            _due.Remove(id);
            _blocked.Remove(id);
            if (!Decide(transaction, id, context)) break;

            // After the decision, so that its own writes do not mark the service again.
            dirty.Services.Remove(id);
        }

        ClusterTime? next = null;
        foreach (ClusterTime due in _due.Values) next = Decision.Earlier(next, due);
        return Decision.Done with { MoreWork = !dirty.IsEmpty, NextWake = next };
    }

    /// <summary>What makes a task run, end, or fit nowhere; not each step on its way.</summary>
    private static bool IsNews(TaskRecord? before, TaskRecord? after) =>
        before is null || after is null || before.DesiredState != after.DesiredState
        || (before.Status.State != after.Status.State && after.Status.State >= TaskState.Running)
        || (after.Status.State <= TaskState.Pending && before.Status.Error != after.Status.Error);

    /// <summary>False: the budget ended before all was done.</summary>
    private bool Decide(WorkingTransaction transaction, ServiceId id, DecisionContext context)
    {
        // Going back is a second look at the same service.
        while (transaction.GetService(id) is { Removing: false, Update: { } update } service && (update.IsGoingOn || update.IsPaused))
        {
            _slots.Read(transaction, service, caches.Load);
            context.Examined(_slots.TaskCount);
            bool? complete = Decide(transaction, service, update, context);
            _slots.Clear();
            if (complete is { } answer) return answer;
        }

        return true;
    }

    /// <summary>Null: the service has another spec now.</summary>
    private bool? Decide(WorkingTransaction transaction, ServiceRecord service, UpdateStatus update, DecisionContext context)
    {
        if (!StopReplaced(transaction, service, context)) return false;
        if (update.IsPaused) return true;
        UpdatePolicy policy = UpdateRules.PolicyOf(service);
        UpdateProgress progress = UpdateProgress.Of(transaction, _slots.Slots, service, policy, _isHeardBy, context, Runs);
        if (!update.IsCatchingUp && UpdateRules.IsTooMany(policy, update.Failures + progress.Overdue, _slots.Slots.Count))
        {
            string reason = progress.LateTask is { } late ? Late(service, late, progress.LatePatience) : update.Message;
            return Fail(transaction, service, policy, reason, context);
        }

        if (!Exchange(transaction, service, policy, progress, context)) return false;
        if (progress.NextChange is { } next) _due[service.Id] = next;
        return progress.IsOver ? Complete(service, update, context) : true;
    }

    private bool Runs(TaskRecord? task) =>
        task is { DesiredState: TaskState.Running, Status.State: TaskState.Running }
            && caches.Load.Find(task.NodeId) is { Node.Status.State: not NodeState.Down };

    /// <summary>
    /// Ends old tasks whose new ones run; those that are in the way of a new one, which fits nowhere but in their place; what an update had begun
    /// before another one took its place; and one of two that are not to run side by side any more, since the order is another one now.
    /// </summary>
    private bool StopReplaced(WorkingTransaction transaction, ServiceRecord service, DecisionContext context)
    {
        foreach (TaskRecord task in _slots.Superseded)
        {
            if (!context.HasRoom(1)) return false;
            SlotReplacement.Retire(task, context);
        }

        // What goes anyway may leave just the room that a new task lacks for the place of its old one.
        return StopOld(transaction, service, Runs, context) && StopOld(transaction, service, static _ => true, context);
    }

    /// <param name="transaction">With the service's tasks.</param>
    /// <param name="service">That is updated.</param>
    /// <param name="isMeant">The new tasks of the slots that are looked at.</param>
    private bool StopOld(WorkingTransaction transaction, ServiceRecord service, Predicate<TaskRecord> isMeant, DecisionContext context)
    {
        bool isStartFirst = UpdateRules.PolicyOf(service).Order == UpdateOrder.StartFirst;
        for (int i = 0; i < _slots.Slots.Count; i++)
        {
            if (_slots.Slots[i] is not { New: { } task, Old: { } old } slot || !isMeant(task)) continue;
            bool isReplaced = Runs(task) || IsInTheWay(transaction, service, task, old);
            if (!isReplaced && isStartFirst)
            {
                if (SlotReplacement.HasNoPlace(task)) _blocked.Add(service.Id);
                continue;
            }

            if (!context.HasRoom(1)) return false;

            // What runs stays until it is the slot's turn again.
            bool staysOld = !isReplaced && (Runs(old) || slot.IsAway);
            SlotReplacement.Retire(staysOld ? task : old, context);
            _slots.Set(i, staysOld ? slot with { New = null } : slot with { Old = null });
        }

        return true;
    }

    private bool IsInTheWay(StoreView view, ServiceRecord service, TaskRecord task, TaskRecord old) =>
        SlotReplacement.HasNoPlace(task) && old.HoldsNode()
        && caches.Load.Find(old.NodeId) is { } node && view.GetTemplate(task.Template) is { } template
        && (task.Status.State != TaskState.New
            || TaskNetworks.Of(template).All(network => old.Addresses.Any(address => address.NetworkId == network)))
        && new NodeFilters(service, template, task.SlotNode.IsNone ? task.Slot : 0) { Load = caches.Load }
            .FitsInPlaceOf(view, node, caches.Load.SharesOf(service.Id)?.GetValueOrDefault(node.Id)?.Active ?? 0, old);

    private bool Exchange(
        WorkingTransaction transaction, ServiceRecord service, UpdatePolicy policy, UpdateProgress progress, DecisionContext context)
    {
        // What an update has broken may be what the others miss, so the way back does not wait.
        if (service.Update!.State == UpdateState.Updating && progress.Outdated.Any() && !Dependencies.Hold(transaction, service))
        {
            _blocked.Add(service.Id);
            return true;
        }

        int free = progress.MayExchange;
        foreach (UpdateSlot slot in progress.Outdated)
        {
            TaskRecord old = slot.Old ?? slot.Ended!;
            bool isWaitedFor = !SlotReplacement.HasNoPlace(old);
            if (isWaitedFor && free-- <= 0) return true;
            if (!context.HasRoom(SlotReplacement.Rows)) return false;
            SlotReplacement.ToNewTemplate(transaction, service, old, startFirst: policy.Order == UpdateOrder.StartFirst && Runs(old), context);
        }

        return true;
    }

    private static string Late(ServiceRecord service, TaskRecord task, TimeSpan patience) =>
        $"task {service.Spec.Name}.{task.Slot} ({task.Id}) has not come to run within "
            + GoDuration.Format(patience) + (task.Status.Error.Length > 0 ? $": {task.Status.Error}" : "");

    private static bool? Fail(WorkingTransaction transaction, ServiceRecord service, UpdatePolicy policy, string reason, DecisionContext context)
    {
        UpdateStatus update = service.Update!;
        if (policy.FailureAction == UpdateFailureAction.Rollback && update.State == UpdateState.Updating && service.PreviousSpec is { } previous)
        {
            // Somebody may have taken a port that it published before, or removed a secret that it used.
            Result<ServiceSpec> spec = ServiceBinding.Bind(transaction, previous);
            Result<ServiceRecord> back = spec.Refusal is { } missing ? missing
                : ServiceEndpoints.Allocate(
                    transaction, ServiceRevisions.RollBack(transaction, service, spec.Value, previous: null, $"rolled back: {reason}"), context);
            if (back.IsOk)
            {
                TaskTemplate template = TaskTemplates.From(spec.Value);
                if (transaction.GetTemplate(template.Id) is null) context.Put(template);
                RevisionHistory.Keep(transaction, service, back.Value, context);
                context.Put(service, back.Value);
                return null;
            }

            reason = $"{reason}; it cannot go back: {back.Refusal!.Message}";
        }

        UpdateState state = update.State == UpdateState.Updating ? UpdateState.Paused : UpdateState.RollbackPaused;
        context.Put(service, service with { Update = update with { State = state, Message = $"paused: {reason}" } });
        return true;
    }

    private bool Complete(ServiceRecord service, UpdateStatus update, DecisionContext context)
    {
        // Of failures that the policy allows: the new tasks are restarted, and the old ones were all that ran there. A node that is away keeps the
        // old one, and gets a new one when it is back.
        foreach (UpdateSlot slot in _slots.Slots)
        {
            if (slot is not { New: { } task, Old: { } old }) continue;
            if (!context.HasRoom(1)) return false;
            SlotReplacement.Retire(slot.IsAway ? task : old, context);
        }

        if (!context.HasRoom(1)) return false;
        bool isForward = update.State == UpdateState.Updating;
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
