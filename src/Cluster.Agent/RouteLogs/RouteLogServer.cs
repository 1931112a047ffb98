using Cluster.Agent.Logs;
using Cluster.Agent.Routes;
using Cluster.Agent.Runtime;
using Cluster.Api.RouteLogs;
using Google.Protobuf;

namespace Cluster.Agent.RouteLogs;

/// <summary>Responds to a manager's query of this node's access log.</summary>
internal static class RouteLogServer
{
    /// <param name="others">The number of other log searches that are open.</param>
    public static async Task<int> ServeAsync(
        IRouteProxy? proxy,
        Api.V1.NodeRouteLogQuery query,
        int others,
        IExecClient manager,
        CancellationToken ct
    )
    {
        // The manager takes an error before the first batch for that of an older version.
        await SendAsync(new());
        if (proxy is null)
        {
            throw new RuntimeException("it serves no routes", IsTemporary: false);
        }

        if (others >= LogPublisher.Limit)
        {
            throw new RuntimeException(
                $"it serves at most {LogPublisher.Limit} log requests at once",
                IsTemporary: true
            );
        }

        Result<RouteLogFilter> filter = RouteLogFilter.Of(query.Request ??= new());
        if (filter.Error is { } error)
        {
            throw new RuntimeException(error.Message, IsTemporary: false);
        }

        try
        {
            await proxy.SearchLogAsync(query, filter.Value, SendAsync, ct);
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException(e.Message, IsTemporary: true, e);
        }

        Task SendAsync(Api.V1.RouteLogBatch batch)
        {
            batch.FromNode = true;
            return manager.WriteAsync(ContainerStream.Stdout, batch.ToByteArray(), ct);
        }
    }
}
