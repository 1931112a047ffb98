using System.Collections.Immutable;
using System.Globalization;

namespace Cluster.Backups.Catalog;

/// <summary>
/// Selects the backups to keep, as restic's <c>--keep</c> options do: for each period, the newest backup of the last
/// N periods that have one. restic cannot apply them itself, because a cluster backup is several snapshots. Pure.
/// </summary>
/// <param name="Counts">The number of backups to keep, by the name of the period.</param>
internal sealed record RetentionPolicy(ImmutableDictionary<string, int> Counts)
{
    public static readonly ImmutableArray<string> Periods = ["last", "hourly", "daily", "weekly", "monthly", "yearly"];

    public static readonly RetentionPolicy Default = Parse("last=3,daily=7,weekly=4,monthly=6");

    /// <summary>Reads the format of <see cref="ToString"/>.</summary>
    public static RetentionPolicy Parse(string text)
    {
        ImmutableDictionary<string, int> counts = ImmutableDictionary<string, int>.Empty;
        foreach (string rule in text.Split(','))
        {
            if (
                rule.Split('=') is not [var period, var number]
                || !Periods.Contains(period)
                || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int count)
            )
            {
                throw new CliException($"'{text}' is not a retention policy: expected rules such as daily=7,weekly=4");
            }

            counts = counts.SetItem(period, count);
        }

        return new RetentionPolicy(counts);
    }

    /// <summary>Returns the items to keep. The newest one is always among them.</summary>
    public HashSet<T> Select<T>(IEnumerable<T> items, Func<T, DateTimeOffset> timeOf)
    {
        T[] newestFirst = [.. items.OrderByDescending(timeOf)];
        HashSet<T> kept = [.. newestFirst.Take(1)];
        foreach ((string period, int count) in Counts)
        {
            kept.UnionWith(newestFirst.DistinctBy(item => BucketOf(period, timeOf(item).UtcDateTime)).Take(count));
        }

        return kept;
    }

    /// <summary>Returns the options of <c>restic forget</c>, which suit backups that are one snapshot each.</summary>
    public string[] ToResticOptions() =>
        [.. Periods.Where(Counts.ContainsKey).Select(period => $"--keep-{period}={Counts[period]}")];

    public override string ToString() =>
        string.Join(',', Periods.Where(Counts.ContainsKey).Select(period => $"{period}={Counts[period]}"));

    private static long BucketOf(string period, DateTime time) =>
        period switch
        {
            "hourly" => time.Ticks / TimeSpan.TicksPerHour,
            "daily" => time.Date.Ticks,
            "weekly" => (ISOWeek.GetYear(time) * 100) + ISOWeek.GetWeekOfYear(time),
            "monthly" => (time.Year * 100) + time.Month,
            "yearly" => time.Year,
            _ => time.Ticks,
        };
}
