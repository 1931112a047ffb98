using System.Globalization;

namespace Cluster.DockerFormat;

/// <summary>Formats durations as Docker does (docker/go-units): <c>About a minute</c>.</summary>
public static class DurationText
{
    public static string Of(TimeSpan duration)
    {
        long seconds = (long)duration.TotalSeconds;
        long hours = (long)(duration.TotalHours + 0.5);
        return seconds switch
        {
            < 1 => "Less than a second",
            1 => "1 second",
            < 60 => Text(seconds, "seconds"),
            < 120 => "About a minute",
            < 3600 => Text(seconds / 60, "minutes"),
            _ => hours switch
            {
                <= 1 => "About an hour",
                < 48 => Text(hours, "hours"),
                < 24 * 7 * 2 => Text(hours / 24, "days"),
                < 24 * 30 * 2 => Text(hours / 24 / 7, "weeks"),
                < 24 * 365 * 2 => Text(hours / 24 / 30, "months"),
                _ => Text((long)duration.TotalDays / 365, "years"),
            },
        };
    }

    private static string Text(long number, string unit) => $"{number.ToString(CultureInfo.InvariantCulture)} {unit}";
}
