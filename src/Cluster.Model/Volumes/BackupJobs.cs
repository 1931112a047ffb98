using System.Globalization;
using Cluster.Model.Backups;

namespace Cluster.Model.Volumes;

/// <summary>What the command line, the managers and the nodes all know about the jobs that run restic.</summary>
public static class BackupJobs
{
    /// <summary>The hidden command below <c>cluster backup</c> that runs one of <see cref="BackupActions"/>: the engine.</summary>
    public const string Verb = "volume-job";

    /// <summary>Marks a job that a command runs once and then removes. The managers remove it if that fails.</summary>
    public const string TemporaryLabel = "cluster.backup.temporary";

    /// <summary>Why the job of a team has no repository.</summary>
    public const string NoClusterRepository =
        "the cluster has no scheduled backup, whose repository the job would use: ask an administrator to run "
        + "'cluster backup schedule', or create a job with --to";

    /// <summary>The series of the backups that <c>volume backup create</c> makes.</summary>
    public const string DefaultSeries = "volume";

    /// <summary>A run that hangs ends before the next nightly one is due.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(12);

    /// <summary>A job that is stopped waits up to 5 s for restic to end, and 20 s for the removal of its lock.</summary>
    public static readonly TimeSpan StopGracePeriod = TimeSpan.FromSeconds(30);

    /// <summary>Returns the container with the command and the label that make it run the engine.</summary>
    /// <param name="container">Has the action's arguments.</param>
    /// <param name="action">One of <see cref="BackupActions"/>.</param>
    public static ContainerSpec WithEngine(ContainerSpec container, string action) =>
        container with
        {
            Command = [BackupLabels.CliPath, "backup", Verb, "--", action],
            Labels = container.Labels.With(BackupLabels.Engine, ""),
        };

    /// <summary>Returns the mount through which a job gets a new snapshot of a volume.</summary>
    public static Mount SnapshotOf(string volume) =>
        new()
        {
            Type = MountType.Volume,
            Source = volume,
            Target = BackupJobLayout.Data,
            ReadOnly = true,
            IsExternal = true,
            Subpath = VolumeSnapshotNames.Subpath,
        };

    /// <summary>Whether only a node of feature level 4 can run the container.</summary>
    public static bool NeedsEngine(ContainerSpec container) =>
        container.Command is [BackupLabels.CliPath, "backup", Verb, "--", _];

    /// <summary>Returns the job with a command that all nodes which may get it can run.</summary>
    /// <param name="job">A job that needs the engine.</param>
    /// <param name="nodes">All nodes. Below feature level 4 of the cluster, none of them has a level.</param>
    public static ServiceSpec FitTo(ServiceSpec job, IEnumerable<NodeRecord> nodes)
    {
        NodeRecord[] all = [.. nodes];
        NodeRecord? only = Array.Find(all, node => job.Placement.Constraints.Contains($"node.id=={node.Id}"));
        NodeRecord[] candidates = only is null ? all : [only];
        bool allHaveEngine = candidates.All(static node => node.Description.FeatureLevel >= FeatureLevels.Fourth);
        return allHaveEngine ? job : ForAnyNode(job);
    }

    /// <summary>Returns a job that needs the engine with a command that older nodes can run, too.</summary>
    public static ServiceSpec ForAnyNode(ServiceSpec job) =>
        job with
        {
            Container = job.Container with { Command = OlderNodeCommand.Of(action: job.Container.Command[^1]) },
        };

    /// <param name="timeout">Zero means no limit.</param>
    public static string TimeoutSetting(TimeSpan timeout) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{BackupJobLayout.TimeoutVariable}={(long)Math.Ceiling(timeout.TotalSeconds)}"
        );
}
