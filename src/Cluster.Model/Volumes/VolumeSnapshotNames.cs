using System.Globalization;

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

    /// <summary>Returns the default name of a snapshot that is taken at this time.</summary>
    public static string Dated(DateTimeOffset time) => time.UtcDateTime.ToString("yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);

    /// <summary>Returns the name of a snapshot that keeps replaced data, such as <c>lost-20260101-030000</c>.</summary>
    public static string Dated(string reason, DateTimeOffset time) => $"{reason}-{Dated(time)}";

    /// <summary>Returns the name of the snapshot that keeps the files which a restore replaces.</summary>
    public static string BeforeRestore(DateTimeOffset time) => Dated("before-restore", time);

    /// <summary>Whether a move takes a snapshot along. The writes that a failover has left behind stay on their node.</summary>
    public static bool FollowsVolume(string snapshot) => !IsCopy(snapshot) && !snapshot.StartsWith("lost-", StringComparison.Ordinal);

    /// <summary>Whether a snapshot belongs to the copies and moves that the managers direct.</summary>
    public static bool IsCopy(string snapshot) => snapshot.StartsWith(CopyStamp.Prefix, StringComparison.Ordinal);
}
