using System.Text.Json;
using Cluster.Control.NodeFailures;

namespace Cluster.Manager.NodeFailures;

/// <summary>Turns forecasts into the messages of the API.</summary>
internal static class ForecastMessages
{
    public const int MaxListed = 1_000;

    public static V1.FailureForecast ToProto(this FailureForecast forecast) =>
        new()
        {
            Nodes = { forecast.Nodes.Select(static node => node.Name) },
            Quorum = new()
            {
                Holds = forecast.Quorum.Holds,
                Voters = forecast.Quorum.Voters,
                Remaining = forecast.Quorum.Remaining,
                Needed = forecast.Quorum.Needed,
            },
            Services = { forecast.Services.Take(MaxListed).Select(ToProto) },
            Volumes = { forecast.Volumes.Take(MaxListed).Select(ToProto) },
            Truncated = Math.Max(forecast.Services.Count, forecast.Volumes.Count) > MaxListed,
        };

    private static V1.ServiceForecast ToProto(ServiceForecast service) =>
        new()
        {
            Id = service.Service.Id.ToString(),
            Name = service.Service.Spec.Name,
            Effect = WordOf(service.Effect),
            Outage = service.IsOutage,
            RunningBefore = service.Before,
            RunningAfter = service.After,
            Targets = { service.Targets.CountBy(static node => node).ToDictionary() },
            Reasons = { service.Reasons },
            Notes = { service.Notes },
            DependsOnTiming = service.DependsOnTiming,
        };

    private static V1.VolumeForecast ToProto(VolumeForecast volume)
    {
        V1.VolumeForecast message = new()
        {
            Name = volume.Name,
            Node = volume.Node,
            Effect = WordOf(volume.Effect),
            Outage = volume.IsOutage,
            Target = volume.Target,
            Source = WordOf(volume.Source),
            IntervalSeconds = SecondsOf(volume.Interval),
            Reasons = { volume.Reasons },
            DependsOnTiming = volume.DependsOnTiming,
        };
        if (volume.Loss is { } loss)
        {
            message.LostSeconds = SecondsOf(loss);
        }

        return message;
    }

    private static long SecondsOf(TimeSpan time) => (long)Math.Ceiling(time.TotalSeconds);

    private static string WordOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}
