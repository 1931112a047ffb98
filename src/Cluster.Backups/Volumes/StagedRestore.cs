using Cluster.Api.V1;
using Cluster.Client.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Volumes;
using Mount = Cluster.Model.Specs.Mount;
using MountType = Cluster.Model.States.MountType;
using ServiceSpec = Cluster.Model.Specs.ServiceSpec;

namespace Cluster.Backups.Volumes;

/// <summary>
/// A hidden directory on a node that is filled with a backup, and then becomes a volume by one rename. The node deletes
/// it when this object is disposed without a commit, when this process ends, and when the node restarts.
/// </summary>
internal sealed class StagedRestore : IAsyncDisposable
{
    private readonly VolumeNode _node;
    private readonly string _volume;
    private readonly VolumeBackup _backup;
    private readonly HeldVolumeCall _call;

    private StagedRestore(VolumeNode node, string volume, VolumeBackup backup, HeldVolumeCall call, VolumeStage stage)
    {
        _node = node;
        _volume = volume;
        _backup = backup;
        _call = call;
        Stage = stage;
    }

    public VolumeStage Stage { get; }

    /// <exception cref="NodeTooOldException">The node cannot stage a restore.</exception>
    public static async Task<StagedRestore> BeginAsync(
        VolumeNode node,
        string volume,
        VolumeBackup backup,
        TimeProvider time,
        CancellationToken ct
    )
    {
        VolumeRequest request = new()
        {
            Action = VolumeAction.Stage,
            Volume = volume,
            SizeBytes = backup.About.UsedBytes ?? 0,
        };
        HeldVolumeCall call = new(node, request, time);
        try
        {
            return new StagedRestore(
                node,
                volume,
                backup,
                call,
                VolumeStage.Parser.ParseFrom(await call.ReadAsync(ct))
            );
        }
        catch
        {
            await call.DisposeAsync();
            throw;
        }
    }

    /// <summary>Gives a job the directory that it is to fill, and that of the lease.</summary>
    public ServiceSpec WithDirectories(ServiceSpec job)
    {
        Model.Specs.ContainerSpec container = job.Container;
        if (Stage.Label.Length > 0)
        {
            return job with
            {
                Container = container with { Labels = container.Labels.With(BackupLabels.Stage, Stage.Label) },
            };
        }

        // A node below feature level 4 would ignore the label.
        Mount data = new()
        {
            Type = MountType.Bind,
            Source = Stage.Path,
            Target = BackupJobLayout.Data,
        };
        Mount lease = data with { Source = Stage.LeasePath, Target = BackupJobLayout.LeaseDirectory, ReadOnly = true };
        return job with { Container = container with { Mounts = [data, lease, .. container.Mounts] } };
    }

    /// <summary>Runs work that fills the directory, and stops it if the node gives the directory up.</summary>
    public Task WhileKeptAsync(Func<CancellationToken, Task> work, CancellationToken ct) =>
        _call.WhileOpenAsync(work, ct);

    /// <summary>Gives the volume the downloaded files. No container may use it.</summary>
    /// <param name="keepAs">The snapshot that keeps the files of an existing volume. Null if there must be none.</param>
    /// <param name="ct">After a cancellation, the volume has either all old or all new files.</param>
    public Task CommitAsync(string? keepAs, CancellationToken ct) => CommitAsync(keepAs, _backup.About.Labels, ct);

    /// <summary>The same, with other labels than those of the backup.</summary>
    public async Task CommitAsync(string? keepAs, Model.Specs.Labels labels, CancellationToken ct)
    {
        BackupTags about = _backup.About;
        VolumeRequest request = new()
        {
            Action = VolumeAction.Commit,
            Volume = _volume,
            Stage = Stage.Id,
            KeepAs = keepAs ?? "",
            Identity = _volume == _backup.Volume ? about.Identity.ToString() : "",
            Labels = { labels.Items },
        };
        await _node.AskAsync(request, ct);
    }

    /// <summary>Gives a path on the node the downloaded files.</summary>
    /// <returns>The path at which the node keeps what was there before, or an empty text.</returns>
    public async Task<string> DeliverAsync(string path, bool isFile, string keepAs, CancellationToken ct)
    {
        VolumeRequest request = new()
        {
            Action = VolumeAction.Deliver,
            Stage = Stage.Id,
            Path = path,
            IsFile = isFile,
            KeepAs = keepAs,
        };
        return System.Text.Encoding.UTF8.GetString(await _node.AskAsync(request, ct));
    }

    public ValueTask DisposeAsync() => _call.DisposeAsync();
}
