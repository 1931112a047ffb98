namespace Cluster.Control.Volumes;

/// <summary>
/// Stores when a replica becomes stale and when it recovers. That gives watchers an event, and a new leader the last
/// verdict. Replication that works writes nothing.
/// </summary>
internal static class ReplicaEvents
{
    /// <summary>Returns the record with at most one new event. The next report finds the next one.</summary>
    public static VolumeRecord Follow(WorkingTransaction view, VolumeRecord volume, ReplicaMonitor monitor)
    {
        if (view.Cluster is not { FeatureLevel: >= FeatureLevels.Third } || !volume.HasCopies || volume.IsClosed)
        {
            return volume;
        }

        // Without a primary all replicas age, and the failover has its own events.
        VolumeHealth health = monitor.Judge(view, volume, view.Now);
        if (!health.HasPrimary)
        {
            return volume;
        }

        string count = $"{health.CurrentCopies} of {volume.Policy.Copies} copies are current";
        foreach (ReplicaHealth replica in health.Replicas)
        {
            VolumeHolder holder = volume.FindHolder(replica.NodeId)!;
            if (replica.State == ReplicaState.Stale && !holder.IsStale)
            {
                string message = $"has a stale replica on {replica.NodeName}: {replica.Reason}; {count}";
                return Tell(volume.With(holder with { IsStale = true }), VolumeEvent.Stale, message, view.Now);
            }

            if (replica.State == ReplicaState.Current && holder.IsStale)
            {
                string message = $"has a current replica on {replica.NodeName} again; {count}";
                return Tell(volume.With(holder with { IsStale = false }), VolumeEvent.Recovered, message, view.Now);
            }
        }

        bool isReplaced =
            volume.ReplicaEvent is { Action: VolumeEvent.Stale }
            && health.CurrentCopies >= volume.Policy.Copies
            && health.Replicas.All(static replica => replica.State == ReplicaState.Current);
        return isReplaced
            ? Tell(volume, VolumeEvent.Recovered, $"has no stale replica any more; {count}", view.Now)
            : volume;
    }

    private static VolumeRecord Tell(VolumeRecord volume, string action, string message, ClusterTime now) =>
        volume with
        {
            ReplicaEvent = new(action, message, now),
        };
}
