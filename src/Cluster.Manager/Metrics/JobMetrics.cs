using Cluster.Metrics;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Cluster.Store;

namespace Cluster.Manager.Metrics;

/// <summary>Metrics of scheduled jobs, backups among them. They come from the store, so they outlast a leader.</summary>
internal static class JobMetrics
{
    public static void Write(MetricsText text, StoreView committed, ClusterTime now, TimeSpan lead = default)
    {
        ServiceRecord[] jobs =
        [
            .. committed.Services.Where(static service =>
                service is { Removing: false, Spec.Schedule: not null, Job: not null }
            ),
        ];
        text.Gauge(
            "cluster_job_last_success_timestamp_seconds",
            "When the last successful run of a scheduled job ended, as Unix time; 0 if there is none.",
            jobs.Select(static job => new Sample(UnixTime.Of(job.Job!.LastSuccess()?.EndedAt), LabelsOf(job)))
        );
        text.Gauge(
            "cluster_job_last_failure_timestamp_seconds",
            "When the last failed run of a scheduled job ended, as Unix time; 0 if there is none.",
            jobs.Select(static job => new Sample(UnixTime.Of(job.Job!.LastFailure()?.EndedAt), LabelsOf(job)))
        );
        text.Gauge(
            "cluster_job_next_run_timestamp_seconds",
            "When the next run of a scheduled job is due, as Unix time.",
            jobs.Select(static job => new Sample(UnixTime.Of(job.Job!.NextAt), LabelsOf(job)))
        );
        text.Gauge(
            "cluster_job_failing",
            "1 from a failed run of a scheduled job until a run succeeds.",
            jobs.Select(static job => new Sample(job.Job!.IsFailing() ? 1 : 0, LabelsOf(job)))
        );
        text.Gauge(
            "cluster_job_overdue_seconds",
            "Time since the first run that was due after the last successful one; 0 if none was due.",
            jobs.Select(job => new Sample(job.Job!.Overdue(now, lead).TotalSeconds, LabelsOf(job)))
        );
    }

    private static (string Name, string Value)[] LabelsOf(ServiceRecord job) =>
        [
            ("service", job.Spec.Name),
            ("backup", BackupJob.Of(job.Spec.Labels)?.Kind ?? ""),
            ("volume", BackupJob.Of(job.Spec.Labels)?.Volume ?? ""),
        ];
}
