using Cluster.Control.Orchestrator;
using Cluster.Control.Scheduler;

namespace Cluster.Control.Allocator;

/// <summary>
/// Allocates an address for a new task on each of its networks, which needs no node, and moves the task to Pending. The
/// orchestrator assigns slots and the scheduler assigns host ports. If a network is exhausted, the task gets an error
/// and is retried when an address of that network is released. Replacements go first (<see cref="SlotClaims"/>), and tasks
/// that fit on no node give their addresses up.
/// </summary>
internal sealed class TaskAddressLoop(NodeSet load) : IControlLoop
{
    /// <summary>The tasks that wait for an address, on each network that is full.</summary>
    private readonly TasksByNetwork _waiters = new();

    /// <summary>The tasks that have addresses, and fit on no node.</summary>
    private readonly TasksByNetwork _idle = new();

    /// <summary>A task that needs no address may begin as Pending, which saves a write.</summary>
    public static TaskState FirstStateOf(StoreView view, TemplateId template) =>
        view.GetTemplate(template) is { Networks.IsEmpty: true, Ports.IsEmpty: true } ? TaskState.Pending : TaskState.New;

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Row is TaskRecord changed) NoteIdle(changed, change.After is not null, queue);
        switch (change)
        {
            case { After: TaskRecord { Status.State: TaskState.New } task }:
                queue.Tasks.Add(task.Id);
                break;
            case { Row: TaskRecord task } when _waiters.Contains(task.Id):
                queue.Tasks.Add(task.Id);
                break;
            case { Before: AddressClaim claim, After: null } when _waiters.IsAnyOn(claim.Key.NetworkId):
                queue.Networks.Add(claim.Key.NetworkId);
                break;
            case { Before: SlotAddress }:
                queue.Networks.UnionWith(_waiters.Networks);
                break;
        }
    }

    /// <summary>The rebuild that follows enqueues all new tasks.</summary>
    public void Reset()
    {
        _waiters.Clear();
        _idle.Clear();
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        AddressAllocators sources = new(transaction);
        load.Claims.Refresh(transaction);
        bool complete = true;
        while (complete && HasWork(queue))
        {
            if (queue.Networks.Count == 0)
            {
                complete = Reconcile(transaction, queue.Tasks.Min, sources, queue, context);
                continue;
            }

            NetworkId id = queue.Networks.Min;
            complete = sources.Of(id) is null || ServeWaiters(transaction, id, sources, queue, context);
            if (complete) queue.Networks.Remove(id);
        }

        sources.Save(context);
        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty };
    }

    private bool HasWork(WorkQueue queue)
    {
        if (load.Claims.ChangedNetworks.Count > 0) queue.Networks.UnionWith(load.Claims.ChangedNetworks.Where(_waiters.IsAnyOn));
        load.Claims.ChangedNetworks.Clear();
        return queue.Networks.Count + queue.Tasks.Count > 0;
    }

    private void NoteIdle(TaskRecord task, bool exists, WorkQueue queue)
    {
        bool isIdle = exists && task.IsCurrent() && task.Status.State == TaskState.Pending && TaskReplacement.HasNoPlace(task);
        if (isIdle == _idle.Contains(task.Id)) return;
        NetworkId[] networks = isIdle ? [.. task.Addresses.Select(static address => address.NetworkId)] : _idle.NetworksOf(task.Id);
        _idle.Remove(task.Id);
        if (isIdle) _idle.Add(task, networks);
        queue.Networks.UnionWith(networks.Where(_waiters.IsAnyOn));
    }

    /// <summary>
    /// Serves the heirs, then the services by priority. A service with an idle task comes last, because its next tasks
    /// will fit nowhere either. Returns false if the budget ran out first.
    /// </summary>
    private bool ServeWaiters(WorkingTransaction transaction, NetworkId network, AddressAllocators sources, WorkQueue queue, ReconcileContext context)
    {
        foreach (TaskId heir in load.Claims.HeirsOn(network).Where(_waiters.Contains).ToArray())
            if (!sources.Of(network)!.IsUsedUp && !Reconcile(transaction, heir, sources, queue, context)) return false;
        foreach (ServiceId service in _waiters.ServicesOn(network).OrderBy(HasIdleTask).ThenByDescending(load.PriorityOf).ToArray())
        {
            while (_waiters.Of(network, service) is { Count: > 0 } tasks)
            {
                TaskId next = tasks.Min;
                if (MayTake(sources.Of(network)!, next))
                {
                    if (!Reconcile(transaction, next, sources, queue, context)) return false;
                    continue;
                }

                if (HasIdleTask(service) || FindDonorFor(transaction, next, network, sources) is not { } donor) break;
                if (!context.HasRoom(TaskReplacement.Rows + TaskClaims.CountOf(donor) + sources.Count)) return false;
                TakeBack(donor, context);
                sources.Save(context);
            }
        }

        return true;

        bool HasIdleTask(ServiceId service) => _idle.Of(network, service) is not null;
    }

    private bool MayTake(AddressAllocator source, TaskId task)
    {
        IReadOnlySet<TaskId> heirs = load.Claims.HeirsOn(source.NetworkId);
        return source.HasMoreThan(heirs.Contains(task) ? 0 : heirs.Count);
    }

    /// <summary>Returns null unless the waiter can get an address in each of its networks, or this one would be of no use.</summary>
    private TaskRecord? FindDonorFor(StoreView view, TaskId waiter, NetworkId network, AddressAllocators sources)
    {
        if (view.GetTask(waiter) is not { Status.State: TaskState.New, DesiredState: <= TaskState.Running } task) return null;
        NetworkId[] full = [.. SourcesOf(view, task, sources).Where(one => !MayTake(one, waiter)).Select(static one => one.NetworkId)];
        _waiters.Remove(waiter);
        _waiters.Add(task, [.. full.Append(network).Distinct()]);
        return full.All(one => _idle.Of(one, task.ServiceId) is null && FindDonor(view, one) is not null) ? FindDonor(view, network) : null;
    }

    /// <summary>Each service keeps one idle task, so two services cannot take an address from each other for ever.</summary>
    private TaskRecord? FindDonor(StoreView view, NetworkId network) => _idle.ServicesOn(network)
        .SelectMany(service => _idle.Of(network, service)!.Skip(1)).Select(view.GetTask).OfType<TaskRecord>()
        .FirstOrDefault(task => !load.Claims.Has(WorkQueue.SlotOf(task)) && view.GetService(task.ServiceId) is not null);

    /// <summary>The state of a task never decreases, so a new task takes over the slot and waits for an address.</summary>
    private static void TakeBack(TaskRecord donor, ReconcileContext context)
    {
        context.ReleaseClaims(donor);
        TaskReplacement.BeforeStart(context.View, donor, $"{donor.Id} fits on no node, and gave up its address", context);
    }

    /// <summary>Returns false if the budget ran out first.</summary>
    private bool Reconcile(WorkingTransaction transaction, TaskId id, AddressAllocators sources, WorkQueue queue, ReconcileContext context)
    {
        if (!context.MayStart(1 + sources.Count)) return false;

        // The next waiter of its service may find a donor.
        if (_waiters.Contains(id)) queue.Networks.UnionWith(_waiters.NetworksOf(id).Where(_idle.IsAnyOn));
        if (transaction.GetTask(id) is { Status.State: TaskState.New, DesiredState: <= TaskState.Running } task)
        {
            AddressAllocator[] networks = SourcesOf(transaction, task, sources);
            if (!context.HasRoom(1 + networks.Length + sources.Count)) return false;
            AddressAllocator? full = Array.Find(networks, network => !MayTake(network, id));
            _waiters.Remove(id);
            if (full is null)
            {
                ValueList<AttachedAddress> addresses = networks.Select(static network => network.Take()).ToValueList();
                foreach (AttachedAddress address in addresses) context.Put(new AddressClaim(address, id.Value));
                context.Put(
                    task,
                    task with { Addresses = addresses, Status = task.Status with { State = TaskState.Pending, Since = context.Now, Error = "" } });
                load.Claims.Refresh(transaction);
            }
            else
            {
                _waiters.Add(task, [.. networks.Where(network => !MayTake(network, id)).Select(static network => network.NetworkId)]);
                queue.Networks.UnionWith(_waiters.NetworksOf(id).Where(_idle.IsAnyOn));
                if (task.Status.Error != full.Explain()) context.Put(task, task with { Status = task.Status with { Error = full.Explain() } });
            }
        }
        else
        {
            _waiters.Remove(id);
        }

        // Dequeue afterwards, so that the loop's own writes do not enqueue the task again.
        queue.Tasks.Remove(id);
        return true;
    }

    /// <summary>Most tasks are on no network.</summary>
    private static AddressAllocator[] SourcesOf(StoreView view, TaskRecord task, AddressAllocators sources) =>
        view.GetTemplate(task.Template) is { } template && template.Networks.Count + template.Ports.Count > 0
            ? [.. NetworksOf(view, task, template).Select(sources.Of).OfType<AddressAllocator>()]
            : [];

    /// <summary>A member gets the addresses of its slot later, with its node (<see cref="SlotAddresses"/>).</summary>
    private static IEnumerable<NetworkId> NetworksOf(StoreView view, TaskRecord task, TaskTemplate template) =>
        view.GetService(task.ServiceId) is { } service && SlotAddresses.AreKept(view, service)
            ? TaskNetworks.Of(template).Where(static network => network == NetworkRecord.IngressId)
            : TaskNetworks.Of(template);
}

/// <summary>Determines the networks on which a task needs an address.</summary>
internal static class TaskNetworks
{
    /// <summary>
    /// Returns the template's networks in order, followed by the ingress network if the template publishes ingress
    /// ports.
    /// </summary>
    public static IEnumerable<NetworkId> Of(TaskTemplate template)
    {
        foreach (NetworkAttachment network in template.Networks) yield return network.Id;
        foreach (PortSpec port in template.Ports)
        {
            if (port.Mode != PublishMode.Ingress) continue;
            yield return NetworkRecord.IngressId;
            yield break;
        }
    }
}
