namespace Cluster.Control.Volumes;

/// <summary>
/// What one leader knows of the leases that the primary of a volume may hold. Every renewal names its terms, so the
/// leader knows when the last one ends without hearing from the primary again. For the next leader, the record's
/// <see cref="VolumeRecord.LeaseLimit"/> always covers them: it rises before a longer lease is granted, and falls only
/// when the longer ones have run out.
/// </summary>
/// <param name="ledSince">No lease of an earlier leader began later than this.</param>
/// <param name="longest">The longest lease that an earlier leader may have granted.</param>
internal sealed class PrimaryLease(ClusterTime ledSince, LeaseTerms longest)
{
    /// <summary>No lease of the volume began later than this.</summary>
    public ClusterTime RenewedAt { get; private set; } = ledSince;

    /// <summary>From this time on, the primary has certainly stopped its tasks.</summary>
    public ClusterTime ExpiresAt { get; private set; } = ledSince + longest.FailOverAfter;

    /// <summary>Whether the primary has really reported at <see cref="RenewedAt"/>.</summary>
    public bool WasRenewed { get; private set; }

    /// <summary>Returns the terms of the longest lease that the primary may hold.</summary>
    public static LeaseTerms LongestOf(StoreView view, VolumeRecord volume) =>
        volume.LeaseLimit is { } limit && limit.Incarnation == view.Incarnation ? limit.Terms : default;

    /// <summary>Returns the terms on which the report renews the lease. An older agent knows only the default.</summary>
    public static LeaseTerms TermsFor(StoreView view, VolumeStatus status) =>
        status.AcceptsLeaseTerms && view.Cluster is { } cluster ? new(cluster.Spec.VolumeFailoverTimeout) : default;

    /// <summary>Returns the record that must be committed before the primary hears of the renewal.</summary>
    public VolumeRecord Renew(WorkingTransaction transaction, VolumeRecord volume, LeaseTerms terms)
    {
        RenewedAt = transaction.Now;
        WasRenewed = true;
        ClusterTime end = transaction.Now + terms.FailOverAfter;
        bool outlastsEarlierLeases = end >= ExpiresAt;
        if (outlastsEarlierLeases)
        {
            ExpiresAt = end;
        }

        bool exceedsLimit = terms.FailOverAfter > LongestOf(transaction, volume).FailOverAfter;
        if (!outlastsEarlierLeases && !exceedsLimit)
        {
            return volume;
        }

        return volume with
        {
            LeaseLimit = terms.IsShort ? new(terms, transaction.Incarnation) : null,
        };
    }
}
