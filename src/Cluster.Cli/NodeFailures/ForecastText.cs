using Cluster.Api.NodeFailures;
using Cluster.Api.V1;

namespace Cluster.Cli.NodeFailures;

/// <summary>A forecast for people: a line for each service and volume, with the details below it.</summary>
internal static class ForecastText
{
    private const int MaxTargets = 8;
    private const string Timing = "depends on which volume fails over first; this is the worst result found";

    public static IEnumerable<string> Of(FailureForecast forecast)
    {
        QuorumForecast quorum = forecast.Quorum;
        List<string> lines =
        [
            $"without {string.Join(", ", forecast.Nodes)}: {(forecast.IsOutage() ? "outage" : "no outage")}",
            $"quorum: {(quorum.Holds ? "holds" : "lost")}, with {quorum.Remaining} of {quorum.Voters} managers ({quorum.Needed} needed)",
        ];
        if (!quorum.Holds)
        {
            lines.Add(
                "  other containers keep running, but nothing is rescheduled, and replicated volumes are fenced if they lose a replica"
            );
        }

        lines.AddRange(forecast.Services.SelectMany(Describe).DefaultIfEmpty("no service is affected"));
        lines.AddRange(forecast.Volumes.SelectMany(Describe));
        if (forecast.Truncated)
        {
            lines.Add("more are affected: name a stack or service to see them");
        }

        return lines;
    }

    private static IEnumerable<string> Describe(ServiceForecast service)
    {
        string head =
            $"service {service.Name}: {service.Effect}, {service.RunningAfter} of {service.RunningBefore} tasks run afterwards";
        if (service.Targets.Count > 0)
        {
            IEnumerable<string> targets = service
                .Targets.Take(MaxTargets)
                .Select(static one => $"{one.Value} to {one.Key}");
            string more = service.Targets.Count > MaxTargets ? ", ..." : "";
            head += $" ({string.Join(", ", targets)}{more})";
        }

        return Section(head, [.. service.Reasons, .. service.Notes], service.DependsOnTiming);
    }

    private static IEnumerable<string> Describe(VolumeForecast volume)
    {
        string effect = volume.Effect switch
        {
            "fails-over" => $"fails over to {volume.Target}, and loses {LossOf(volume)}",
            "idle" => $"fails over when a task needs it, and loses at most {LossOf(volume)}",
            "unavailable" => $"unavailable; if the node does not return, loses {LossOf(volume)}",
            "fenced" => "fenced until quorum returns, and loses no data",
            "loses-replica" => "loses a replica, but no data",
            _ => volume.Effect,
        };
        return Section($"volume {volume.Name} on {volume.Node}: {effect}", volume.Reasons, volume.DependsOnTiming);
    }

    private static string LossOf(VolumeForecast volume)
    {
        if (!volume.HasLostSeconds)
        {
            return "all data (no scheduled backup outside the node is known)";
        }

        string source =
            volume.Source == "backup"
                ? "since the last backup"
                : $"replicated every {Duration(volume.IntervalSeconds)}";
        return $"{Duration(volume.LostSeconds)} of writes ({source})";
    }

    private static string Duration(long seconds) => GoDuration.Format(TimeSpan.FromSeconds(seconds));

    private static IEnumerable<string> Section(string head, IEnumerable<string> details, bool dependsOnTiming) =>
        (dependsOnTiming ? details.Append(Timing) : details).Select(static line => "  " + line).Prepend(head);
}
