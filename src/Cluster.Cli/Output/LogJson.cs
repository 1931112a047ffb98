using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.Cli.Output;

/// <summary>A line of <c>logs --format</c>.</summary>
internal static class LogJson
{
    /// <param name="first">The first part of the line.</param>
    /// <param name="message">The whole line, without its end.</param>
    /// <param name="hasDetails">Whether the user has asked for the labels and variables of the container.</param>
    public static JsonObject Of(LogLine first, LogOrigin origin, string message, bool hasDetails) =>
        new()
        {
            ["Time"] = HumanText.Rfc3339(new ClusterTime(first.AtTicks)),
            ["Service"] = origin.Service,
            ["Slot"] = origin.Slot,
            ["Task"] = origin.Task,
            ["Node"] = origin.Node,
            ["Container"] = origin.Container,
            ["Stream"] = first.Stream == LogStream.Stderr ? "stderr" : "stdout",
            ["Message"] = message,
            ["Details"] = DetailsOf(hasDetails ? first.Details : ""),
        };

    private static JsonObject DetailsOf(string details)
    {
        JsonObject json = [];
        foreach (string detail in details.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            string[] parts = detail.Split('=', 2);
            json[Uri.UnescapeDataString(parts[0])] = Uri.UnescapeDataString(parts.ElementAtOrDefault(1) ?? "");
        }

        return json;
    }
}
