using Cluster.Control.Allocator;
using Cluster.Control.Api;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Reconciles each service's slots according to its mode (<see cref="ReplicatedOrchestrator"/>,
/// <see cref="GlobalOrchestrator"/> or <see cref="JobOrchestrator"/>), and tears down removed services. The restart
/// supervisor and the updater handle the tasks within a slot, in the same way for all modes.
/// </summary>
internal sealed class ServiceOrchestrator(ControlLoopCaches caches) : IControlLoop
{
    // Empty between services.
    private readonly ServiceSlots _slots = new();

    /// <summary>Services whose removal waits for other services.</summary>
    private readonly SortedSet<ServiceId> _kept = [];

    /// <summary>
    /// The service that the last pass left half filled, with its last slot. Without it, each pass would read all tasks of
    /// a large service again. It holds until the service changes or loses a slot.
    /// </summary>
    private (ServiceRecord Service, int LastSlot)? _growing;

    public void Reset()
    {
        _kept.Clear();
        _growing = null;
    }

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (_kept.Count > 0 && MayEnd(change))
        {
            queue.Services.UnionWith(_kept);
            _kept.Clear();
        }

        switch (change)
        {
            case { After: ServiceRecord service }:
                queue.Services.Add(service.Id);
                break;
            case { Before: TaskRecord before } when before.TakesSlot() && (change.After is not TaskRecord after || !after.TakesSlot()):
                if (_growing?.Service.Id == before.ServiceId) _growing = null;
                queue.Services.Add(before.ServiceId);
                break;
            case { Before: TaskRecord before } when caches.Jobs.Contains(before.ServiceId) && before.IsGoing()
                && (change.After is not TaskRecord after || !after.IsGoing() || after.IsCurrent() != before.IsCurrent()):
                queue.Services.Add(before.ServiceId);
                break;
            case { Before: TaskRecord { IsKept: true } kept, After: TaskRecord after } when kept.IsLive() && !after.IsLive():
                if (caches.Global.Contains(kept.ServiceId)) queue.Services.Add(kept.ServiceId);
                break;
            case { Before: TaskRecord deleted, After: null }:
                queue.Slots.Add(WorkQueue.SlotOf(deleted));
                if (caches.Global.Contains(deleted.ServiceId)) queue.Services.Add(deleted.ServiceId);
                break;
            case { Table: Table.CsiVolumes } when Csi.CsiAssignments.FreesNode(change):
                queue.Services.UnionWith(caches.Global);
                break;
            case { Table: Table.Nodes } when change is not { Before: NodeRecord was, After: NodeRecord node } || !NodeFacts.AreSame(was, node):
                queue.Services.UnionWith(caches.Global);
                queue.Services.UnionWith(caches.Jobs);
                break;
        }
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        // Detect that a removed service's last task is gone. Going by slots is cheaper than scanning the service for
        // each of its tasks.
        foreach (SlotKey slot in queue.Slots)
        {
            if (transaction.GetService(slot.ServiceId) is { Removing: true } && !transaction.TasksOfService(slot.ServiceId).Any())
                queue.Services.Add(slot.ServiceId);
        }

