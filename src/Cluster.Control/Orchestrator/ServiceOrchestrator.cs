using Cluster.Control.Allocation;
using Cluster.Control.Commands;

namespace Cluster.Control.Orchestration;

/// <summary>
/// The taken slots that each service wants, by its mode: <see cref="ReplicatedSlots"/>, <see cref="GlobalSlots"/> or <see cref="JobSlots"/>; and the
/// end of a removed service. What happens inside a taken slot is the same for all, and is the restart loop's and the update loop's.
/// </summary>
internal sealed class ServiceOrchestrator(KernelCaches caches) : IControlLoop
{
    // Empty between services.
    private readonly ServiceSlots _slots = new();

    /// <summary>Services that are to go when others have gone.</summary>
    private readonly SortedSet<ServiceId> _kept = [];

    public void Forget() => _kept.Clear();

    public void Note(Change change, DirtySet dirty)
    {
        if (_kept.Count > 0 && MayEnd(change))
        {
            dirty.Services.UnionWith(_kept);
            _kept.Clear();
        }

        switch (change)
        {
            case { After: ServiceRecord service }:
                dirty.Services.Add(service.Id);
                break;
            case { Before: TaskRecord before } when before.TakesSlot() && (change.After is not TaskRecord after || !after.TakesSlot()):
                dirty.Services.Add(before.ServiceId);
                break;
            case { Before: TaskRecord before } when caches.Jobs.Contains(before.ServiceId) && before.IsGoing()
                && (change.After is not TaskRecord after || !after.IsGoing() || after.IsCurrent() != before.IsCurrent()):
                dirty.Services.Add(before.ServiceId);
                break;
            case { Before: TaskRecord deleted, After: null }:
                dirty.Slots.Add(DirtySet.SlotOf(deleted));
                if (caches.Global.Contains(deleted.ServiceId)) dirty.Services.Add(deleted.ServiceId);
                break;
            case { Table: Table.Nodes } when change is not { Before: NodeRecord was, After: NodeRecord node } || !NodeFacts.AreSame(was, node):
                dirty.Services.UnionWith(caches.Global);
                dirty.Services.UnionWith(caches.Jobs);
                break;
        }
    }

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        // The last task of a removed service is gone; asking the slots is cheaper than walking the service for each of its tasks.
        foreach (SlotKey slot in dirty.Slots)
        {
            if (transaction.GetService(slot.ServiceId) is { Removing: true } && !transaction.TasksOfService(slot.ServiceId).Any())
                dirty.Services.Add(slot.ServiceId);
        }

        dirty.Slots.Clear();
        ServiceId? last = null;
        while (NextAfter(dirty.Services, last) is { } id && context.MayStart(1))
        {
            last = id;
            bool complete = transaction.GetService(id) is not { } service
                || (service.Removing ? Remove(transaction, service, context) : Reconcile(transaction, service, context));
            if (complete) dirty.Services.Remove(id);
        }

        return Decision.Done with { MoreWork = !dirty.IsEmpty };
    }

    /// <summary>Another service has gone, or there is one that has the name of a kept one, or a task has ended that needed it.</summary>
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

    private bool Remove(WorkingTransaction transaction, ServiceRecord service, DecisionContext context)
    {
        // What has been told to go does not come back, whoever begins to need it now.
        bool isThere = transaction.TasksOfService(service.Id).Any(static task => task.DesiredState < TaskState.Remove);
        if (isThere && RemovalOrder.IsKept(transaction, service, caches.Dependent.Concat(caches.Updated)))
        {
            _kept.Add(service.Id);
            return true;
        }

        // Those that it was kept for have found it until now.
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
            if (task.DesiredState == TaskState.Remove) continue;
            if (!context.HasRoom(1)) return false;
            context.Put(task, task with { DesiredState = TaskState.Remove });
        }

        if (!empty) return true;
        foreach (RestartHistory history in transaction.RestartHistoriesOfService(service.Id))
        {
            if (!context.HasRoom(2)) return false;
            context.Delete(history);
        }

        if (!context.HasRoom(1 + RevisionHistory.Kept)) return false;
        RevisionHistory.Forget(transaction, service.Id.Value, context);
        context.Delete(service);
        return true;
    }

    private bool Reconcile(WorkingTransaction transaction, ServiceRecord service, DecisionContext context)
    {
        _slots.Read(transaction, service.Id);
        context.Examined(_slots.TaskCount);
        bool complete = RemoveSurplus(context)
            && service.Spec.Mode switch
            {
                ServiceMode.Global or ServiceMode.GlobalJob => GlobalSlots.Reconcile(transaction, service, _slots.Taken, context),
                ServiceMode.ReplicatedJob => JobSlots.Reconcile(transaction, service, _slots.Taken, context),
                _ => ReplicatedSlots.Reconcile(transaction, service, _slots.Taken, context),
            };
        if (complete && service.Spec.Mode.IsJob()) complete = FollowRun(transaction, service, context);
        _slots.Clear();
        return complete;
    }

    private bool FollowRun(WorkingTransaction transaction, ServiceRecord service, DecisionContext context)
    {
        _slots.Read(transaction, service.Id);
        JobStatus status = JobHistory.Follow(transaction, service, _slots.Taken);
        if (status == service.Job) return true;
        if (!context.HasRoom(1)) return false;
        context.Put(service, service with { Job = status });
        return true;
    }

    /// <summary>A slot has one current task; a second one can only come from a bug, and goes.</summary>
    private bool RemoveSurplus(DecisionContext context)
    {
        foreach (TaskRecord surplus in _slots.SurplusTasks)
        {
            if (!context.HasRoom(1)) return false;
            context.Put(surplus, surplus with { DesiredState = TaskState.Remove });
        }

        return true;
    }
}
