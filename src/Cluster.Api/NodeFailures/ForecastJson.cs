using System.Text.Json.Nodes;
using Cluster.Api.V1;

namespace Cluster.Api.NodeFailures;

/// <summary>A forecast for <c>explain --format</c> and for the dashboard. Scripts rely on the names.</summary>
public static class ForecastJson
{
    public static JsonObject Of(FailureForecast forecast) =>
        new()
        {
            ["Nodes"] = ListOf(forecast.Nodes),
            ["Outage"] = forecast.IsOutage(),
            ["Quorum"] = new JsonObject
            {
                ["Holds"] = forecast.Quorum.Holds,
                ["Managers"] = forecast.Quorum.Voters,
                ["Remaining"] = forecast.Quorum.Remaining,
                ["Needed"] = forecast.Quorum.Needed,
            },
            ["Services"] = new JsonArray([.. forecast.Services.Select(Of)]),
            ["Volumes"] = new JsonArray([.. forecast.Volumes.Select(Of)]),
            ["Truncated"] = forecast.Truncated,
        };

    private static JsonObject Of(ServiceForecast service) =>
        new()
        {
            ["ID"] = service.Id,
            ["Name"] = service.Name,
            ["Effect"] = service.Effect,
            ["RunningBefore"] = service.RunningBefore,
            ["RunningAfter"] = service.RunningAfter,
            ["Targets"] = new JsonObject(
                service.Targets.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value))
            ),
            ["Reasons"] = ListOf(service.Reasons),
            ["Notes"] = ListOf(service.Notes),
            ["DependsOnTiming"] = service.DependsOnTiming,
        };

    private static JsonObject Of(VolumeForecast volume) =>
        new()
        {
            ["Name"] = volume.Name,
            ["Node"] = volume.Node,
            ["Effect"] = volume.Effect,
            ["Target"] = volume.Target,
            ["Source"] = volume.Source,
            ["LostSeconds"] = volume.HasLostSeconds ? volume.LostSeconds : null,
            ["IntervalSeconds"] = volume.IntervalSeconds,
            ["Reasons"] = ListOf(volume.Reasons),
            ["DependsOnTiming"] = volume.DependsOnTiming,
        };

    private static JsonArray ListOf(IEnumerable<string> texts) =>
        new([.. texts.Select(static text => (JsonNode?)text)]);
}