        queue.Slots.Clear();
        ServiceId? last = null;
        while (NextAfter(queue.Services, last) is { } id && context.MayStart(1))
        {
            last = id;
            bool complete = transaction.GetService(id) is not { } service
                || (service.Removing ? Remove(transaction, service, context) : Reconcile(transaction, service, context));
            if (complete) queue.Services.Remove(id);
        }

        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty };
    }

    /// <summary>
    /// Whether the change may end a kept service: another service is gone, a service has taken its name, or a task that
    /// needed it has stopped.
    /// </summary>
    private static bool MayEnd(Change change) => change.Table is Table.Services or Table.Nodes
        || change is { Before: TaskRecord before } && before.HoldsNode() && (change.After as TaskRecord)?.HoldsNode() != true;

    private static ServiceId? NextAfter(SortedSet<ServiceId> services, ServiceId? last)
    {
        if (services.Count == 0) return null;
        if (last is not { } after) return services.Min;
        foreach (ServiceId id in services.GetViewBetween(after, new(UInt128.MaxValue)))
        {
            if (id != after) return id;
        }

        return null;
    }

    private bool Remove(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        // Once its tasks are marked for removal, the service is not kept, even for a new dependent.
        bool isThere = transaction.TasksOfService(service.Id).Any(static task => task.DesiredState < TaskState.Remove);
        if (isThere && !service.IsHeld && RemovalOrder.IsKept(transaction, service, caches.Dependent.Concat(caches.Updated)))
        {
            _kept.Add(service.Id);
            return true;
        }

        // Its dependents have been able to reach the service until now.
        if (!service.Addresses.IsEmpty || !service.PublishedPorts.IsEmpty)
        {
            if (!context.HasRoom(1 + service.Addresses.Count + service.PublishedPorts.Count)) return false;
            context.Put(service, service = ServiceEndpoints.Release(transaction, service, context));
        }

        bool empty = true;
        foreach (TaskRecord task in transaction.TasksOfService(service.Id))
        {
            context.Examined(1);
            empty = false;
            if (task is { DesiredState: TaskState.Remove, IsKept: false }) continue;
            if (!context.HasRoom(1)) return false;
            context.Put(task, task with { DesiredState = TaskState.Remove, IsKept = false });
        }

        if (!empty) return true;
        foreach (RestartHistory history in transaction.RestartHistoriesOfService(service.Id))
        {
            if (!context.HasRoom(2)) return false;
            context.Delete(history);
        }

        // A claim on a removed node can go, unless a new service of this name waits for it.
        bool isReplaced = transaction.FindServiceByName(service.Spec.Name) is not null;
        foreach (VolumeClaim claim in transaction.VolumeClaimsOfService(service.Spec.Name))
        {
            if (isReplaced || transaction.GetNode(claim.NodeId) is not null) continue;
            if (!context.HasRoom(2)) return false;
            context.Delete(claim);
        }

        if (!context.HasRoom(1 + RevisionHistory.Kept)) return false;
        RevisionHistory.Forget(transaction, service.Id.Value, context);
        context.Delete(service);
        return true;
    }

    private bool Reconcile(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        if (service.IsHeld) return StackSnapshots.StackHold.Stop(transaction, service, context);
        if (service.IsRunSkipped) return Migrations.Stop(transaction, service, context);
        if (_growing is { } growing && ReferenceEquals(growing.Service, service) && !Grow(service, growing.LastSlot, context)) return false;
        _slots.Read(transaction, service);
        context.Examined(_slots.TaskCount);
        bool complete = RemoveSurplus(context)
            && service.Spec.Mode switch
            {
                ServiceMode.Global or ServiceMode.GlobalJob => GlobalOrchestrator.Reconcile(transaction, service, _slots.Taken, context),
                ServiceMode.ReplicatedJob => JobOrchestrator.Reconcile(transaction, service, _slots.Taken, context),
                _ when ReplicatedOrchestrator.OnlyGrows(service, _slots.Taken) => Grow(service, _slots.Taken.Count, context),
                _ => ReplicatedOrchestrator.Reconcile(transaction, service, _slots.Taken, context),
            };
        if (complete && service.Spec.Mode.IsJob()) complete = FollowRun(transaction, service, context);
        _slots.Clear();
        return complete;
    }

    private bool Grow(ServiceRecord service, int lastSlot, ReconcileContext context)
    {
        int last = ReplicatedOrchestrator.Append(service, lastSlot, context);
        _growing = last < service.Spec.Replicas ? (service, last) : null;
        return _growing is null;
    }

    private bool FollowRun(WorkingTransaction transaction, ServiceRecord service, ReconcileContext context)
    {
        _slots.Read(transaction, service);
        JobStatus status = JobHistory.Follow(transaction, service, _slots.Taken);
        if (status == service.Job) return true;
        if (!context.HasRoom(1)) return false;
        context.Put(service, service with { Job = status });
        return true;
    }

    /// <summary>Shuts down replacements for tasks that can stay after all.</summary>
    private bool RemoveSurplus(ReconcileContext context)
    {
        foreach (TaskRecord surplus in _slots.SurplusTasks)
        {
            if (!context.HasRoom(1)) return false;
            TaskReplacement.Retire(surplus, context);
        }

        return true;
    }
}
