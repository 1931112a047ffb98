namespace Cluster.Control.Volumes;

/// <summary>Decides when a volume gives up its primary. <see cref="MoveAndFailoverSteps"/> then fails it over.</summary>
internal static class FailoverRules
{
    /// <param name="isUnavailable">Whether the primary's node is down, or reports that the data is missing.</param>
    /// <param name="renewedAt">When the leader last renewed the primary's lease.</param>
    public static bool IsPrimaryLost(VolumeRecord volume, bool isUnavailable, ClusterTime renewedAt, ClusterTime now)
    {
        // Only a fenced primary is known to have stopped its tasks when its lease has expired.
        bool mayFailOver = volume is { IsGuarded: true, LostAt.IsNone: true, Phase: not VolumePhase.Removing };
        bool hasLeaseExpired = now >= renewedAt + VolumeLease.FailOverAfter;
        return mayFailOver && isUnavailable && hasLeaseExpired;
    }
}
