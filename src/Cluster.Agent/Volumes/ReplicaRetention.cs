using Cluster.Model.Volumes;

namespace Cluster.Agent.Volumes;

/// <summary>
/// Decides which replication snapshots of a volume a node prunes. It keeps the newest one, the newest complete one, and
/// those from which other nodes continue. Snapshots that users have taken are never candidates. Pure.
/// </summary>
internal static class ReplicaRetention
{
    /// <summary>Returns the oldest snapshot that can be deleted, or null.</summary>
    /// <param name="snapshots">The replication snapshots on this node, oldest first.</param>
    /// <param name="newestComplete">The snapshot that a failover would restore. Null if there is none.</param>
    /// <param name="needed">What the leader says that other nodes need. Null until it knows.</param>
    public static VolumeCopy? FindPrunable(
        IReadOnlyList<VolumeCopy> snapshots,
        VolumeCopy? newestComplete,
        ValueList<CopyStamp>? needed
    )
    {
        if (needed is not { } neededStamps)
        {
            return null;
        }

        return snapshots
            .Where(snapshot => snapshot.Stamp != snapshots[^1].Stamp)
            .Where(snapshot => snapshot != newestComplete)
            .FirstOrDefault(snapshot => !neededStamps.Contains(snapshot.Stamp));
    }
}
