namespace Cluster.Control.Teams;

/// <summary>Gives a short name to the oldest service that has yielded it, once its holder or the team is gone.</summary>
internal sealed class ShortNameLoop : IControlLoop
{
    /// <summary>The services whose name is private on some network.</summary>
    private readonly SortedSet<ServiceId> _yielding = [];

    public void Reset() => _yielding.Clear();

    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change.Row is ServiceRecord service)
        {
            ServiceRecord? after = change.After as ServiceRecord;
            if (after is { Removing: false, PrivateNameOn.IsEmpty: false })
            {
                _yielding.Add(service.Id);
            }
            else
            {
                _yielding.Remove(service.Id);
            }

            bool keepsNames =
                after is { Removing: false }
                && ShortNames.HasSameNames((change.Before as ServiceRecord)?.Spec, after.Spec);
            queue.Other |= !keepsNames && _yielding.Count > 0;
        }

        queue.Other |= change.Table == Table.Teams && _yielding.Count > 0;
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        IEnumerable<ServiceId> due = queue.Other ? _yielding : [];
        ServiceRecord[] oldestFirst =
        [
            .. due.Select(transaction.GetService)
                .OfType<ServiceRecord>()
                .OrderBy(static service => service.Meta.CreatedVersion),
        ];
        foreach (ServiceRecord service in oldestFirst)
        {
            ValueList<NetworkId> taken = ShortNames.StillTakenOn(transaction, service);
            if (taken == service.PrivateNameOn)
            {
                continue;
            }

            if (!context.MayStart(1))
            {
                return new(true, null, []);
            }

            context.Put(service, service with { PrivateNameOn = taken });
        }

        queue.Other = false;
        return ReconcileResult.Done;
    }
}
