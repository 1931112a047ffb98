using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;

namespace Cluster.Model.Backups;

/// <summary>The labels that mark the jobs of cluster backups and restores.</summary>
public static class BackupLabels
{
    /// <summary>The label of the scheduled job that backs up the whole cluster.</summary>
    public const string Schedule = BackupJob.ClusterLabel;

    /// <summary>The label of every backup job with the address of its repository.</summary>
    public const string Address = "cluster.backup.to";

    /// <summary>The labels of that job with its retention policy and its timeout.</summary>
    public const string Keep = "cluster.backup.keep";
    public const string Timeout = "cluster.backup.timeout";

    /// <summary>The label of the job of a restore drill, with the drill's name.</summary>
    public const string Drill = "cluster.backup.drill";

    /// <summary>The label of a secret that exists only while a restore reads its repository.</summary>
    public const string Restore = "cluster.backup.restore";

    /// <summary>
    /// The label of a container with the node's restic image that also gets the node's <c>cluster</c> binary, at
    /// <see cref="CliPath"/>, and its socket.
    /// </summary>
    public const string Cli = "cluster.backup.cli";

    /// <summary>The label of a container that gets the binary without the socket, with any image.</summary>
    public const string Engine = "cluster.backup.engine";

    /// <summary>
    /// The label of a job that a team has made for one of its volumes, and of its secrets, with the volume's stack. The job is
    /// the team's, but no member of the stack, so deployments neither prune it nor wait for it.
    /// </summary>
    public const string Stack = "cluster.backup.stack";

    /// <summary>The label of such a job that uses the cluster's repository, with the only volume that it reaches there.</summary>
    public const string SharedFor = "cluster.backup.shared-for";

    /// <summary>The label of a container that its node gives the directories of a staged restore. Only the node can tell the value.</summary>
    public const string Stage = "cluster.backup.stage";

    public const string CliPath = "/opt/cluster/cluster";

    /// <summary>Returns the stack that an object with these labels is in, or for whose backups a team has made it.</summary>
    public static string? OwnerOf(Labels labels) => labels.Get(StackRecord.Label) ?? labels.Get(Stack);

    /// <summary>Returns the scheduled job that backs up the whole cluster, or null.</summary>
    public static ServiceRecord? FindScheduledJob(IEnumerable<ServiceRecord> services) =>
        services.FirstOrDefault(IsScheduledJob);

    public static bool IsScheduledJob(ServiceRecord service) =>
        !service.Removing && service.Spec.Labels.Get(Schedule) is not null;

    /// <summary>Returns the name of the restore drill that the service runs, or null.</summary>
    public static string? DrillOf(ServiceSpec service) => service.Mode.IsJob() ? service.Labels.Get(Drill) : null;

    /// <summary>Returns the jobs of restore drills, sorted by name.</summary>
    public static IEnumerable<ServiceRecord> FindDrills(IEnumerable<ServiceRecord> services) =>
        services
            .Where(static service => !service.Removing && DrillOf(service.Spec) is not null)
            .OrderBy(static service => service.Spec.Name, StringComparer.Ordinal);

    public static bool HasScheduledDrill(IEnumerable<ServiceRecord> services) =>
        FindDrills(services).Any(static drill => drill.Spec.Schedule is not null);

    /// <summary>Whether the service writes backups, of a volume or of the cluster.</summary>
    public static bool IsBackup(ServiceSpec service) => BackupJob.Of(service.Labels) is not null;

    /// <summary>Whether the service is a job that a command runs once and then removes.</summary>
    public static bool IsTemporary(ServiceSpec service) =>
        service.Labels.Get(BackupJobs.TemporaryLabel) is not null || service.Container.OneOff is not null;
}
