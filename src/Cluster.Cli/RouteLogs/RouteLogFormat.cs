using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.Cli.RouteLogs;

/// <summary>Formats access log entries. Visitors choose much of the text, so none of it can begin a line or a field.</summary>
internal static class RouteLogFormat
{
    public static string ToLine(RouteLogEntry entry)
    {
        string[] fields =
        [
            new ClusterTime(entry.AtTicks)
                .ToUtc()
                .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
            entry.Node,
            entry.Client,
            entry.Status > 0 ? entry.Status.ToString(CultureInfo.InvariantCulture) : "",
            entry.Method,
            entry.Scheme == "tcp" ? entry.Host : $"{entry.Scheme}://{entry.Host}{entry.Path}",
            entry.Protocol,
            string.Create(CultureInfo.InvariantCulture, $"{entry.Bytes}B"),
            string.Create(CultureInfo.InvariantCulture, $"{MillisecondsOf(entry):0.0}ms"),
            entry.Service,
            entry.TaskId.All(char.IsAsciiLetterOrDigit) ? HumanText.ShortId(entry.TaskId) : entry.TaskId,
        ];
        string line = $"{string.Join(' ', fields.Select(Word))} {Quote(entry.UserAgent)}";
        return Visible.Value(entry.Reason.Length > 0 ? $"{line} reason={Quote(entry.Reason)}" : line);
    }

    public static JsonObject ToJson(RouteLogEntry entry) =>
        new()
        {
            ["Time"] = new ClusterTime(entry.AtTicks).ToString(),
            ["Node"] = entry.Node,
            ["Client"] = entry.Client,
            ["Scheme"] = entry.Scheme,
            ["Host"] = entry.Host,
            ["Method"] = entry.Method,
            ["Path"] = entry.Path,
            ["Protocol"] = entry.Protocol,
            ["Status"] = entry.Status,
            ["Bytes"] = entry.Bytes,
            ["DurationMs"] = MillisecondsOf(entry),
            ["UserAgent"] = entry.UserAgent,
            ["Service"] = entry.Service,
            ["Task"] = entry.TaskId,
            ["Reason"] = entry.Reason,
        };

    private static double MillisecondsOf(RouteLogEntry entry) =>
        Math.Round(TimeSpan.FromTicks(entry.DurationTicks).TotalMilliseconds, 3);

    private static string Word(string text) =>
        text.Length == 0
            ? "-"
            : text.Replace(" ", "%20", StringComparison.Ordinal).Replace("\"", "%22", StringComparison.Ordinal);

    private static string Quote(string text) =>
        '"'
        + text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
        + '"';
}
