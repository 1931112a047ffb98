using System.Globalization;
using Cluster.Model.Time;

namespace Cluster.Cli.CommandLine;

/// <summary>A time as Docker's <c>--since</c> takes it: RFC 3339, also without a zone, seconds since 1970, or a duration before now.</summary>
internal static class PointInTime
{
    public const string Forms = "2026-01-02T15:04:05 (add Z for UTC), a Unix timestamp, or a relative duration such as 10m";

    /// <summary>Returns none if the flag was not given.</summary>
    public static ClusterTime Parse(string flag, string? text, TimeProvider time)
    {
        if (text is null) return default;
        if (GoDuration.Parse(text) is { IsOk: true, Value: var ago }) return ClusterTime.FromUtc(time.GetUtcNow() - ago);
        if (double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double seconds) && seconds < 1e11)
            return ClusterTime.FromUtc(DateTimeOffset.UnixEpoch.AddSeconds(seconds));
        if (!DateTime.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal, out DateTime at))
            throw new CliException($"{flag} '{text}' is not a time: write {Forms}");

        // As in Docker, a time without a zone is in the caller's zone.
        TimeSpan ahead = at.Kind == DateTimeKind.Unspecified ? time.LocalTimeZone.GetUtcOffset(at) : TimeSpan.Zero;
        return new ClusterTime(Math.Max(0, at.Ticks - ahead.Ticks));
    }
}
