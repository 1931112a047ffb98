using Cluster.Control.Volumes;
using Cluster.Metrics;
using Cluster.Model.Volumes;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>Metrics of local volumes. A replicated one is identified by its name and the node of its primary.</summary>
internal static class VolumeMetrics
{
    /// <summary>Returns the records that have metrics. Two nodes of one name must not give two equal series.</summary>
    public static IEnumerable<VolumeRecord> Replicated(StoreView view) =>
        view
            .Volumes.Where(static volume => volume is { HasCopies: true, Phase: not VolumePhase.Removing })
            .DistinctBy(static volume => (volume.Name, volume.NodeName));

    /// <param name="volumes">Empty unless this manager leads, because only the leader gets the nodes' reports.</param>
    public static void WriteReplicas(MetricsText text, IReadOnlyList<VolumeHealth> volumes)
    {
        text.Gauge(
            "cluster_volume_copies_wanted",
            "Desired number of nodes that store a replicated volume, including its primary.",
            volumes.Select(static health => new Sample(health.Volume.Policy.Copies, LabelsOf(health.Volume)))
        );
        text.Gauge(
            "cluster_volume_copies_current",
            "Number of nodes with current data of a replicated volume, including its primary.",
            volumes.Select(static health => new Sample(health.CurrentCopies, LabelsOf(health.Volume)))
        );
        text.Gauge(
            "cluster_volume_replication_interval_seconds",
            "Configured interval of a volume's replication.",
            volumes.Select(static health => new Sample(
                health.Volume.Policy.Every.TotalSeconds,
                LabelsOf(health.Volume)
            ))
        );
        text.Gauge(
            "cluster_volume_replica_age_seconds",
            "Age of the data in a volume replica; absent until its first transfer is complete.",
            from health in volumes
            from replica in health.Replicas.DistinctBy(static one => one.NodeName)
            where replica.Age is not null
            select new Sample(
                replica.Age!.Value.TotalSeconds,
                [.. LabelsOf(health.Volume), ("replica", replica.NodeName)]
            )
        );
        text.Gauge(
            "cluster_volume_replica_stale",
            "1 for a volume replica that is too old, is failing, or is on a node that is down.",
            from health in volumes
            from replica in health.Replicas.DistinctBy(static one => one.NodeName)
            let isStale = replica.State == ReplicaState.Stale
            select new Sample(isStale ? 1 : 0, [.. LabelsOf(health.Volume), ("replica", replica.NodeName)])
        );
    }

    public static void WriteFailovers(MetricsText text, StoreView committed, FailoverCounts failovers)
    {
        VolumeRecord[] volumes = [.. Replicated(committed)];
        text.Counter(
            "cluster_volume_failovers_total",
            "Failovers of a volume since this manager started.",
            volumes.Select(volume => new Sample(failovers.Of(volume.Id), LabelsOf(volume)))
        );
        text.Gauge(
            "cluster_volume_last_failover_timestamp_seconds",
            "When the primary was lost in a volume's last failover, as Unix time; 0 if there was none.",
            volumes.Select(static volume => new Sample(UnixTime.Of(volume.Loss?.Until), LabelsOf(volume)))
        );
        text.Gauge(
            "cluster_volume_last_failover_lost_seconds",
            "Length of the period whose writes a volume's last failover has left behind.",
            volumes.Select(static volume => new Sample(LostSeconds(volume.Loss), LabelsOf(volume)))
        );
    }

    public static void WriteMissingData(MetricsText text, StoreView committed) =>
        text.Gauge(
            "cluster_volume_data_missing",
            "Number of a service's slots whose data in a volume is missing, older or different.",
            from claim in committed.VolumeClaims
            where committed.FindServiceByName(claim.Key.Service) is not null
            group claim by (claim.Key.Volume, claim.Key.Service) into slots
            let missing = slots.Count(static one => one.MissingOn.Length > 0)
            select new Sample(missing, ("volume", slots.Key.Volume), ("service", slots.Key.Service))
        );

    private static double LostSeconds(VolumeLoss? loss) =>
        loss is null or { IsNothingLost: true } ? 0 : Math.Max(0, (loss.Until - loss.From).TotalSeconds);

    private static (string Name, string Value)[] LabelsOf(VolumeRecord volume) =>
        [("volume", volume.Name), ("node", volume.NodeName)];
}
