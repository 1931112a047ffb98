namespace Cluster.Model.Volumes;

/// <summary>
/// The times of one lease of a volume, which all follow from the cluster's failover timeout. The default value has the
/// times of <see cref="VolumeLease"/>. No lease is longer than those, so they are safe to assume for any lease.
/// </summary>
/// <param name="FailoverTimeout">Zero means the default.</param>
public readonly record struct LeaseTerms(TimeSpan FailoverTimeout)
{
    /// <summary>A shorter lease would end during an election, and a node is not marked as down any sooner.</summary>
    public static readonly TimeSpan MinFailoverTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The time that the watchdog needs to notice a deadline and kill, however long the lease is.</summary>
    private static readonly TimeSpan WatchdogDelay = TimeSpan.FromSeconds(1.5);

    /// <summary>The leader gives the volume to another node.</summary>
    public TimeSpan FailOverAfter => FailoverTimeout == TimeSpan.Zero ? VolumeLease.FailOverAfter : FailoverTimeout;

    /// <summary>The watchdog kills the tasks. That is in time even if the leader's clock runs a third too fast.</summary>
    public TimeSpan KillAfter => (FailOverAfter * 3 / 4) - WatchdogDelay;

    /// <summary>The agent stops the tasks with their stop signal.</summary>
    public TimeSpan StopAfter => KillAfter * 5 / 6;

    public bool IsShort => FailOverAfter < VolumeLease.FailOverAfter;
}

/// <summary>States that no lease that a primary may hold lasts longer than <paramref name="Terms"/>.</summary>
/// <param name="Incarnation">
/// The statement holds only in this incarnation of the cluster: a backup does not know of later, longer leases.
/// </param>
public sealed record LeaseLimit(LeaseTerms Terms, ulong Incarnation);
