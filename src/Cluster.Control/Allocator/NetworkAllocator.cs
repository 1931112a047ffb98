namespace Cluster.Control.Allocation;

/// <summary>
/// Gives new tasks what does not depend on a node, which is an address on each of their networks, and makes them Pending. Slots
/// come from the orchestrator and host ports from the scheduler. A task that finds a network full is told so, and looked at again
/// when an address of that network comes back.
/// </summary>
internal sealed class AllocatorLoop : IControlLoop
{
    private readonly AddressWaiters _waiters = new();

    public void Note(Change change, DirtySet dirty)
    {
        switch (change)
        {
            case { After: TaskRecord { Status.State: TaskState.New } task }:
                dirty.Tasks.Add(task.Id);
                break;
            case { Row: TaskRecord task } when _waiters.Contains(task.Id):
                dirty.Tasks.Add(task.Id);
                break;
            case { Before: AddressClaim claim, After: null } when _waiters.FirstOn(claim.Key.NetworkId) is not null:
                dirty.Networks.Add(claim.Key.NetworkId);
                break;
        }
    }

    /// <summary>The rebuild that follows marks all new tasks.</summary>
    public void Forget() => _waiters.Clear();

    public Decision Decide(WorkingTransaction transaction, DirtySet dirty, DecisionContext context)
    {
        AddressSources sources = new(transaction);
        bool complete = true;
        while (complete && dirty.Networks.Count > 0)
        {
            NetworkId id = dirty.Networks.Min;
            while (complete && _waiters.FirstOn(id) is { } waiting && sources.Of(id) is { IsUsedUp: false })
                complete = Decide(transaction, waiting, sources, dirty, context);
            if (complete) dirty.Networks.Remove(id);
        }

        while (complete && dirty.Tasks.Count > 0) complete = Decide(transaction, dirty.Tasks.Min, sources, dirty, context);
        sources.Save(context);
        return Decision.Done with { MoreWork = !dirty.IsEmpty };
    }

    /// <summary>False: the budget is used up before.</summary>
    private bool Decide(WorkingTransaction transaction, TaskId id, AddressSources sources, DirtySet dirty, DecisionContext context)
    {
        if (!context.MayStart(1 + sources.Count)) return false;
        if (transaction.GetTask(id) is { Status.State: TaskState.New, DesiredState: <= TaskState.Running } task)
        {
            // Most tasks are on no network.
            AddressSource[] networks = transaction.GetTemplate(task.Template) is { } template && template.Networks.Count + template.Ports.Count > 0
                ? [.. TaskNetworks.Of(template).Select(sources.Of).OfType<AddressSource>()]
                : [];
            if (!context.HasRoom(1 + networks.Length + sources.Count)) return false;
            AddressSource? full = Array.Find(networks, static network => network.IsUsedUp);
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

        // After the decision, so that its own writes do not mark the task again.
        dirty.Tasks.Remove(id);
        return true;
    }
}
