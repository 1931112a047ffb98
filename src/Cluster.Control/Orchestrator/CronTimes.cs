using Cronos;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Converts a job's schedule to cluster time. It follows the clock of the schedule's time zone; an hour that the clock
/// skips or repeats counts once.
/// </summary>
internal static class CronTimes
{
    private const int Fields = 5, FieldsWithSeconds = 6;

    private const string Advice = "give minute, hour, day of the month, month and day of the week, such as '0 3 * * *'";

    /// <summary>Returns null if the schedule can be parsed and has a next occurrence.</summary>
    public static ClusterError? Validate(WorkingTransaction view, ServiceSpec job)
    {
        if (job.Schedule is not { } schedule) return null;
        if (CountFields(schedule.Cron) is var fields && fields is not (Fields or FieldsWithSeconds) && !schedule.Cron.StartsWith('@'))
            return ClusterError.Invalid($"schedule '{schedule.Cron}' has {fields} fields, and needs {Fields}: {Advice}");
        CronExpression[] expressions;
        try
        {
            expressions = Parse(view, job);
        }
        catch (Exception e) when (e is FormatException or MissingSeedException)
        {
            return ClusterError.Invalid($"schedule '{schedule.Cron}' cannot be read: {e.Message.TrimEnd('.')}; {Advice}");
        }

        if (!TimeZoneInfo.TryFindSystemTimeZoneById(ZoneOf(schedule), out TimeZoneInfo? zone))
            return ClusterError.Invalid($"unknown time zone '{schedule.TimeZone}': give a name such as Europe/Berlin");
        return Earliest(expressions, view.Now, zone) is null
            ? ClusterError.Invalid($"schedule '{schedule.Cron}' never runs: there is no such day")
            : null;
    }

    /// <summary>
    /// The first time after now; none: there is none any more. A manager that does not know the time zone goes by UTC
    /// until another one leads.
    /// </summary>
    public static ClusterTime Next(WorkingTransaction view, ServiceSpec job)
    {
        JobSchedule schedule = job.Schedule!;
        TimeZoneInfo zone = TimeZoneInfo.TryFindSystemTimeZoneById(ZoneOf(schedule), out TimeZoneInfo? known) ? known : TimeZoneInfo.Utc;
        return Earliest(Parse(view, job), view.ScheduleNow, zone) is { } next ? new ClusterTime(next.Ticks) : default;
    }

    /// <summary>Returns the last time up to now and the first one after it, as far as they exist.</summary>
    public static (ClusterTime Last, ClusterTime Next) Around(StoreView view, ServiceSpec job, ClusterTime now)
    {
        TimeZoneInfo zone = TimeZoneInfo.TryFindSystemTimeZoneById(ZoneOf(job.Schedule!), out TimeZoneInfo? known)
            ? known
            : TimeZoneInfo.Utc;
        CronExpression[] expressions = Parse(view, job);
        DateTime? last = expressions.Max(one => one.GetPreviousOccurrence(now.ToUtc(), zone, inclusive: true));
        return (new(last?.Ticks ?? 0), new(Earliest(expressions, now, zone)?.Ticks ?? 0));
    }

    private static string ZoneOf(JobSchedule schedule) => schedule.TimeZone.Length == 0 ? "UTC" : schedule.TimeZone;

    private static DateTime? Earliest(CronExpression[] expressions, ClusterTime after, TimeZoneInfo zone) =>
        expressions.Min(expression => expression.GetNextOccurrence(after.ToUtc(), zone));

    /// <summary>
    /// At the first feature level both day fields must match, because an older manager may lead next.
    /// </summary>
    private static CronExpression[] Parse(StoreView view, ServiceSpec job)
    {
        string text = CronFields.WithoutHashes(job.Schedule!.Cron, job.Name);
        CronFormat format = CountFields(text) == FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard;
        string[] parts =
            view.Cluster is { FeatureLevel: >= FeatureLevels.Second } ? CronFields.SplitDays(text) : [text];
        return [.. parts.Select(part => CronExpression.Parse(part, format))];
    }

    private static int CountFields(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length;
}
