namespace Cluster.Control.Api;

/// <summary>
/// Keeps the <see cref="ServiceCounts"/> of each service until a commit changes them, so that a list of services does
/// not read every task of the cluster. The event loop tells it of commits, and any thread may ask.
/// </summary>
public sealed class ServiceCountCache
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ServiceId, ServiceCounts> _counts = [];
    private readonly Dictionary<ServiceId, ulong> _changedAt = [];

    /// <summary>The version at which all counts last changed, and that up to which every commit is known.</summary>
    private ulong _allChangedAt, _knownUpTo;

    /// <summary>Returns the counts in exactly this state, however old or new it is.</summary>
    public ServiceCounts Of(StoreView view, ServiceRecord service)
    {
        lock (_lock)
        {
            if (IsCurrent(view, service.Id) && _counts.TryGetValue(service.Id, out ServiceCounts known)) return known;
        }

        ServiceCounts counts = ServiceCounts.Of(view, service);
        lock (_lock)
        {
            if (IsCurrent(view, service.Id)) _counts[service.Id] = counts;
        }

        return counts;
    }

    /// <summary>Receives a committed batch. <see cref="Published"/> follows after one or more batches.</summary>
    /// <param name="view">Includes the changes, and perhaps later ones.</param>
    public void Committed(StoreView view, IReadOnlyList<Change> changes)
    {
        lock (_lock)
        {
            foreach (Change change in changes)
            {
                if (change is { IsDeletion: true, Table: Table.Services } || IsUp(change.Before) != IsUp(change.After)) ForgetAll(view);
                else if (change.Row is TaskRecord task && (MayCount(change.Before) || MayCount(change.After))) Forget(task.ServiceId, view);
                else if (change.Row is ServiceRecord service) Forget(service.Id, view);
            }
        }
    }

    public void Published(StoreView view)
    {
        lock (_lock) _knownUpTo = view.Version;
    }

    /// <summary>Handles a replaced state. Also called before the first commit.</summary>
    public void Restored(StoreView view)
    {
        lock (_lock)
        {
            ForgetAll(view);
            _knownUpTo = view.Version;
        }
    }

    private static bool IsUp(object? row) => row is NodeRecord { Status.State: not NodeState.Down };

    private static bool MayCount(object? row) => row is TaskRecord task && ServiceCounts.MayCount(task);

    private bool IsCurrent(StoreView view, ServiceId service) =>
        view.Version <= _knownUpTo && view.Version >= _changedAt.GetValueOrDefault(service, _allChangedAt);

    private void Forget(ServiceId service, StoreView view)
    {
        _counts.Remove(service);
        _changedAt[service] = view.Version;
    }

    private void ForgetAll(StoreView view)
    {
        _counts.Clear();
        _changedAt.Clear();
        _allChangedAt = view.Version;
    }
}
