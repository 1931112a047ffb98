using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.Backups.Drills;

/// <summary>
/// Stores each drill as a job that runs <c>cluster backup drill-job</c> on a manager. The job of a drill by hand has no
/// schedule. It stays after its run, because its history is the result.
/// </summary>
internal sealed class DrillJobs(DaemonConnection daemon, CliContext context)
{
    /// <summary>The hidden command below <c>cluster backup</c> that a drill's container runs.</summary>
    public const string Verb = "drill-job";

    public const string NamePrefix = "cluster-drill-";

    /// <summary>Tells the container which job it belongs to.</summary>
    public const string JobVariable = "DRILL_JOB";

    /// <summary>Returns the job of a drill, without a schedule.</summary>
    public static ServiceSpec ToJob(string name, DrillSettings settings, BackupRepository repository)
    {
        ServiceSpec job = BackupSchedule.WithCli(
            repository.Job(NamePrefix + name, [settings.ToJson()], [], settings.Timeout)
        );
        return job with
        {
            Labels = job.Labels.With(BackupLabels.Drill, name).With(BackupRepository.AddressLabel, repository.Address),
            Placement = job.Placement with { Constraints = ["node.role==manager"] },
            Container = job.Container with
            {
                Command = [BackupLabels.CliPath, "backup", Verb],

                // Without RESTIC_CACHE_DIR, restic has no cache that could hide damage.
                Env = [$"{JobVariable}={job.Name}"],

                // A run takes the present credentials of the backups from the cluster state.
                Secrets = [],
            },
        };
    }

    public async Task<IReadOnlyList<ServiceRecord>> ListAsync(CancellationToken ct) =>
        [.. BackupLabels.FindDrills((await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel()))];

    public async Task<ServiceRecord?> FindAsync(string name, CancellationToken ct) =>
        (await ListAsync(ct)).FirstOrDefault(job => BackupLabels.DrillOf(job.Spec) == name);

    /// <summary>Creates or changes a job. Its history, its last result, its placement and its limits stay.</summary>
    /// <param name="present">The job as it is, or null.</param>
    /// <param name="wanted">Has the container and the schedule.</param>
    /// <param name="runsNow">Whether a job that exists starts a run.</param>
    /// <param name="ct">Cancels the call.</param>
    public async Task<ServiceRecord> StoreAsync(
        ServiceRecord? present,
        ServiceSpec wanted,
        bool runsNow,
        CancellationToken ct
    )
    {
        Api.V1.Service stored = present is null
            ? await new JobRunner(daemon, context).CreateAsync(wanted, ct)
            : await ServiceChange.UpdateAsync(daemon, present.Id.ToString(), Change, ct);
        return stored.ToModel();

        ServiceSpec Change(ServiceSpec now) =>
            now with
            {
                Labels = Labels.From(now.Labels.Items.SetItems(wanted.Labels.Items)),
                Container = wanted.Container,
                Schedule = wanted.Schedule,
                ForceUpdate = now.ForceUpdate + (runsNow ? 1 : 0),
            };
    }

    /// <summary>Points the scheduled drills at the repository. A change would start the others.</summary>
    public async Task FollowAsync(BackupRepository repository, CancellationToken ct)
    {
        foreach (ServiceRecord job in (await ListAsync(ct)).Where(static one => one.Spec.Schedule is not null))
        {
            ServiceSpec wanted = ToJob(BackupLabels.DrillOf(job.Spec)!, DrillSettings.Of(job.Spec), repository);
            await StoreAsync(job, wanted with { Schedule = job.Spec.Schedule }, runsNow: false, ct);
        }
    }

    /// <summary>Stops a drill, and removes it with its result and its clones.</summary>
    public async Task RemoveAsync(ServiceRecord job, CancellationToken ct)
    {
        string serviceId = job.Id.ToString();
        await daemon.ChangeAsync(
            id => daemon.Control.RemoveServiceAsync(new() { RequestId = id, ServiceId = serviceId }, daemon.Soon(ct)),
            ct
        );
        await Removal.WaitUntilGoneAsync(context, () => daemon.GetServiceAsync(serviceId, ct), ct);
        await new DrillClones(daemon, context, job).RemoveAllAsync(ct);
        await context.Output.WriteLineAsync($"Removed drill {BackupLabels.DrillOf(job.Spec)}");
    }
}
