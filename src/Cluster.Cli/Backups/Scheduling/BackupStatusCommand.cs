using Cluster.Api.V1;
using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Client.Explanations;
using Cluster.Model.Objects;
using Cluster.Model.Time;
using JobRunState = Cluster.Model.States.JobRunState;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary><c>backup status</c>: shows the schedule, and how its last run has ended.</summary>
internal sealed class BackupStatusCommand : CliCommand
{
    public BackupStatusCommand(CliContext context)
        : base(context, "status", "Show the backup schedule, and the results of its last run and of the drills") =>
        FormatsReport("{{.LastSuccessAt}}");

    public static async Task PrintSettingsAsync(TextWriter output, ServiceRecord job)
    {
        BackupSchedule schedule = BackupSchedule.Of(job.Spec);
        string zone = job.Spec.Schedule is { TimeZone.Length: > 0 } zoned ? zoned.TimeZone : "UTC";
        ClusterTime next = job.Job?.NextAt ?? default;
        await PrintAsync(output, "Repository", schedule.Repository.Address);
        await PrintAsync(output, "Schedule", job.Spec.Schedule is { } times ? $"{times.Cron} ({zone})" : "none");
        await PrintAsync(output, "Keep", schedule.Keep.ToString());
        await PrintAsync(
            output,
            "Timeout",
            schedule.Timeout > TimeSpan.Zero ? GoDuration.Format(schedule.Timeout) : "none"
        );
        await PrintAsync(output, "Next run", next.IsNone ? "never" : HumanText.Minute(next));
    }

    /// <summary>Returns why no backup can run because of a restore, or null.</summary>
    public static async Task<string?> FindRestoreAsync(DaemonConnection daemon, CancellationToken ct)
    {
        GetClusterResponse response = await daemon.CallAsync(() =>
            daemon.Control.GetClusterAsync(new(), daemon.Soon(ct))
        );
        return response.Cluster.Spec.Restore is { } restore
            ? $"backups wait until the restore of backup {restore.Backup} is complete: "
                + "run 'cluster backup restore --from REPOSITORY' again"
            : null;
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        BackupStatus status = await ReadAsync(daemon, ct);
        status = status with
        {
            Drills = [.. (await new DrillJobs(daemon, Context).ListAsync(ct)).Select(DrillStatus.Of)],
        };
        await (Report.IsRequested ? Report.WriteAsync(BackupJson.Of(status)) : PrintAsync(status));
    }

    private static async Task<BackupStatus> ReadAsync(DaemonConnection daemon, CancellationToken ct)
    {
        TeamAccess? team = await TeamAccess.ReadAsync(daemon, volume: "", ct);
        ServiceRecord job = team is null
            ? await BackupSchedule.RequireJobAsync(daemon, ct)
            : team.ClusterJob
                ?? throw new CliException(
                    "the cluster has no scheduled backup: ask an administrator, or use 'cluster volume backup create --to REPOSITORY'"
                );
        BackupStatus status = new(
            job,
            await DataReport.ReadLeftOutAsync(daemon, BackupSchedule.Of(job.Spec).Scope, ct)
        );
        if (await FindRestoreAsync(daemon, ct) is { } restore)
        {
            return status with { Problem = restore };
        }

        List<TaskRecord> tasks = await daemon.ListTasksAsync(job.Id.ToString(), "", ct);
        if (
            status.LastRun?.State == JobRunState.Completed
            || tasks.MaxBy(static one => one.Meta.CreatedVersion) is not { } task
        )
        {
            return status;
        }

        IReadOnlyList<string> lines = task.Status.ExitCode is null ? [] : await LastLines.OfAsync(daemon, task, ct);
        string problem = lines.Count > 0 ? lines[^1] : task.Status.Error;
        return status with { Problem = problem, IsProblemLogged = problem.Length > 0 };
    }

    private async Task PrintAsync(BackupStatus status)
    {
        await PrintSettingsAsync(Output, status.Job);
        await PrintAsync(
            Output,
            "Last run",
            status.LastRun is { } last ? $"{Describe(last.StartedAt)}: {Describe(last.State)}" : "none"
        );
        await PrintAsync(
            Output,
            "Last success",
            status.LastSuccess is { } success ? Describe(success.EndedAt) : "none"
        );
        foreach (string line in status.LeftOut.Lines)
        {
            await Output.WriteLineAsync(line);
        }

        if (status.Problem.Length > 0)
        {
            await PrintAsync(Output, "Problem", status.Problem);
        }

        if (status.IsProblemLogged)
        {
            await Output.WriteLineAsync($"'cluster service logs {status.Job.Spec.Name}' shows the whole output.");
        }

        foreach (DrillStatus drill in status.Drills)
        {
            await Output.WriteLineAsync();
            drill.Print(Context, Output);
        }
    }

    private static Task PrintAsync(TextWriter output, string name, string value) =>
        output.WriteLineAsync($"{name + ":", -14}{value}");

    private static string Describe(JobRunState state) => state.ToString().ToLowerInvariant();

    private string Describe(ClusterTime time) =>
        $"{HumanText.Minute(time)} ({HumanText.Ago(time, Context.Time).ToLowerInvariant()})";
}
