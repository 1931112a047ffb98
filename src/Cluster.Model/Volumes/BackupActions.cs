namespace Cluster.Model.Volumes;

/// <summary>What a job can do with a repository. The action ends its command, and its arguments follow.</summary>
public static class BackupActions
{
    /// <summary>Takes the volume's name, and the options of <c>restic forget</c>.</summary>
    public const string Backup = "backup";

    /// <summary>Takes no arguments, or <see cref="WriteMark"/> or <see cref="ExpectMark"/> and the mark.</summary>
    public const string Check = "check";

    /// <summary>Takes the filters of <c>restic snapshots</c>.</summary>
    public const string List = "list";

    /// <summary>Takes the id of a backup.</summary>
    public const string Restore = "restore";

    public const string WriteMark = "write-mark";
    public const string ExpectMark = "expect-mark";
}
