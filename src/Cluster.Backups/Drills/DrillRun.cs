using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Client.Clones;
using Cluster.Model.Backups;
using Cluster.Model.Objects;

namespace Cluster.Backups.Drills;

/// <summary>One run of a drill: reads a backup, and checks its clones one at a time. A failure does not stop the others.</summary>
internal sealed class DrillRun(DaemonConnection daemon, CliContext context, ServiceRecord job, DrillSettings settings)
{
    private const int MaxAttempts = 3;

    private readonly DrillClones _clones = new(daemon, context, job);

    /// <summary>What is known so far.</summary>
    public DrillResult Result { get; private set; } = new(job.Job!.Run);

    /// <exception cref="CliException">The drill has failed.</exception>
    public async Task RunAsync(LocalRepository repository, SavedState live, CancellationToken ct)
    {
        // A drill takes no lock, so that it never holds up a backup. A prune may thus delete what it is reading.
        for (int attempt = 1; ; attempt++)
        {
            await _clones.RemoveAllAsync(ct);
            BackupCatalog catalog = await repository.OpenAsync(ct);
            string[] before =
            [
                .. catalog.Snapshots.Select(static one => one.Id),
                .. await repository.ListIdsAsync("index", ct),
            ];
            try
            {
                await VerifyAsync(await ReadAsync(repository, catalog, live, ct), live, ct);
                return;
            }
            catch (CliException) when (attempt < MaxAttempts)
            {
                if (!await WasPrunedAsync(repository, before, ct))
                {
                    throw;
                }

                await context.Output.WriteLineAsync("The repository was pruned meanwhile, so the drill starts again");
            }
        }
    }

    /// <summary>restic deletes snapshots or index files before it deletes any data.</summary>
    private static async Task<bool> WasPrunedAsync(LocalRepository repository, string[] before, CancellationToken ct)
    {
        string[][] now = await Task.WhenAll(
            repository.ListIdsAsync("snapshots", ct),
            repository.ListIdsAsync("index", ct)
        );
        return before.Except(now.SelectMany(static ids => ids)).Any();
    }

    private async Task<RestoreSource> ReadAsync(
        LocalRepository repository,
        BackupCatalog catalog,
        SavedState live,
        CancellationToken ct
    )
    {
        long started = context.Time.GetTimestamp();
        ClusterBackup backup = DrillSource.Choose(catalog, live.ClusterId, live.Incarnation, settings.Backup);
        JobStatus backupJob = BackupSchedule.RequireJob(live.Services).Job!;
        string warning = string.Join(
            "; ",
            DrillSource.FindWarnings(catalog, backup, backupJob, context.Time.GetUtcNow())
        );
        Result = Result with { Backup = backup.Id, TakenAt = backup.State.Time, Warning = warning };
        await context.Output.WriteLineAsync(
            $"Backup {backup.Id}, taken {DrillStatus.Describe(backup.State.Time, context)}"
        );
        if (warning.Length > 0)
        {
            await context.Error.WriteLineAsync($"warning: {warning}");
        }

        RestoreSource source = await DrillSource.ReadAsync(repository, catalog, backup, ct);
        Result = Result with { RestoreDuration = context.Time.GetElapsedTime(started) };
        await context.Output.WriteLineAsync($"  the cluster state and {source.Record.Images.Count} images are intact");
        return source;
    }

    private async Task VerifyAsync(RestoreSource source, SavedState live, CancellationToken ct)
    {
        DrillSelection selection = DrillSelection.Of(source.State, settings, $"backup {source.Backup.Id}");
        foreach (string name in DrillSelection.FindNewer(live, source.State, settings))
        {
            await context.Output.WriteLineAsync($"  not verified: service {name}: it is newer than the backup");
        }

        HashSet<string> covered =
        [
            .. selection.Groups.SelectMany(static group => group.Services).Select(static one => one.Spec.Name),
        ];
        if (source.Record.Volumes.Count(volume => !covered.Overlaps(volume.Services)) is > 0 and var others)
        {
            await context.Output.WriteLineAsync(
                $"  not verified: {others} of {source.Record.Volumes.Count} volumes, which no service of this drill uses"
            );
        }

        DrillVolumes volumes = new(
            daemon,
            context,
            source,
            BackupRepository.Of(BackupSchedule.RequireJob(live.Services).Spec)
        );
        List<string> errors = [];
        int checkedCount = 0;
        foreach (DrillGroup group in selection.Groups)
        {
            await context.Output.WriteLineAsync($"Restoring {group.Name}");
            try
            {
                IEnumerable<NodeRecord> nodes = (await daemon.ListNodesAsync(ct)).Select(static node => node.ToModel());
                DrillPlan plan = new(source.State, source.Record.Volumes, selection, group, nodes);
                checkedCount += await CheckAsync(plan, volumes, ct);
            }
            catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
            {
                await context.Output.WriteLineAsync($"  failed: {error}");
                errors.Add($"{group.Name}: {error}");
                NoteFailure(group, error);
            }
        }

        if (errors.Count > 0)
        {
            throw new CliException(string.Join("; ", errors));
        }

        if (checkedCount == 0)
        {
            throw new CliException("nothing was verified: there is no volume to restore, and no service to start");
        }
    }

    private void NoteFailure(DrillGroup group, string error)
    {
        IEnumerable<string?> stacks = group.Services.Select(static one => one.Spec.Labels.Get(StackRecord.Label));
        foreach (string stack in stacks.OfType<string>())
        {
            Result = Result with { StackErrors = Result.StackErrors.With(stack, error) };
        }
    }

    /// <returns>The number of volumes and services that were checked.</returns>
    private async Task<int> CheckAsync(DrillPlan plan, DrillVolumes volumes, CancellationToken ct)
    {
        foreach (string gap in plan.Gaps)
        {
            await context.Output.WriteLineAsync($"  not verified: {gap}");
        }

        if (plan.Volumes.Count == 0 && plan.Stack.Services.IsEmpty)
        {
            return 0;
        }

        PendingClone clone = await _clones.CreateAsync(plan.Stack, ct);
        CloneCheck check = new(daemon, context, settings, plan, clone);
        try
        {
            await _clones.KeepDuringAsync(clone.Stack, check.RunAsync(volumes, ct), ct);
        }
        catch when (settings.KeepFailed > TimeSpan.Zero)
        {
            await daemon.SetCloneTtlAsync(clone.Stack, settings.KeepFailed, CancellationToken.None);
            await context.Output.WriteLineAsync(
                $"  the clone stays for {GoDuration.Format(settings.KeepFailed)}: cluster stack ps {clone.Stack.Name}"
            );
            throw;
        }
        catch
        {
            await _clones.RemoveAsync(clone.Stack, ct);
            throw;
        }

        Result = Result with { RestoreDuration = Result.RestoreDuration + check.RestoreDuration };
        await context.Output.WriteLineAsync($"  restored in {DrillStatus.Describe(check.RestoreDuration)}");
        await _clones.RemoveAsync(clone.Stack, ct);
        return check.CheckedCount;
    }
}
