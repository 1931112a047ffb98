namespace Cluster.Backups.Volumes;

/// <summary>Chooses the backup to restore. One name may have backups of several volumes, of which one may be empty.</summary>
internal static class BackupChoice
{
    /// <summary>restic's word for the newest backup, which <c>--backup</c> accepts.</summary>
    private const string Latest = "latest";

    /// <param name="backups">The backups in the repository, oldest first.</param>
    /// <param name="volume">The name of the volume that was backed up.</param>
    /// <param name="wanted">The value of <c>--backup</c>, or null.</param>
    /// <param name="expectedId">The id of the volume that has this name in the cluster, or empty.</param>
    public static VolumeBackup Of(IReadOnlyList<VolumeBackup> backups, string volume, string? wanted, string expectedId)
    {
        if (wanted is not (null or Latest))
        {
            return Named(backups, volume, wanted);
        }

        VolumeBackup[] own = [.. backups.Where(backup => backup.IsOfVolume && backup.Volume == volume)];
        if (own.Length == 0)
        {
            throw new CliException($"the repository has no backup of volume {volume}");
        }

        VolumeBackup[] newestOfEachId =
        [
            .. own.GroupBy(static backup => backup.About.Identity.IdText).Select(static group => group.Last()),
        ];
        if (wanted == Latest || newestOfEachId.Length == 1)
        {
            return own[^1];
        }

        if (expectedId.Length > 0 && Array.Find(newestOfEachId, IsExpected) is { } expected)
        {
            return expected;
        }

        throw new CliException(
            $"the repository has backups of {newestOfEachId.Length} volumes named {volume}: choose one with --backup. "
                + $"The newest of each: {string.Join("; ", newestOfEachId.Select(Describe))}"
        );

        bool IsExpected(VolumeBackup backup) => backup.About.Identity.IdText == expectedId;
    }

    public static string Describe(VolumeBackup backup)
    {
        string size = backup.About.SizeBytes is { } bytes ? $", {HumanText.DecimalSize(bytes)}" : "";
        return $"{backup.ShortId} ({HumanText.Minute(backup.Time)}{size})";
    }

    private static VolumeBackup Named(IReadOnlyList<VolumeBackup> backups, string volume, string wanted)
    {
        VolumeBackup[] matches = [.. backups.Where(backup => backup.Id.StartsWith(wanted, StringComparison.Ordinal))];
        if (wanted.Length == 0 || matches.Length == 0)
        {
            throw new CliException(
                $"the repository has no backup '{wanted}': 'cluster volume backup ls {volume}' lists them"
            );
        }

        if (matches is not [var only])
        {
            throw new CliException($"the ids of {matches.Length} backups begin with {wanted}: give more of the id");
        }

        return only.IsOfVolume ? only : throw new CliException($"{wanted} is not the backup of a volume");
    }
}
