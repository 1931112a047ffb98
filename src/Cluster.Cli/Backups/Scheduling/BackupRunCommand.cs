using Cluster.Backups.Scheduling;
using Cluster.Model.Objects;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary><c>backup run</c>: starts a run of the scheduled job, and shows its output until it has ended.</summary>
internal sealed class BackupRunCommand(CliContext context)
    : CliCommand(context, "run", "Make a backup now, with the settings of the schedule, and wait for it")
{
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

    private async Task BackUpAsync(DaemonConnection daemon, ServiceRecord job, CancellationToken ct)
    {
        RunFollower follower = new(daemon, Context, "backup");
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
