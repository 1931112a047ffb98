using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;

namespace Cluster.Backups.Drills;

/// <summary>Prints a drill for <c>backup status</c>. No field has the name of one of the backup, which scripts look for.</summary>
internal static class DrillStatus
{
    public static void Print(CliContext context, ServiceRecord job)
    {
        Field("Drill", BackupLabels.DrillOf(job.Spec)!);
        Field("  Runs", DescribeSchedule(job));
        if (job.Job!.Present is { State: JobRunState.Running } active)
        {
            Field("  Running", $"since {Describe(active.StartedAt, context)}");
        }

        if (DrillResult.LastRunOf(job) is not { } run)
        {
            Field("  Result", "none");
            return;
        }

        bool hasPassed = run.State == JobRunState.Completed;
        DrillResult? result = DrillResult.Of(job, run);
        Field("  Result", $"{Describe(run.EndedAt, context)}: {(hasPassed ? "passed" : "failed")}");
        if (result is { Backup.Length: > 0 })
        {
            Field("  Backup", $"{result.Backup}, taken {Describe(result.TakenAt, context)}");
        }

        if (result is { Warning.Length: > 0 })
        {
            Field("  Warning", result.Warning);
        }

        if (!hasPassed)
        {
            Field("  Reason", DrillResult.ReasonOf(job, run));
        }
        else if (result is not null)
        {
            Field("  Restored", $"in {Describe(result.RestoreDuration)}");
        }

        Field("  Output", $"cluster service logs {job.Spec.Name}");

        void Field(string name, string value) => context.Output.WriteLine($"{name + ":", -14}{value}");
    }

    public static string Describe(ClusterTime time, CliContext context) =>
        $"{HumanText.Minute(time)} ({HumanText.Ago(time, context.Time).ToLowerInvariant()})";

    public static string Describe(TimeSpan duration) =>
        GoDuration.Format(TimeSpan.FromSeconds(Math.Ceiling(duration.TotalSeconds)));

    private static string DescribeSchedule(ServiceRecord job)
    {
        if (job.Spec.Schedule is not { } schedule)
        {
            return "by hand";
        }

        string zone = schedule.TimeZone.Length > 0 ? schedule.TimeZone : "UTC";
        string next = job.Job!.NextAt.IsNone ? "never" : HumanText.Minute(job.Job.NextAt);
        return $"{schedule.Cron} ({zone}), next: {next}";
    }
}
