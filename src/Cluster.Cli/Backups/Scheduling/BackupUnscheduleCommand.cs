using Cluster.Backups.Drills;
using Cluster.Backups.Scheduling;
using Cluster.Backups.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary>
/// <c>backup unschedule</c>: removes the scheduled job. Its secrets stay: one may be the password's last copy.
/// </summary>
internal sealed class BackupUnscheduleCommand(CliContext context)
    : CliCommand(
        context,
        "unschedule",
        "Remove the backup schedule and the drills; the repository and its backups stay"
    )
{
    protected override async Task RunAsync(ParseResult flags, DaemonConnection daemon, CancellationToken ct)
    {
        ServiceRecord job = await BackupSchedule.RequireJobAsync(daemon, ct);
        DrillJobs drills = new(daemon, Context);
        foreach (ServiceRecord drill in await drills.ListAsync(ct))
        {
            await drills.RemoveAsync(drill, ct);
        }

        string serviceId = job.Id.ToString();
        await daemon.ChangeAsync(
            id => daemon.Control.RemoveServiceAsync(new() { RequestId = id, ServiceId = serviceId }, daemon.Soon(ct)),
            ct
        );
        await Removal.WaitUntilGoneAsync(Context, () => daemon.GetServiceAsync(serviceId, ct), ct);
        string secrets = string.Join(", ", job.Spec.Container.Secrets.Select(static secret => secret.Name));
        await Output.WriteLineAsync(
            $"Removed the schedule. The backups in {BackupRepository.Of(job.Spec).Address} stay, "
                + $"and so do these secrets: {secrets}"
        );
        string[] ofTeams =
        [
            .. (await daemon.ListServicesAsync(ct))
                .Select(static row => row.Service.Spec)
                .Where(static spec => spec.Schedule is not null && spec.Labels.ContainsKey(BackupLabels.SharedFor))
                .Select(static spec => spec.Name),
        ];
        if (ofTeams.Length > 0)
        {
            await Context.Error.WriteLineAsync(
                $"warning: these jobs of teams fail until backups are scheduled again: {string.Join(", ", ofTeams)}"
            );
        }
    }
}
