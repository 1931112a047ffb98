using Cluster.Backups.Catalog;
using Cluster.Backups.Scheduling;
using Cluster.Cli.Backups.Drills;
using Cluster.Model.Backups;
using Cluster.Model.Objects;

namespace Cluster.Cli.Backups.Scheduling;

/// <summary>The output of <c>backup status --format</c> and <c>backup run --format</c>.</summary>
internal static class BackupJson
{
    public static JsonObject Of(BackupStatus status)
    {
        BackupSchedule schedule = BackupSchedule.Of(status.Job.Spec);
        return new JsonObject
        {
            ["Repository"] = schedule.Repository.Address,
            ["Job"] = status.Job.Spec.Name,
            ["Schedule"] = ScheduleOf(status.Job),
            ["Keep"] = Of(schedule.Keep),
            ["TimeoutSeconds"] = schedule.Timeout > TimeSpan.Zero ? schedule.Timeout.TotalSeconds : null,
            ["LastRun"] = status.LastRun is null ? null : Of(status.LastRun),
            ["LastSuccessAt"] = HumanText.Rfc3339(status.LastSuccess?.EndedAt ?? default),
            ["LeftOut"] = new JsonArray([.. status.LeftOut.Omissions.Select(Of)]),
            ["Notes"] = JsonText.Of(status.LeftOut.Unmounted is { } note ? [note] : Array.Empty<string>()),
            ["Problem"] = status.Problem,
            ["Drills"] = new JsonArray([.. status.Drills.Select(DrillJson.Of)]),
        };
    }

    /// <summary>Returns null for a job that runs only by hand.</summary>
    public static JsonObject? ScheduleOf(ServiceRecord job) =>
        job.Spec.Schedule is not { } schedule
            ? null
            : new JsonObject
            {
                ["Cron"] = schedule.Cron,
                ["TimeZone"] = schedule.TimeZone.Length > 0 ? schedule.TimeZone : "UTC",
                ["NextAt"] = HumanText.Rfc3339(job.Job?.NextAt ?? default),
            };

    /// <param name="run">Null if the command has not seen the end of a run.</param>
    public static JsonObject Of(JobRun? run) =>
        new()
        {
            ["State"] = run?.State.ToString().ToLowerInvariant() ?? "",
            ["StartedAt"] = HumanText.Rfc3339(run?.StartedAt ?? default),
            ["EndedAt"] = HumanText.Rfc3339(run?.EndedAt ?? default),
        };

    private static JsonObject Of(RetentionPolicy policy)
    {
        JsonObject json = [];
        foreach (string period in RetentionPolicy.Periods)
        {
            json[char.ToUpperInvariant(period[0]) + period[1..]] = policy.Counts.TryGetValue(period, out int count)
                ? count
                : 0;
        }

        return json;
    }

    private static JsonObject Of(Omission omission) =>
        new()
        {
            ["Service"] = omission.User.Service,
            ["Target"] = omission.User.Target,
            ["Kind"] = omission.Place.Kind.ToString().ToLowerInvariant(),
            ["Source"] = omission.Place.Name,
            ["Node"] = omission.Place.Node,
            ["Reason"] = omission.Reason,
        };
}
