using Cluster.Backups.Volumes;
using Cluster.Model.Backups;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.Backups.Drills;

/// <summary>The drill that a production cluster gets as soon as it has scheduled backups.</summary>
internal static class WeeklyDrill
{
    private const string Name = "all";

    /// <summary>On Sundays, two hours after the default time of backups.</summary>
    private static readonly JobSchedule Schedule = new() { Cron = "0 5 * * 0" };

    /// <summary>Does nothing without production defaults, without backups, or if any drill is scheduled.</summary>
    public static async Task EnsureAsync(DaemonConnection daemon, CliContext context, CancellationToken ct)
    {
        Api.V1.GetClusterResponse cluster = await daemon.CallAsync(() =>
            daemon.Control.GetClusterAsync(new(), daemon.Soon(ct))
        );
        if (cluster.Cluster.Spec is not { Production: true })
        {
            return;
        }

        ServiceRecord[] services =
        [
            .. (await daemon.ListServicesAsync(ct)).Select(static row => row.Service.ToModel()),
        ];
        if (BackupLabels.FindScheduledJob(services) is not { } backups || BackupLabels.HasScheduledDrill(services))
        {
            return;
        }

        // A drill of this name that was run by hand keeps its check of the data.
        ServiceRecord? present = BackupLabels.FindDrills(services).FirstOrDefault(IsNamed);
        DrillSettings settings = present is null ? DrillSettings.Default : DrillSettings.Of(present.Spec);
        ServiceSpec job = DrillJobs.ToJob(Name, settings with { Backup = null }, BackupRepository.Of(backups.Spec));
        await new DrillJobs(daemon, context).StoreAsync(present, job with { Schedule = Schedule }, runsNow: false, ct);
        await context.Error.WriteLineAsync(
            $"note: the restore drill '{Name}' runs on Sundays at 05:00 UTC; 'cluster backup verify --name {Name}' runs it now"
        );

        static bool IsNamed(ServiceRecord drill) => BackupLabels.DrillOf(drill.Spec) == Name;
    }
}
