namespace Cluster.Control.Api;

/// <summary>
/// Keeps the <see cref="ServiceCounts"/> of each service that was asked for, so that a list of services does not read
/// every task of the cluster. Those of a replicated service follow the changes of its tasks; others are counted again.
/// The event loop tells it of commits, and any thread may ask.
/// </summary>
public sealed class ServiceCountCache
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ServiceId, Entry> _entries = [];
    private readonly HashSet<NodeId> _nodesUp = [];

    /// <summary>The version at which all counts last changed, and that up to which every commit is known.</summary>
    private ulong _allChangedAt, _knownUpTo;

    /// <summary>Returns the counts in this state, or in a later one in which the service itself is unchanged.</summary>
    public ServiceCounts Of(StoreView view, ServiceRecord service)
    {
        lock (_lock)
        {
            if (_entries.GetValueOrDefault(service.Id) is { Counts: { } known } entry && IsKnownSince(entry.CountedAt, view))
                return known with { Running = entry.Slots?.Count ?? known.Running };
        }

        RunningSlots slots = new();
        ServiceCounts counts = ServiceCounts.Of(view, service, slots);
        lock (_lock)
        {
            if (!IsKnownSince(_allChangedAt, view) || EntryOf(service.Id) is var entry && view.Version < entry.ChangedAt) return counts;
            (entry.Counts, entry.CountedAt, entry.Slots) = (counts, view.Version, service.Spec.Mode == ServiceMode.Replicated ? slots : null);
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
                switch (change.Row)
                {
                    case TaskRecord task when MayCount(change.Before) || MayCount(change.After):
                        Follow(EntryOf(task.ServiceId), change, view);
                        break;
                    case ServiceRecord service when !change.IsDeletion:
                        _entries[service.Id] = new() { ChangedAt = view.Version };
                        break;
                    case ServiceRecord:
                    case NodeRecord node when IsUp(change.After) ? _nodesUp.Add(node.Id) : _nodesUp.Remove(node.Id):
                        ForgetAll(view);
                        break;
                }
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
            _nodesUp.Clear();
            _nodesUp.UnionWith(view.Nodes.Where(IsUp).Select(static node => node.Id));
            _knownUpTo = view.Version;
        }
    }

    private static bool IsUp(object? row) => row is NodeRecord { Status.State: not NodeState.Down };

    private static bool MayCount(object? row) => row is TaskRecord task && ServiceCounts.MayCount(task);

    private bool IsKnownSince(ulong version, StoreView view) => view.Version >= version && view.Version <= _knownUpTo;

    private Entry EntryOf(ServiceId service) => _entries.TryGetValue(service, out Entry? entry) ? entry : _entries[service] = new();

    private void Follow(Entry entry, Change change, StoreView view)
    {
        entry.ChangedAt = view.Version;
        if (entry.Slots is not { } slots || IsComplete(change.Before) || IsComplete(change.After))
        {
            (entry.Counts, entry.Slots) = (null, null);
            return;
        }

        if (change.Before is TaskRecord before && Runs(before)) slots.Remove(before.Slot);
        if (change.After is TaskRecord after && Runs(after)) slots.Add(after.Slot);

        bool Runs(TaskRecord task) => task.CanServe && _nodesUp.Contains(task.NodeId);
        static bool IsComplete(object? row) => row is TaskRecord { Status.State: TaskState.Complete };
    }

    private void ForgetAll(StoreView view)
    {
        _entries.Clear();
        _allChangedAt = view.Version;
    }

    private sealed class Entry
    {
        /// <summary>The version of the last change that concerned the counts. A count of an earlier state is not kept.</summary>
        public ulong ChangedAt { get; set; }

        public ulong CountedAt { get; set; }

        public ServiceCounts? Counts { get; set; }

        /// <summary>Only for a replicated service. It replaces the number of running tasks in <see cref="Counts"/>.</summary>
        public RunningSlots? Slots { get; set; }
    }
}
