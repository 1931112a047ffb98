using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Time;

namespace Cluster.Backups.Drills;

/// <summary>A drill with the result of one run.</summary>
/// <param name="Job">The drill's job.</param>
/// <param name="Run">A run that has ended, or null if there is none.</param>
internal sealed record DrillStatus(ServiceRecord Job, JobRun? Run)
{
    public string Name => BackupLabels.DrillOf(Job.Spec)!;

    /// <summary>None unless a run is in progress.</summary>
    public ClusterTime RunningSince =>
        Job.Job!.Present is { State: JobRunState.Running } active ? active.StartedAt : default;

    public bool HasPassed => Run?.State == JobRunState.Completed;

    /// <summary>passed, failed or none.</summary>
    public string Verdict =>
        Run switch
        {
            null => "none",
            _ when HasPassed => "passed",
            _ => "failed",
        };

    /// <summary>Null if the run has not written them.</summary>
    public DrillResult? Details => DrillResult.Of(Job, Run);

    /// <summary>Empty unless the run has failed.</summary>
    public string Reason => Run is null || HasPassed ? "" : DrillResult.ReasonOf(Job, Run);

    /// <summary>Returns the drill with its last result.</summary>
    public static DrillStatus Of(ServiceRecord job) => new(job, DrillResult.LastRunOf(job));

    /// <summary>No field has the name of one of the backup in <c>backup status</c>, which scripts look for.</summary>
    public void Print(CliContext context, TextWriter output)
    {
        Field("Drill", Name);
        Field("  Runs", DescribeSchedule(Job));
        if (!RunningSince.IsNone)
        {
            Field("  Running", $"since {Describe(RunningSince, context)}");
        }

        if (Run is null)
        {
            Field("  Result", Verdict);
            return;
        }

        DrillResult? result = Details;
        Field("  Result", $"{Describe(Run.EndedAt, context)}: {Verdict}");
        if (result is { Backup.Length: > 0 })
        {
            Field("  Backup", $"{result.Backup}, taken {Describe(result.TakenAt, context)}");
        }

        if (result is { Warning.Length: > 0 })
        {
            Field("  Warning", result.Warning);
        }

        if (!HasPassed)
        {
            Field("  Reason", Reason);
        }
        else if (result is not null)
        {
            Field("  Restored", $"in {Describe(result.RestoreDuration)}");
        }

        Field("  Output", $"cluster service logs {Job.Spec.Name}");

        void Field(string name, string value) => output.WriteLine($"{name + ":", -14}{value}");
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
