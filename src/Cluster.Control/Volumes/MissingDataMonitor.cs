namespace Cluster.Control.Volumes;

/// <summary>
/// Marks the claims whose data is missing, for events, metrics and problems. No decision depends on the mark. A finding
/// counts only when two scans agree, because a node reports a volume a moment after it has got it. One owner calls it on the
/// leader's event loop.
/// </summary>
internal sealed class MissingDataMonitor
{
    /// <summary>The number of claims that one change marks. The next scan finds the rest.</summary>
    private const int ClaimsAtOnce = 100;

    private static readonly TimeSpan ScanPeriod = TimeSpan.FromSeconds(10);

    private HashSet<VolumeClaimKey> _suspects = [];
    private ClusterTime _nextScanAt;

    /// <summary>Returns the claims to pass to <see cref="Mark"/>. Empty if no scan is due.</summary>
    public VolumeClaimKey[] Scan(StoreView committed, ClusterTime now)
    {
        if (now < _nextScanAt || !ClaimedVolume.AreIdentified(committed))
        {
            return [];
        }

        _nextScanAt = now + ScanPeriod;
        VolumeClaimKey[] outdated =
        [
            .. committed
                .VolumeClaims.Where(claim => MarkOf(committed, claim) != claim.MissingOn)
                .Select(static claim => claim.Key),
        ];
        VolumeClaimKey[] confirmed = [.. outdated.Where(_suspects.Contains).Take(ClaimsAtOnce)];
        _suspects = [.. outdated.Except(confirmed)];
        return confirmed;
    }

    /// <summary>Judges the claims again, because the state may have changed since the scan.</summary>
    public static void Mark(WorkingTransaction transaction, IEnumerable<VolumeClaimKey> keys)
    {
        foreach (VolumeClaim claim in keys.Select(transaction.GetVolumeClaim).OfType<VolumeClaim>())
        {
            string mark = MarkOf(transaction, claim);
            if (mark != claim.MissingOn)
            {
                transaction.Put(claim with { MissingOn = mark });
            }
        }
    }

    /// <summary>Whether the mark still holds. It is removed up to two scans after the data is back.</summary>
    public static bool IsMissing(StoreView view, VolumeClaim claim) =>
        claim.MissingOn.Length > 0 && MarkOf(view, claim).Length > 0;

    private static string MarkOf(StoreView view, VolumeClaim claim)
    {
        // Nobody waits for the data of a removed service, and a backup job only borrows that of another service.
        ServiceRecord? service = view.FindServiceByName(claim.Key.Service);
        if (service is null || BackupJob.Of(service.Spec.Labels) is not null)
        {
            return claim.MissingOn;
        }

        if (!VolumeProblems.IsNeeded(view, claim))
        {
            return "";
        }

        // A restore holds all tasks until it has brought their data.
        if (view.Cluster?.Spec.Restore is { HasData: false })
        {
            return claim.MissingOn;
        }

        if (claim.NodeId.IsNone || ClaimedVolume.Find(view, claim.NodeId, claim.Key.Volume) is not { } volume)
        {
            return "";
        }

        return ReportedVolumes.StateOf(view, volume) switch
        {
            DataState.Present => "",
            DataState.Unknown => claim.MissingOn,
            _ => volume.NodeName(view),
        };
    }
}
