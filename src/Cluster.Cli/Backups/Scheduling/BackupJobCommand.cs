using Cluster.Backups.Catalog;
using Cluster.Backups.Scheduling;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary>
/// <c>backup job</c>: what the container of the scheduled job runs. It takes its settings from that job's spec. Stored
/// jobs name this command, so later versions must keep it.
/// </summary>
internal sealed class BackupJobCommand : CliCommand
{
    public BackupJobCommand(CliContext context)
        : base(
            context,
            BackupSchedule.Verb,
            "Make one scheduled backup; only the container of the backup job runs this"
        )
    {
        Hidden = true;
        CleansUp = true;
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string location = Context.Environment(BackupJobLayout.LocationVariable)
            ?? throw new CliException("only the backup job runs this command: use 'cluster backup run'");
        SavedState state = await SavedState.ReadAsync(daemon, ct);
        BackupSchedule schedule = BackupSchedule.Of(BackupSchedule.RequireJob(state.Services).Spec);
        Dictionary<Credential, byte[]> credentials = Credential.ReadSecrets(location, BackupJobLayout.Secrets);
        using LocalRepository repository = new(Context, schedule.Repository.Address, location, credentials);

        TimeSpan timeout = schedule.Timeout > TimeSpan.Zero ? schedule.Timeout : Timeout.InfiniteTimeSpan;
        using CancellationTokenSource limit = new(timeout, Context.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        try
        {
            await new BackupRun(daemon, Context, state, schedule, repository).RunAsync(ending.Token);
        }
        catch (Exception e) when (limit.IsCancellationRequested && ErrorText.Describe(e) is not null)
        {
            throw new CliException(
                $"the backup timed out after {GoDuration.Format(timeout)}{repository.RetryNote}: "
                    + "see 'cluster backup schedule --time-limit'"
            );
        }
    }
}
