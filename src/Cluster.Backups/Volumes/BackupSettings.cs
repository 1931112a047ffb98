using Cluster.Model.Volumes;

namespace Cluster.Backups.Volumes;

/// <summary>How a job backs up a volume.</summary>
internal sealed record BackupSettings
{
    /// <summary>The options of <c>restic forget</c>, such as <c>--keep-daily=7</c>. Empty keeps everything.</summary>
    public IReadOnlyList<string> Keep { get; init; } = [];

    /// <summary>A job deletes only backups of its own series and volume id.</summary>
    public string Series { get; init; } = BackupJobs.DefaultSeries;

    /// <summary>Further tags, without commas.</summary>
    public IReadOnlyList<string> Tags { get; init; } = [];

    /// <summary>A directory on the job's node that already has a snapshot of the files. Null lets the job take one.</summary>
    public string? ViewPath { get; init; }

    /// <summary>Zero means no limit.</summary>
    public TimeSpan Timeout { get; init; } = BackupJobs.DefaultTimeout;
}
