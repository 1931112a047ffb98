using Cluster.Backups.Catalog;
using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Cli.Backups.Drills;

/// <summary>
/// <c>backup drill-job</c>: what the container of a drill runs. Stored jobs name this command, so later versions must
/// keep it.
/// </summary>
internal sealed class DrillJobCommand : CliCommand
{
    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(2);

    public DrillJobCommand(CliContext context)
        : base(context, DrillJobs.Verb, "Run one restore drill; only the container of a drill runs this")
    {
        Hidden = true;
        CleansUp = true;
        One("SETTINGS", "The settings as JSON");
    }

    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        string jobName = Context.Environment(DrillJobs.JobVariable)
            ?? throw new CliException("only the job of a drill runs this command: use 'cluster backup verify'");
        ServiceRecord job = (await daemon.GetServiceAsync(jobName, ct)).Service.ToModel();
        await WaitForTurnAsync(daemon, job, ct);

        DrillResult result = await DrillAsync(daemon, job, ct);
        await ServiceChange.UpdateAsync(
            daemon,
            job.Id.ToString(),
            spec => spec with { Labels = result.WriteTo(spec.Labels) },
            ct
        );
        string name = BackupLabels.DrillOf(job.Spec)!;
        if (result.Error.Length > 0)
        {
            await Context.Error.WriteLineAsync(
                $"'cluster status' reports this drill until it passes, or until 'cluster backup verify --remove {name}'"
            );
            throw new CliException($"drill {name} failed: {result.Error}");
        }

        await Output.WriteLineAsync(
            $"Drill {name} passed: backup {result.Backup} was restored in {DrillStatus.Describe(result.RestoreDuration)}"
        );
    }

    /// <summary>Drills run in the order of their start, so that their clones do not compete for disk and memory.</summary>
    private async Task WaitForTurnAsync(DaemonConnection daemon, ServiceRecord job, CancellationToken ct)
    {
        string? told = null;
        while ((await new DrillJobs(daemon, Context).ListAsync(ct)).FirstOrDefault(IsAhead) is { } other)
        {
            if (told != other.Spec.Name)
            {
                told = other.Spec.Name;
                await Context.Error.WriteLineAsync($"Waiting for drill {BackupLabels.DrillOf(other.Spec)}");
            }

            await Task.Delay(PollPeriod, Context.Time, ct);
        }

        // Runs that are due at the same time may begin in one transaction.
        bool IsAhead(ServiceRecord other) =>
            other.Job!.Present is { State: JobRunState.Running }
            && (other.Job.Run, other.Id.Value).CompareTo((job.Job!.Run, job.Id.Value)) < 0;
    }

    private async Task<DrillResult> DrillAsync(DaemonConnection daemon, ServiceRecord job, CancellationToken ct)
    {
        DrillSettings settings = DrillSettings.Of(job.Spec);
        using CancellationTokenSource limit = new(settings.Timeout, Context.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        DrillRun run = new(daemon, Context, job, settings);
        try
        {
            SavedState live = await SavedState.ReadAsync(daemon, ending.Token);
            ServiceSpec backups = BackupSchedule.RequireJob(live.Services).Spec;
            using LocalRepository repository = Open(job.Spec, backups, live);
            await run.RunAsync(repository, live, ending.Token);
            return run.Result;
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            string timedOut = $"it timed out after {GoDuration.Format(settings.Timeout)} (--time-limit)";
            return run.Result with { Error = limit.IsCancellationRequested ? timedOut : error };
        }
    }

    private LocalRepository Open(ServiceSpec drill, ServiceSpec backups, SavedState live)
    {
        BackupRepository repository = BackupRepository.Of(backups);
        if (BackupRepository.Of(drill).Address != repository.Address)
        {
            throw new CliException($"backups now go to {repository.Address}: run 'cluster backup verify' again");
        }

        string location = repository.IsMounted ? BackupJobLayout.Repository : repository.Address;
        Dictionary<Credential, byte[]> credentials = repository.Credentials.ToDictionary(static one => one, Read);
        return new LocalRepository(Context, repository.Address, location, credentials);

        byte[] Read(Credential credential) =>
            live.FindSecret(BackupRepository.NameOf(backups, credential.File))?.ToByteArray()
            ?? throw new CliException($"job {backups.Name} has no secret with {credential.Description}");
    }
}
