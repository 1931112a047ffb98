namespace Cluster.Model.Specs;

/// <summary>Settings of the whole cluster, with Swarm's defaults.</summary>
public sealed record ClusterSpec
{
    /// <summary>The number of terminated tasks kept for each slot. A negative value keeps all.</summary>
    public int TaskHistoryLimit { get; init; } = 5;

    public TimeSpan HeartbeatPeriod { get; init; } = TimeSpan.FromSeconds(5);

    public TimeSpan CertificateExpiry { get; init; } = TimeSpan.FromDays(90);

    /// <summary>How long a node may be down before its tasks are orphaned.</summary>
    public TimeSpan OrphanAfter { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Whether managers seal their keys with the cluster's unlock key.</summary>
    public bool Autolock { get; init; }

    /// <summary>
    /// External CAs that sign certificates, in the order in which they are tried. Empty if the managers sign.
    /// </summary>
    public ValueList<ExternalAuthority> ExternalAuthorities { get; init; } = [];

    public OverlaySettings Overlays { get; init; } = OverlaySettings.Default;

    /// <summary>
    /// The number of tasks that the managers move at a time, automatically, to where the scheduler would place them
    /// now. 0 turns this off.
    /// </summary>
    public int AutoRebalance { get; init; }

    /// <summary>
    /// The copies of volumes of replicated services, unless the volume or a mount has its own settings.
    /// </summary>
    public Volumes.CopyPolicy VolumeCopies { get; init; }

    /// <summary>
    /// How long after its primary's last contact a replicated volume fails over. Zero means the default. Stored from
    /// <see cref="FeatureLevels.Third"/> on.
    /// </summary>
    public TimeSpan VolumeFailoverTimeout { get; init; }

    /// <summary>
    /// The number of log entries between two Raft snapshots. 0 means the default. Stored from
    /// <see cref="FeatureLevels.Third"/> on, as is <see cref="TrailingLogEntries"/>.
    /// </summary>
    public int SnapshotInterval { get; init; }

    /// <summary>The number of entries before a snapshot that stay for slow managers. 0 means the default.</summary>
    public int TrailingLogEntries { get; init; }

    /// <summary>
    /// Whether all traffic of containers between nodes goes through WireGuard. Stored from
    /// <see cref="FeatureLevels.Third"/> on.
    /// </summary>
    public bool EncryptsTraffic { get; init; }

    /// <summary>Stored from <see cref="FeatureLevels.Third"/> on.</summary>
    public Problems.ProblemLimits ProblemLimits { get; init; }

    /// <summary>Stored from <see cref="FeatureLevels.Third"/> on.</summary>
    public Logs.LogRetention LogRetention { get; init; }

    /// <summary>
    /// Whether services get safe defaults for what they do not state. Stored from <see cref="FeatureLevels.Fourth"/> on.
    /// </summary>
    public bool Production { get; init; }

    /// <summary>Null unless a restore from a backup repository is under way.</summary>
    public Backups.PendingRestore? Restore { get; init; }
}
