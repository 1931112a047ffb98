using Cluster.Api.RouteLogs;
using Cluster.Proxy.RouteLogs;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.RouteLogs;

/// <summary>The access log of one node, in a temporary directory.</summary>
internal sealed class StoredLog : IDisposable
{
    public string Location { get; } = Directory.CreateTempSubdirectory("route-logs").FullName;

    public static Task SearchAsync(
        string directory,
        V1.NodeRouteLogQuery query,
        Func<V1.RouteLogBatch, Task> send,
        CancellationToken ct
    ) =>
        new AccessLogSearch(query, RouteLogFilter.Of(query.Request).Value, send, TimeProvider.System).RunAsync(
            directory,
            ct
        );

    public static string PathsOf(V1.RouteLogBatch batch) => string.Join(' ', batch.Entries.Select(entry => entry.Path));

    /// <summary>Each buffer writes as a proxy of its own does.</summary>
    public EntryBuffer Open(V1.RouteLogKind kind = default) => new(new(Location, kind), TimeProvider.System);

    public void Add(string path, int status = 200)
    {
        EntryBuffer buffer = Open((V1.RouteLogKind)Math.Max(0, (status / 100) - 3));
        buffer.Add(new() { Path = path, Status = status });
        buffer.Flush();
    }

    public async Task<V1.RouteLogBatch> ReadAsync(V1.SubscribeRouteLogsRequest? request = null)
    {
        V1.RouteLogBatch all = new();
        await SearchAsync(
            Location,
            new() { Request = request ?? new() },
            batch =>
            {
                all.MergeFrom(batch);
                return Task.CompletedTask;
            },
            CancellationToken.None
        );
        return all;
    }

    public void Dispose() => Directory.Delete(Location, recursive: true);
}
