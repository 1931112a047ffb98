using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Scheduling;

/// <summary>
/// The settings of scheduled cluster backups. They are stored as an ordinary job that runs <c>cluster backup job</c>
/// on any manager, so its runs have the same history, logs and metrics as those of other jobs.
/// </summary>
/// <param name="Repository">Where the backups go.</param>
/// <param name="Keep">Which of them are kept.</param>
/// <param name="Timeout">How long a run may take. Zero means no limit.</param>
internal sealed record BackupSchedule(BackupRepository Repository, RetentionPolicy Keep, TimeSpan Timeout)
{
    /// <summary>The hidden command below <c>cluster backup</c> that the job's container runs.</summary>
    public const string Verb = "job";

    public const string JobName = "cluster-backup";
    public const string DefaultCron = "0 3 * * *";

    /// <summary>Whether the backups have bind mounts and anonymous volumes too. Only a stored job of an earlier version has not.</summary>
    public bool HasAllData { get; private init; } = true;

    public BackupScope Scope => new(Repository.Address, HasAllData);

    public static BackupSchedule Of(ServiceSpec job)
    {
        string keep = job.Labels.Get(BackupLabels.Keep) ?? RetentionPolicy.Default.ToString();
        string timeout = job.Labels.Get(BackupLabels.Timeout) ?? GoDuration.Format(BackupJobs.DefaultTimeout);
        return new BackupSchedule(
            BackupRepository.Of(job),
            RetentionPolicy.Parse(keep),
            GoDuration.Parse(timeout).OrFail($"label {BackupLabels.Timeout}")
        )
        {
            HasAllData = BackupScope.Of(job).HasAllData,
        };
    }

    public static ServiceRecord RequireJob(IEnumerable<ServiceRecord> services) =>
        BackupLabels.FindScheduledJob(services)
        ?? throw new CliException("no backup is scheduled: run 'cluster backup schedule --to REPOSITORY' first");

    public static async Task<ServiceRecord> RequireJobAsync(DaemonConnection daemon, CancellationToken ct) =>
        RequireJob((await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel()));

    /// <summary>Returns why the node cannot run a job now, or null if it can.</summary>
    public static string? FindObstacle(NodeRecord node) =>
        node switch
        {
            { Status.State: not NodeState.Ready } => $"node {node.Name} is down",
            { Spec.Availability: not NodeAvailability.Active } =>
                $"node {node.Name} runs no jobs until 'cluster node update --availability active {node.Name}'",
            _ => null,
        };

    /// <summary>Gives a job's container the node's <c>cluster</c> binary and socket.</summary>
    public static ServiceSpec WithCli(ServiceSpec job) =>
        job with
        {
            Container = job.Container with { Labels = job.Container.Labels.With(BackupLabels.Cli, "") },
        };

    /// <summary>Returns the job with these settings.</summary>
    /// <param name="present">The job as it is, whose schedule, placement and limits stay; null for a new one.</param>
    public ServiceSpec ToJob(ServiceSpec? present)
    {
        ServiceSpec fresh = WithCli(Repository.Job(JobName, [], [], Timeout));
        ServiceSpec job = present
            ?? fresh with
            {
                Placement = fresh.Placement with { Constraints = ["node.role==manager"] },
                Schedule = new JobSchedule { Cron = DefaultCron },
            };
        return job with
        {
            Labels = job
                .Labels.With(BackupLabels.Schedule, "true")
                .With(BackupRepository.AddressLabel, Repository.Address)
                .With(BackupScope.Label, BackupScope.AllData)
                .With(BackupLabels.Keep, Keep.ToString())
                .With(BackupLabels.Timeout, GoDuration.Format(Timeout)),
            Container = fresh.Container with { Command = [BackupLabels.CliPath, "backup", Verb] },
        };
    }
}
