using Cluster.Metrics;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>Metrics of restore drills, scheduled or not.</summary>
internal static class DrillMetrics
{
    public static void Write(MetricsText text, StoreView committed)
    {
        ServiceRecord[] drills = [.. BackupLabels.FindDrills(committed.Services)];
        List<Sample> durations = [];
        List<Sample> backupTimes = [];
        foreach (ServiceRecord drill in drills)
        {
            if (DrillResult.Of(drill, drill.Job!.LastSuccess()) is { } result)
            {
                durations.Add(SampleOf(drill, result.RestoreDuration.TotalSeconds));
                backupTimes.Add(SampleOf(drill, UnixTime.Of(result.TakenAt)));
            }
        }

        text.Gauge(
            "cluster_drill_failing",
            "1 from a failed run of a restore drill until a run passes.",
            drills.Select(static drill => SampleOf(drill, drill.Job!.IsFailing() ? 1 : 0))
        );
        text.Gauge(
            "cluster_drill_last_success_timestamp_seconds",
            "When a restore drill last passed, as Unix time; 0 if it never has.",
            drills.Select(static drill => SampleOf(drill, UnixTime.Of(drill.Job!.LastSuccess()?.EndedAt)))
        );
        text.Gauge("cluster_drill_restore_duration_seconds", "How long the restore of a passed drill took.", durations);
        text.Gauge(
            "cluster_drill_backup_timestamp_seconds",
            "When the backup of a passed drill was taken, as Unix time.",
            backupTimes
        );
    }

    private static Sample SampleOf(ServiceRecord drill, double value) =>
        new(value, [("drill", BackupLabels.DrillOf(drill.Spec)!)]);
}
