using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Time;

namespace Cluster.Dashboard;

/// <summary>Reads something for the page, given the parameters of the request's address.</summary>
internal delegate Task<JsonNode> InsightRead(
    ClusterConnection daemon, Func<string, string?> query, CancellationToken ct);

/// <summary>
/// Serves <c>metrics.js</c>, <c>timeline.js</c> and <c>request-path.js</c>. Times are milliseconds since 1970.
/// </summary>
internal static class InsightJson
{
    private const int Points = 144;

    /// <summary>Returns null if the path is not one of these.</summary>
    public static InsightRead? Find(string path) => path switch
    {
        "figures" => FiguresAsync,
        "usage" => UsageAsync,
        "timeline" => TimelineAsync,
        "way" => WaysAsync,
        _ => null,
    };

    private static async Task<JsonNode> FiguresAsync(
        ClusterConnection daemon, Func<string, string?> query, CancellationToken ct)
    {
        if (!int.TryParse(query("seconds") ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out int seconds))
            throw new PageError($"'{query("seconds")}' is not a number of seconds");
        ReadFiguresRequest request = new()
        {
            Node = query("node") ?? "", Service = query("service") ?? "", Task = query("task") ?? "", Seconds = seconds,
            Points = Points,
        };
        ReadFiguresResponse read =
            await daemon.CallAsync(() => daemon.Insight.ReadFiguresAsync(request, daemon.Soon(ct)));
        JsonNode?[] points = new JsonNode?[read.Steps];
        foreach (FigurePoint point in read.Points) points[point.Step] = Of(point.Figures);
        JsonObject json = Of(read.Coverage);
        (json["from"], json["step"], json["points"]) =
            (Time(read.FromTicks), read.StepSeconds * 1000, new JsonArray(points));
        return json;
    }

    private static async Task<JsonNode> UsageAsync(
        ClusterConnection daemon, Func<string, string?> query, CancellationToken ct)
    {
        ReadPresentUsageRequest request = new() { TasksOf = query("tasks") ?? "" };
        ReadPresentUsageResponse read =
            await daemon.CallAsync(() => daemon.Insight.ReadPresentUsageAsync(request, daemon.Soon(ct)));
        JsonObject json = Of(read.Coverage);
        (json["nodes"], json["services"], json["tasks"]) = (ById(read.Nodes), ById(read.Services), ById(read.Tasks));
        return json;

        static JsonObject ById(IDictionary<string, UsageFigures> all) =>
            new(all.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)Of(one.Value))));
    }

    private static async Task<JsonNode> TimelineAsync(
        ClusterConnection daemon, Func<string, string?> query, CancellationToken ct)
    {
        ReadTimelinesRequest request = new() { TaskIds = { query("task") ?? "" } };
        TaskTimeline timeline =
            (await daemon.CallAsync(() => daemon.Insight.ReadTimelinesAsync(request, daemon.Soon(ct))))
                .Timelines.FirstOrDefault()
            ?? throw new PageError("this task no longer exists");
        return new JsonObject
        {
            ["isPartial"] = timeline.IsPartial,
            ["hasEnded"] = timeline.HasEnded,
            ["steps"] = List(timeline.Steps, static step =>
                new() { ["name"] = step.Name, ["at"] = Time(step.AtTicks), ["detail"] = step.Detail }),
        };
    }

    private static async Task<JsonNode> WaysAsync(
        ClusterConnection daemon, Func<string, string?> query, CancellationToken ct)
    {
        TraceWaysRequest request = new() { Service = query("service") ?? "", Node = query("node") ?? "" };
        TraceWaysResponse trace = await daemon.CallAsync(() => daemon.Insight.TraceWaysAsync(request, daemon.Soon(ct)));
        return new JsonObject
        {
            ["node"] = trace.NodeId,
            ["address"] = trace.NodeAddress,
            ["problems"] = JsonText.Of(trace.Problems),
            ["ways"] = List(trace.Ways, static way => new()
            {
                ["protocol"] = way.Protocol.ToString().ToLowerInvariant(),
                ["port"] = way.Port,
                ["kind"] = way.Kind.ToString().ToLowerInvariant(),
                ["keepsClients"] = way.KeepsClients,
                ["rules"] = List(way.Rules, Of),
                ["targets"] = List(way.Targets, Of),
                ["problems"] = JsonText.Of(way.Problems),
            }),
        };
    }

    private static JsonObject Of(WayTarget target) => new()
    {
        ["address"] = target.Address,
        ["port"] = target.Port,
        ["share"] = float.IsFinite(target.Share) ? target.Share : 0,
        ["tunnelTo"] = target.TunnelTo,
        ["node"] = target.NodeId,
        ["task"] = target.TaskId,
        ["taskAddress"] = target.TaskAddress,
        ["rules"] = List(target.Rules, Of),
        ["problem"] = target.Problem,
    };

    private static JsonObject Of(KernelRule rule) => new() { ["place"] = rule.Place, ["text"] = rule.Text };

    private static JsonObject Of(NodeCoverage coverage) =>
        new() { ["silent"] = JsonText.Of(coverage.Silent), ["notAsked"] = coverage.NotAsked };

    /// <summary>Figures that are zero are left out.</summary>
    private static JsonObject Of(UsageFigures f)
    {
        (string Name, float Value, int Digits)[] all =
        [
            ("cpus", f.Cpus, 4), ("cpuLimit", f.CpuLimit, 2), ("memory", f.MemoryBytes, 0),
            ("memoryLimit", f.MemoryLimitBytes, 0), ("received", f.ReceivedBytes, 0), ("sent", f.SentBytes, 0),
            ("read", f.ReadBytes, 0), ("written", f.WrittenBytes, 0), ("requests", f.Requests, 3),
            ("errors", f.Errors, 3),
            ("diskUsed", f.DiskUsedBytes, 0), ("disk", f.DiskBytes, 0),
        ];
        return new JsonObject(all.Where(static one => one.Value > 0)
            .Select(static one => KeyValuePair.Create(one.Name, (JsonNode?)Math.Round(one.Value, one.Digits))));
    }

    private static JsonArray List<T>(IEnumerable<T> items, Func<T, JsonObject> convert) =>
        new([.. items.Select(convert)]);

    private static long? Time(long ticks) => ObjectJson.Milliseconds(new ClusterTime(ticks));
}
