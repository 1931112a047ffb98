using System.Collections.Concurrent;
using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;

namespace Cluster.Backups.Scheduling;

/// <summary>
/// Makes one cluster backup: the state, the images and volumes that this state needs, and last the record. A part that
/// fails does not stop the others, but it fails the run, and then nothing expires.
/// </summary>
internal sealed class BackupRun(
    DaemonConnection daemon,
    CliContext context,
    SavedState state,
    BackupSchedule schedule,
    LocalRepository repository
)
{
    private const int MaxNodesAtOnce = 4;

    private readonly string _id = daemon.NewName()[^8..];
    private readonly ConcurrentQueue<string> _errors = [];

    private string[] Tags => [ClusterBackup.IdTag + _id, ClusterBackup.ClusterTag + state.ClusterId];

    /// <exception cref="CliException">The backup is not complete, or old ones could not be deleted.</exception>
    public async Task RunAsync(CancellationToken ct)
    {
        BackupCatalog before = await repository.OpenAsync(ct);
        await WriteAsync(ClusterBackup.StateFile, output => output.WriteAsync(state.Content, ct).AsTask(), ct);
        await context.Output.WriteLineAsync($"Saved the cluster state, with {state.Services.Count} services");

        IReadOnlyList<SavedImage> images = await SaveImagesAsync(before, ct);
        SavedVolume[] saved = await SaveVolumesAsync(ct);
        BackupCatalog after = await repository.ListAsync(ct);
        RolledBackStacks rolledBack = new(state, await SavedState.ReadAsync(daemon, ct));
        SavedVolume[] volumes = [.. saved.Select(volume => Confirm(volume, after, rolledBack))];

        BackupRecord record = new(BackupRecord.CurrentFormat, volumes, images, [.. _errors]);
        await repository.WriteAsync(
            ClusterBackup.RecordFile,
            [.. Tags, .. ClusterBackup.TagsOf(record)],
            output => output.WriteAsync(record.ToJson(), ct).AsTask(),
            ct
        );
        if (record.Errors.Count > 0)
        {
            throw new CliException(
                $"backup {_id} is not complete, and no backup was deleted: {string.Join("; ", _errors)}"
            );
        }

        await context.Output.WriteLineAsync($"Backup {_id} is complete");
        await ExpireAsync(ct);
    }

    private Task WriteAsync(string file, Func<Stream, Task> writeAsync, CancellationToken ct) =>
        repository.WriteAsync(file, [.. Tags, ClusterBackup.TagOfFile(file)], writeAsync, ct);

    private async Task<IReadOnlyList<SavedImage>> SaveImagesAsync(BackupCatalog catalog, CancellationToken ct)
    {
        ImageSelection selection = new(daemon, context, state);
        try
        {
            IReadOnlyList<SavedImage> images = await selection.GatherAsync(
                await ReadEarlierImagesAsync(catalog, ct),
                ct
            );
            foreach (string error in selection.Errors)
            {
                _errors.Enqueue(error);
            }

            if (images.Count > 0)
            {
                await WriteAsync(ClusterBackup.ImagesFile, output => selection.WriteAsync(images, output, ct), ct);
                await context.Output.WriteLineAsync($"Saved {images.Count} images that exist in no registry");
            }

            return images;
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            _errors.Enqueue($"images: {error}");
            return [];
        }
    }

    private async Task<IReadOnlyList<SavedImage>> ReadEarlierImagesAsync(BackupCatalog catalog, CancellationToken ct)
    {
        ClusterBackup? last = catalog.Backups.LastOrDefault(one => one.IsComplete && one.ClusterId == state.ClusterId);
        if (last is not { Images: not null, Record: { } record })
        {
            return [];
        }

        return BackupRecord.Parse(await repository.ReadAsync(record, ClusterBackup.RecordFile, ct), last.Id).Images;
    }

    /// <summary>A node saves one volume at a time, because the snapshot of each may be a full copy.</summary>
    private async Task<SavedVolume[]> SaveVolumesAsync(CancellationToken ct)
    {
        IReadOnlyList<SelectedVolume> selected = await VolumeSelection.FindAsync(daemon, state, ct);
        ConcurrentQueue<SavedVolume> volumes = [];
        await Parallel.ForEachAsync(
            selected.GroupBy(static one => one.Volume.NodeId),
            new ParallelOptions { MaxDegreeOfParallelism = MaxNodesAtOnce, CancellationToken = ct },
            async (ofNode, token) =>
            {
                foreach (SelectedVolume one in ofNode)
                {
                    volumes.Enqueue(await SaveVolumeAsync(one, token));
                }
            }
        );
        return [.. volumes.OrderBy(static volume => volume.Name, StringComparer.Ordinal)];
    }

    private async Task<SavedVolume> SaveVolumeAsync(SelectedVolume selected, CancellationToken ct)
    {
        SavedVolume volume = selected.Volume;
        if (selected.Obstacle is { } obstacle)
        {
            return Fail(volume, obstacle);
        }

        BackupSettings settings = new()
        {
            Series = ClusterBackup.Series,
            Tags = Tags,
            Timeout = schedule.Timeout,
        };
        try
        {
            // Where the name is enough, the job follows a volume that moves meanwhile.
            string? node = selected.HasNamesake ? volume.NodeId : null;
            RepositoryClient client = new(daemon, context, schedule.Repository);
            BackupResult result = await client.BackUpAsync(volume.Name, node, settings, ct);
            if (result.ShortId.Length == 0)
            {
                return Fail(volume, "restic has reported no snapshot");
            }

            await context.Output.WriteLineAsync($"Saved volume {volume.Name} of {volume.Node}");
            return volume with { Snapshot = result.ShortId };
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            return Fail(volume, error);
        }
    }

    /// <summary>Only a snapshot that this manager sees, and that has the expected data, counts.</summary>
    private SavedVolume Confirm(SavedVolume volume, BackupCatalog catalog, RolledBackStacks rolledBack)
    {
        if (volume.Snapshot.Length == 0)
        {
            return volume;
        }

        if (rolledBack.FindUserOf(volume) is { } stack)
        {
            return Fail(
                volume,
                $"stack {stack} was being rolled back with its data: back up again when that has ended"
            );
        }

        VolumeBackup? snapshot = catalog.Snapshots.FirstOrDefault(one =>
            one.Id.StartsWith(volume.Snapshot, StringComparison.Ordinal) && one.Tags.Contains(ClusterBackup.IdTag + _id)
        );
        if (snapshot is null)
        {
            return Fail(volume, $"{schedule.Repository.Address} is another repository there: all nodes must share it");
        }

        string id = snapshot.About.Identity.IdText;
        return volume.Id.Length == 0 || volume.Id == id
            ? volume with
            {
                Snapshot = snapshot.Id,
                Id = id,
            }
            : Fail(volume, "it was replaced by another volume during the backup");
    }

    private SavedVolume Fail(SavedVolume volume, string reason)
    {
        _errors.Enqueue($"volume {volume.Name} of {volume.Node}: {reason}");
        return volume with { Snapshot = "" };
    }

    private async Task ExpireAsync(CancellationToken ct)
    {
        try
        {
            IReadOnlyList<VolumeBackup> expired = (await repository.ListAsync(ct)).FindExpired(
                state.ClusterId,
                schedule.Keep
            );
            if (expired.Count == 0)
            {
                return;
            }

            await context.Output.WriteLineAsync(
                await repository.DeleteAsync(expired, ct)
                    ? $"Deleted {expired.Count(ClusterBackup.IsState)} expired backups"
                    : "Others have locked the repository, so a later run deletes the expired backups"
            );
        }
        catch (CliException e)
        {
            throw new CliException($"backup {_id} is complete, but expired backups were not deleted: {e.Message}");
        }
    }
}
