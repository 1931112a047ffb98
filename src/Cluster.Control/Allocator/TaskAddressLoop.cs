namespace Cluster.Control.Allocator;

/// <summary>
/// Allocates an address for a new task on each of its networks, which needs no node, and moves the task to Pending. The
/// orchestrator assigns slots and the scheduler assigns host ports. If a network is exhausted, the task gets an error
/// and is retried when an address of that network is released.
/// </summary>
internal sealed class TaskAddressLoop : IControlLoop
{
    private readonly AddressWaiters _waiters = new();

    /// <summary>A task that needs no address may begin as Pending, which saves a write.</summary>
    public static TaskState FirstStateOf(StoreView view, TemplateId template) =>
        view.GetTemplate(template) is { Networks.IsEmpty: true, Ports.IsEmpty: true } ? TaskState.Pending : TaskState.New;

    public void OnEvent(Change change, WorkQueue queue)
    {
        switch (change)
        {
            case { After: TaskRecord { Status.State: TaskState.New } task }:
                queue.Tasks.Add(task.Id);
                break;
            case { Row: TaskRecord task } when _waiters.Contains(task.Id):
                queue.Tasks.Add(task.Id);
                break;
            case { Before: AddressClaim claim, After: null } when _waiters.FirstOn(claim.Key.NetworkId) is not null:
                queue.Networks.Add(claim.Key.NetworkId);
                break;
            case { Before: SlotAddress }:
                queue.Networks.UnionWith(_waiters.Networks);
                break;
        }
    }

    /// <summary>The rebuild that follows enqueues all new tasks.</summary>
    public void Reset() => _waiters.Clear();

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        AddressAllocators sources = new(transaction);
        bool complete = true;
        while (complete && queue.Networks.Count > 0)
        {
            NetworkId id = queue.Networks.Min;
            while (complete && _waiters.FirstOn(id) is { } waiting && sources.Of(id) is { IsUsedUp: false })
                complete = Reconcile(transaction, waiting, sources, queue, context);
            if (complete) queue.Networks.Remove(id);
        }

        while (complete && queue.Tasks.Count > 0) complete = Reconcile(transaction, queue.Tasks.Min, sources, queue, context);
        sources.Save(context);
        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty };
    }

    /// <summary>Returns false if the budget ran out first.</summary>
    private bool Reconcile(WorkingTransaction transaction, TaskId id, AddressAllocators sources, WorkQueue queue, ReconcileContext context)
    {
        if (!context.MayStart(1 + sources.Count)) return false;
        if (transaction.GetTask(id) is { Status.State: TaskState.New, DesiredState: <= TaskState.Running } task)
        {
            // Most tasks are on no network.
            AddressAllocator[] networks = transaction.GetTemplate(task.Template) is { } template && template.Networks.Count + template.Ports.Count > 0
                ? [.. NetworksOf(transaction, task, template).Select(sources.Of).OfType<AddressAllocator>()]
                : [];
            if (!context.HasRoom(1 + networks.Length + sources.Count)) return false;
            AddressAllocator? full = Array.Find(networks, static network => network.IsUsedUp);
            _waiters.Remove(id);
            if (full is null)
            {
                ValueList<AttachedAddress> addresses = networks.Select(static network => network.Take()).ToValueList();
                foreach (AttachedAddress address in addresses) context.Put(new AddressClaim(address, id.Value));
                context.Put(
                    task,
                    task with { Addresses = addresses, Status = task.Status with { State = TaskState.Pending, Since = context.Now, Error = "" } });
            }
            else
            {
                _waiters.Add(id, full.NetworkId);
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

/// <summary>
/// Tracks the tasks that wait for an address on an exhausted network. Each task waits for one network.
/// </summary>
internal sealed class AddressWaiters
{
    private readonly Dictionary<TaskId, NetworkId> _networks = [];
    private readonly SortedSet<(NetworkId Network, TaskId Task)> _tasks = [];

    public IEnumerable<NetworkId> Networks => _tasks.Select(static waiter => waiter.Network);

    public bool Contains(TaskId task) => _networks.ContainsKey(task);

    public TaskId? FirstOn(NetworkId network)
    {
        foreach ((_, TaskId task) in _tasks.GetViewBetween((network, default), (network, new(UInt128.MaxValue)))) return task;
        return null;
    }

    public void Add(TaskId task, NetworkId network)
    {
        Remove(task);
        _networks.Add(task, network);
        _tasks.Add((network, task));
    }

    public void Remove(TaskId task)
    {
        if (_networks.Remove(task, out NetworkId network)) _tasks.Remove((network, task));
    }

    public void Clear()
    {
        _networks.Clear();
        _tasks.Clear();
    }
}
