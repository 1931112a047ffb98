using System.Formats.Tar;
using Cluster.Backups.Catalog;
using Cluster.Backups.Restoring;
using Cluster.Backups.Volumes;
using Cluster.Model.Objects;

namespace Cluster.Backups.Drills;

/// <summary>Chooses the backup of a drill, and reads all of it except the volumes.</summary>
internal static class DrillSource
{
    private const int OldAfterDays = 2;

    /// <summary>After this time, a volume that was emptied counts as empty on purpose.</summary>
    private static readonly TimeSpan EmptyIsSuspectFor = TimeSpan.FromDays(7);

    /// <summary>Unlike a restore, a drill must not pass over a damaged backup to an earlier one.</summary>
    public static ClusterBackup Choose(BackupCatalog catalog, string clusterId, ulong incarnation, string? id)
    {
        if (id is not null)
        {
            return catalog.Choose(id);
        }

        return catalog.OfCluster(clusterId, incarnation).LastOrDefault(static one => one.IsComplete || one.IsDamaged)
            ?? throw new CliException(
                "the repository has no complete backup of this cluster: 'cluster backup run' makes one"
            );
    }

    /// <summary>Says why the backup may not be the one that the user expects.</summary>
    public static IEnumerable<string> FindWarnings(
        BackupCatalog catalog,
        ClusterBackup backup,
        JobStatus backupJob,
        DateTimeOffset now
    )
    {
        ClusterBackup newest = catalog.Backups.Last(one => one.ClusterId == backup.ClusterId);
        if (newest != backup)
        {
            yield return $"there is a newer backup, {newest.Id} ({newest.Status})";
        }

        // A run that cannot reach the repository leaves no trace there.
        if (backupJob.IsFailing())
        {
            yield return "the last backup run has failed";
        }

        if ((now - backup.State.TakenAt).Days is >= OldAfterDays and var days)
        {
            yield return $"the backup is {days} days old";
        }
    }

    /// <summary>Returns a recent backup in which a place had data, if its own snapshot has none.</summary>
    public static VolumeBackup? FindEarlierData(BackupCatalog catalog, ClusterBackup backup, VolumeBackup snapshot)
    {
        if (snapshot.About.SizeBytes != 0)
        {
            return null;
        }

        ClusterBackup[] earlier =
        [
            .. catalog.Backups.Where(one =>
                one.ClusterId == backup.ClusterId && one.State.TakenAt < backup.State.TakenAt
            ),
        ];
        IEnumerable<ClusterBackup> recent = earlier
            .Where(one => backup.State.TakenAt - one.State.TakenAt <= EmptyIsSuspectFor)
            .Union(earlier.TakeLast(1));

        // Each node of a global service has a volume of the same name, and a new volume has a new id.
        HashSet<string> neighbors = [.. backup.Snapshots.Where(one => one != snapshot).Select(ClusterBackup.DataIdOf)];
        return recent
            .SelectMany(static one => one.Snapshots)
            .LastOrDefault(one =>
                one.Volume == snapshot.Volume
                && one.About.SizeBytes > 0
                && !neighbors.Contains(ClusterBackup.DataIdOf(one))
            );
    }

    public static async Task<RestoreSource> ReadAsync(
        LocalRepository repository,
        BackupCatalog catalog,
        ClusterBackup backup,
        CancellationToken ct
    )
    {
        if (!backup.IsComplete)
        {
            throw new CliException($"backup {backup.Id} is not complete: its status is '{backup.Status}'");
        }

        RestoreSource source = await RestoreSource.ReadAsync(repository, catalog, backup, ct);
        if (
            source.Record.Volumes.FirstOrDefault(volume => catalog.Snapshots.All(one => one.Id != volume.Snapshot)) is
            { } lost
        )
        {
            throw new CliException($"backup {backup.Id} lacks {lost.Label} of {lost.Node}");
        }

        // Loading the images would give production's tags their old meaning. restic checks each byte that it reads.
        HashSet<string> files = [];
        if (backup.Images is { } images)
        {
            await repository.ReadAsync(images, ClusterBackup.ImagesFile, archive => ListAsync(archive, files, ct), ct);
        }

        SavedImage? missing = source.Record.Images.FirstOrDefault(image =>
            !files.Contains($"blobs/{image.Digest.Replace(':', '/')}")
        );
        return missing is null
            ? source
            : throw new CliException($"backup {backup.Id} lacks the image {missing.Name}@{missing.Digest}");
    }

    private static async Task ListAsync(Stream archive, HashSet<string> files, CancellationToken ct)
    {
        try
        {
            await using TarReader reader = new(archive, leaveOpen: true);
            while (await reader.GetNextEntryAsync(copyData: false, ct) is { } entry)
            {
                files.Add(entry.Name);
            }
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException)
        {
            throw new CliException($"the archive of the images is damaged: {e.Message}");
        }
    }
}
