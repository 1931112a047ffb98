using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Time;

namespace Cluster.Backups.Restoring;

/// <summary>A backup that has been read and checked against the user's flags, before anything is changed.</summary>
/// <param name="Backup">Its snapshots.</param>
/// <param name="State">Its cluster state.</param>
/// <param name="Record">What else belongs to it.</param>
/// <param name="Catalog">The whole repository.</param>
internal sealed record RestoreSource(ClusterBackup Backup, SavedState State, BackupRecord Record, BackupCatalog Catalog)
{
    /// <summary>The volumes to restore, each with a snapshot that the repository has.</summary>
    public IReadOnlyList<SavedVolume> Volumes { get; private init; } = [];

    /// <summary>The data of services that the backup has not tried to save.</summary>
    public IReadOnlyList<Omission> Omissions { get; } = State.FindOmissions(Record.Volumes);

    public static async Task<RestoreSource> ReadAsync(
        LocalRepository repository,
        string? id,
        RestoreOptions options,
        CancellationToken ct
    )
    {
        BackupCatalog catalog = await repository.OpenAsync(ct);
        RestoreSource source = await ReadAsync(repository, catalog, catalog.Choose(id), ct);
        source.Check(options);
        return options.IsStateOnly ? source : source with { Volumes = source.FindVolumes(options) };
    }

    /// <summary>Reads the state and the record, and selects no volumes.</summary>
    public static async Task<RestoreSource> ReadAsync(
        LocalRepository repository,
        BackupCatalog catalog,
        ClusterBackup backup,
        CancellationToken ct
    )
    {
        VolumeBackup record = backup.Record
            ?? throw new CliException($"backup {backup.Id} is unfinished: choose another one");
        byte[][] files = await Task.WhenAll(
            repository.ReadAsync(backup.State, ClusterBackup.StateFile, ct),
            repository.ReadAsync(record, ClusterBackup.RecordFile, ct)
        );
        return new RestoreSource(
            backup,
            new SavedState(files[0], backup.Id),
            BackupRecord.Parse(files[1], backup.Id),
            catalog
        );
    }

    /// <summary>Returns the progress of a restore that has yet to do anything.</summary>
    public PendingRestore NewRestore() =>
        new(Backup.Id) { CompletedAt = Backup.IsComplete ? ClusterTime.FromUtc(Backup.Record!.TakenAt) : default };

    public VolumeBackup SnapshotOf(SavedVolume volume) => Catalog.Snapshots.First(one => one.Id == volume.Snapshot);

    private void Check(RestoreOptions options)
    {
        if (Record.Images.Count > 0 && Backup.Images is null)
        {
            throw new CliException(
                $"the images of backup {Backup.Id} were deleted from the repository: choose another one"
            );
        }

        string[] nodes = [.. State.Nodes.Select(static node => node.Name).Order(StringComparer.Ordinal)];
        if (options.Map.Keys.Except(nodes).FirstOrDefault() is { } node)
        {
            throw new CliException($"--map: the backup has no node {node}; its nodes are {string.Join(", ", nodes)}");
        }

        string[] volumes = [.. Record.Volumes.Select(static one => one.Name).Distinct()];
        if (options.SkippedVolumes.Except(volumes).FirstOrDefault() is { } volume)
        {
            throw new CliException($"--skip-volume: the backup has no volume {volume}; --dry-run lists its volumes");
        }
    }

    private List<SavedVolume> FindVolumes(RestoreOptions options)
    {
        List<SavedVolume> volumes = [];
        foreach (SavedVolume volume in Record.Volumes.Where(one => !options.SkippedVolumes.Contains(one.Name)))
        {
            VolumeBackup snapshot = Catalog.FindSnapshot(Backup, volume)
                ?? throw new CliException(
                    $"the repository has no backup of {volume.Label} of {volume.Node}: choose another backup, "
                        + $"or continue without it with --skip-volume {volume.Name}"
                );
            volumes.Add(volume with { Snapshot = snapshot.Id });
        }

        return volumes;
    }
}
