using Cluster.Api.RouteLogs;
using Cluster.Api.V1;

namespace Cluster.Dashboard.RouteLogs;

/// <summary>Streams the latest matching entries of the access log, and then follows it.</summary>
internal static class RouteLogFeed
{
    /// <summary>As many as the page keeps.</summary>
    private const int LastEntries = 1000;

    /// <param name="page">May have <c>host</c>, <c>status</c>, <c>service</c> and <c>node</c>.</param>
    public static async Task RunAsync(
        ClusterConnection daemon,
        EventStream events,
        PageExchange page,
        CancellationToken ct
    )
    {
        SubscribeRouteLogsRequest request = new()
        {
            Follow = true,
            Tail = LastEntries,
            Nodes = { Given("node") },
            Selection = new()
            {
                Host = page.Query("host") ?? "",
                Statuses = { Given("status") },
                Services = { Given("service") },
            },
        };
        await events.SendAsync("begin", new JsonObject(), ct);
        await daemon.ReadRouteLogsAsync(request, SendAsync, ct);

        string[] Given(string name) => page.Query(name) is { Length: > 0 } value ? [value] : [];

        Task SendAsync(RouteLogBatch batch)
        {
            bool hasNews = batch.CaughtUp || batch.Entries.Count + batch.Warnings.Count > 0;
            return hasNews ? events.SendAsync("entries", ToJson(batch), ct) : Task.CompletedTask;
        }
    }

    private static JsonObject ToJson(RouteLogBatch batch) =>
        new()
        {
            ["entries"] = new JsonArray([.. batch.Entries.Select(ToJson)]),
            ["notes"] = JsonText.Of(batch.Warnings),
            ["isCaughtUp"] = batch.CaughtUp,
        };

    private static JsonObject ToJson(RouteLogEntry entry) =>
        new()
        {
            ["id"] = $"{entry.NodeId} {entry.Kind} {entry.NextOffset}",
            ["at"] = ObjectJson.Milliseconds(entry.AtTicks),
            ["kind"] = (int)entry.Kind,
            ["node"] = entry.NodeId,
            ["client"] = entry.Client,
            ["method"] = entry.Method,
            ["url"] = entry.Scheme == "tcp" ? entry.Host : $"{entry.Scheme}://{entry.Host}{entry.Path}",
            ["protocol"] = entry.Protocol,
            ["status"] = entry.Status,
            ["bytes"] = entry.Bytes,
            ["milliseconds"] = TimeSpan.FromTicks(entry.DurationTicks).TotalMilliseconds,
            ["userAgent"] = entry.UserAgent,
            ["service"] = entry.Service,
            ["task"] = entry.TaskId,
            ["reason"] = entry.Reason,
        };
}
