using Cluster.Model.Parsing;

namespace Cluster.Control.Volumes;

/// <summary>Decides when a volume gives up its primary. <see cref="MoveAndFailoverSteps"/> then fails it over.</summary>
internal static class FailoverRules
{
    /// <summary>A replica may lag this much, beyond two intervals, and still be promoted automatically.</summary>
    private static readonly TimeSpan ToleratedLag = TimeSpan.FromMinutes(10);

    /// <param name="isUnavailable">Whether the primary's node is down, or reports that the data is missing.</param>
    /// <param name="expiresAt">When the last of the primary's leases ends.</param>
    public static bool IsPrimaryLost(VolumeRecord volume, bool isUnavailable, ClusterTime expiresAt, ClusterTime now)
    {
        // Only a fenced primary is known to have stopped its tasks when its lease has expired.
        bool mayFailOver = volume is { IsGuarded: true, LostAt.IsNone: true, Phase: not VolumePhase.Removing };
        bool hasLeaseExpired = now >= expiresAt;
        return mayFailOver && isUnavailable && hasLeaseExpired;
    }

    /// <summary>Whether a replica lacks far more than its interval allows for.</summary>
    /// <param name="writtenUntil">When the primary could still write, by the primary's clock.</param>
    public static bool IsTooOld(VolumeRecord volume, VolumeCopy replica, ClusterTime writtenUntil) =>
        writtenUntil > replica.TakenAt + (2 * volume.Policy.Every) + ToleratedLag;

    /// <summary>Says why a user must allow the failover to this replica, or returns null.</summary>
    /// <param name="target">The name of the node that would become the primary.</param>
    public static string? FindStaleness(VolumeRecord volume, VolumeCopy replica, string target)
    {
        bool isAccepted = !volume.WantedNode.IsNone;
        if (isAccepted || replica.Stamp == volume.FinalSnapshot || !IsTooOld(volume, replica, volume.ActiveAt))
        {
            return null;
        }

        TimeSpan lag = TimeSpan.FromMinutes(Math.Floor((volume.ActiveAt - replica.TakenAt).TotalMinutes));
        return $"waits for {volume.NodeName}, because the newest replica of {volume.Name} lacks the writes of at least "
            + $"{GoDuration.Format(lag)}; to fail over and accept that loss, run "
            + $"'cluster volume move {volume.Name} {target}'";
    }

    /// <summary>Returns what the volume's failover leaves behind.</summary>
    /// <param name="snapshot">The snapshot that the old volume becomes.</param>
    public static VolumeLoss LossOf(VolumeRecord volume, string primaryName, string snapshot)
    {
        VolumeCopy replica = volume.Move!.Snapshot!;
        return new(volume.NodeId, primaryName, replica.TakenAt, volume.LostAt, snapshot)
        {
            IsNothingLost = replica.Stamp == volume.FinalSnapshot,
        };
    }
}
