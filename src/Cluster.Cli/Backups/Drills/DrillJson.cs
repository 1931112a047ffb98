using Cluster.Backups.Drills;
using Cluster.Cli.Backups.Scheduling;

namespace Cluster.Cli.Backups.Drills;

/// <summary>A drill in <c>backup status --format</c> and <c>backup verify --format</c>.</summary>
internal static class DrillJson
{
    /// <param name="drill">Null if the command has neither run nor scheduled one.</param>
    public static JsonObject Of(DrillStatus? drill) =>
        new()
        {
            ["Name"] = drill?.Name ?? "",
            ["Job"] = drill?.Job.Spec.Name ?? "",
            ["Schedule"] = drill is null ? null : BackupJson.ScheduleOf(drill.Job),
            ["RunningSince"] = HumanText.Rfc3339(drill?.RunningSince ?? default),
            ["Result"] = drill?.Verdict ?? "none",
            ["EndedAt"] = HumanText.Rfc3339(drill?.Run?.EndedAt ?? default),
            ["Backup"] = drill?.Details?.Backup ?? "",
            ["BackupTakenAt"] = HumanText.Rfc3339(drill?.Details?.TakenAt ?? default),
            ["RestoreSeconds"] = drill is { HasPassed: true } ? drill.Details?.RestoreDuration.TotalSeconds : null,
            ["Warning"] = drill?.Details?.Warning ?? "",
            ["Reason"] = drill?.Reason ?? "",
        };
}
