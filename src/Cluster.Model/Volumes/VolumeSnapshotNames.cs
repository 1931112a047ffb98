namespace Cluster.Model.Volumes;

/// <summary>The names that have a meaning for snapshots and backups of volumes.</summary>
public static class VolumeSnapshotNames
{
    /// <summary>A volume mount with this subpath gets a snapshot that is taken when its container is created.</summary>
    public const string Subpath = ".cluster-snapshot";

    /// <summary>The label of a backup job, with the name of its volume.</summary>
    public const string BackupLabel = "cluster.backup.volume";

    /// <summary>Each node makes this image from its own restic. No registry can have this name.</summary>
    public const string ResticImage = "cluster.invalid/restic:local";

    /// <summary>Whether a snapshot belongs to the copies and moves that the managers direct.</summary>
    public static bool IsCopy(string snapshot) => snapshot.StartsWith(CopyStamp.Prefix, StringComparison.Ordinal);
}
