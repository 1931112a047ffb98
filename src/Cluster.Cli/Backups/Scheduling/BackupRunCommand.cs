using Cluster.Backups.Scheduling;
using Cluster.Model.Objects;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary><c>backup run</c>: starts a run of the scheduled job, and shows its output until it has ended.</summary>
internal sealed class BackupRunCommand : CliCommand
{
    private BackupCompletion? _completion;
    private JobRun? _run;

    public BackupRunCommand(CliContext context)
        : base(context, "run", "Make a backup now, with the settings of the schedule, and wait for it") =>
        FormatsResult("{{.ID}}", DescribeResult);

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ServiceRecord job = await BackupSchedule.RequireJobAsync(daemon, ct);
        if (await BackupStatusCommand.FindRestoreAsync(daemon, ct) is { } restore)
        {
            throw new CliException(restore);
        }

        await WaitTimeout.WaitAsync(
            Context,
            timeout: null,
            "the backup: 'cluster backup status' shows its result",
            token => BackUpAsync(daemon, job, token),
            ct
        );
    }

    private JsonObject DescribeResult()
    {
        JsonObject json = BackupJson.Of(_run);
        json["ID"] = _completion?.Id ?? "";
        json["HasOmissions"] = _completion?.HasOmissions;
        return json;
    }

    private async Task BackUpAsync(DaemonConnection daemon, ServiceRecord job, CancellationToken ct)
    {
        RunFollower follower = new(daemon, Context, "backup")
        {
            OnOutput = line => _completion = BackupCompletion.FromLine(line) ?? _completion,
            OnEnd = (_, run) => _run = run,
        };
        await follower.WaitUntilIdleAsync(job, ct);
        string id = job.Id.ToString();
        job = (
            await ServiceChange.UpdateAsync(
                daemon,
                id,
                static spec => spec with { ForceUpdate = spec.ForceUpdate + 1 },
                ct
            )
        ).ToModel();
        await follower.FollowAsync(job, ct);
    }
}
