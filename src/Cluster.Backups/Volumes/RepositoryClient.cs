using System.Text.RegularExpressions;
using Cluster.Client.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Volumes;

/// <summary>
/// Works on a repository through jobs of the cluster. Where a method takes a node id, null lets the scheduler choose.
/// Failures are <see cref="CliException"/>s.
/// </summary>
internal sealed partial class RepositoryClient(DaemonConnection daemon, CliContext context, BackupRepository repository)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromMinutes(15);

    private readonly JobRunner _jobs = new(daemon, context);
    private readonly RepositoryCreation _creation = new(daemon, context, repository);

    /// <summary>Fails unless the node can write to the repository. Creates the repository where there is none.</summary>
    public async Task CheckAsync(string? nodeId, CancellationToken ct)
    {
        ServiceSpec job = repository.EngineJob(_jobs.TemporaryName("check"), BackupActions.Check, [], [], CheckTimeout);
        try
        {
            await _creation.RunAsync(JobRunner.On(job, nodeId), ct);
        }
        catch (CliException e)
        {
            throw new CliException($"cannot use the repository {repository.Address}: {e.Message}");
        }
    }

    /// <summary>Returns the backups of a volume, or all if it is null. The oldest comes first.</summary>
    public async Task<IReadOnlyList<VolumeBackup>> ListAsync(string? volume, string? nodeId, CancellationToken ct)
    {
        string[] filters = volume is null ? [] : ["--host", volume];
        ServiceSpec job = repository.EngineJob(
            _jobs.TemporaryName("backups"),
            BackupActions.List,
            filters,
            [],
            ListTimeout
        );
        return VolumeBackup.ParseList(await _jobs.RunOnceAsync(JobRunner.On(job, nodeId), progress: null, ct));
    }

    /// <summary>Backs up a snapshot of a volume.</summary>
    public async Task<BackupResult> BackUpAsync(
        string volume,
        string? nodeId,
        BackupSettings settings,
        CancellationToken ct
    )
    {
        ServiceSpec job = repository.Backup(_jobs.TemporaryName("backup"), volume, settings);
        string output = await _creation.RunAsync(JobRunner.On(job, nodeId), ct);
        return new BackupResult(SavedLine().Match(output).Groups[1].Value, output.Trim());
    }

    /// <summary>Restores a backup as a volume that the node does not have. The volume appears only when it is whole.</summary>
    /// <param name="backup">Under its own name the volume keeps its id, and under another one it gets a new id.</param>
    /// <param name="node">Gets the volume.</param>
    /// <param name="volume">The name of the volume.</param>
    /// <param name="progress">Gets the number of bytes written so far, or is null.</param>
    /// <param name="ct">Cancels the restore.</param>
    public async Task RestoreAsync(
        VolumeBackup backup,
        VolumeNode node,
        string volume,
        Action<long>? progress,
        CancellationToken ct
    )
    {
        await using StagedRestore staged = await DownloadAsync(backup, node, volume, progress, ct);
        await staged.CommitAsync(keepAs: null, ct);
    }

    /// <summary>Downloads a backup to a node, where it stays hidden until it is committed.</summary>
    /// <exception cref="NodeTooOldException">The node cannot stage a restore.</exception>
    public async Task<StagedRestore> DownloadAsync(
        VolumeBackup backup,
        VolumeNode node,
        string volume,
        Action<long>? progress,
        CancellationToken ct
    )
    {
        StagedRestore staged = await StagedRestore.BeginAsync(node, volume, backup, context.Time, ct);
        try
        {
            ServiceSpec job = staged.WithDirectories(RestoreJob(backup, node, []));
            await staged.WhileKeptAsync(kept => _jobs.RunOnceAsync(job, progress, kept), ct);
            return staged;
        }
        catch
        {
            await staged.DisposeAsync();
            throw;
        }
    }

    /// <summary>Restores straight into a new volume, which is all that a node of the previous version can do.</summary>
    public async Task RestoreUnstagedAsync(VolumeBackup backup, VolumeNode node, string volume, CancellationToken ct)
    {
        Mount target = new()
        {
            Type = MountType.Volume,
            Source = volume,
            Target = BackupJobLayout.Data,
            NoCopy = true,
        };
        try
        {
            await _jobs.RunOnceAsync(RestoreJob(backup, node, [target]), progress: null, ct);
        }
        catch
        {
            // A part of a backup must not look like all of it.
            await context.Error.WriteLineAsync($"warning: if volume {volume} is left on {node.Name}, it is incomplete");
            await VolumeRemoval.RemoveAsync(node, volume, CancellationToken.None);
            throw;
        }
    }

    private ServiceSpec RestoreJob(VolumeBackup backup, VolumeNode node, Mount[] mounts)
    {
        string name = _jobs.TemporaryName("restore");
        ServiceSpec job = repository.EngineJob(
            name,
            BackupActions.Restore,
            [backup.Id],
            mounts,
            timeout: TimeSpan.Zero
        );
        return JobRunner.On(job, node.Found.NodeId);
    }

    [GeneratedRegex("^snapshot ([0-9a-f]+) saved", RegexOptions.Multiline)]
    private static partial Regex SavedLine();
}

/// <param name="ShortId">The beginning of the new backup's id.</param>
/// <param name="Summary">What restic has printed.</param>
internal sealed record BackupResult(string ShortId, string Summary);
