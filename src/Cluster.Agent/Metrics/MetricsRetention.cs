namespace Cluster.Agent.Metrics;

/// <summary>Decides how much of the <see cref="MetricsHistory"/> a node keeps. Pure.</summary>
internal static class MetricsRetention
{
    /// <summary>The number of hourly files that are kept in addition to the current one.</summary>
    public const int KeptHours = 24;

    /// <summary>
    /// Returns the stored hours to delete: all but those nearest to the current hour. Files are counted rather than
    /// compared with a maximum age, so a clock that is wrong for a moment costs only one of them.
    /// </summary>
    public static IEnumerable<long> FindExpired(IEnumerable<long> storedHours, long currentHour) =>
        storedHours.Where(hour => hour != currentHour).OrderBy(hour => Math.Abs(hour - currentHour)).Skip(KeptHours);
}
