using Cluster.Model.Routes;

namespace Cluster.Agent.Routes;

/// <summary>
/// The node's proxy for routes. It is level-triggered: only the newest routes and secrets count, and it keeps those of
/// an earlier clusterd until it is given others. Thread-safe; only reading counters waits for its process.
/// </summary>
public interface IRouteProxy
{
    /// <summary>The proxy runs only while there are routes.</summary>
    void UseRoutes(ValueList<RoutedService> services);

    /// <summary>Tells the health endpoint what the node can reach. Called whenever a verdict or the table changes.</summary>
    void UsePaths(Model.Paths.NodePaths paths);

    /// <param name="secrets">All secrets of sites, each with its <see cref="SecretContent.SiteName"/>.</param>
    void UseSecrets(IReadOnlyList<SecretContent> secrets);

    /// <summary>Makes the health endpoint fail, and waits for load balancers to notice. Without one it returns at once.</summary>
    Task AnnounceStopAsync(CancellationToken ct);

    /// <summary>Returns what the proxy said last, without counters.</summary>
    Api.V1.ProxyStatus Status { get; }

    /// <summary>
    /// Raised when a request begins to wait for a service that has no task. A handler must not block.
    /// </summary>
    event Action? RequestWaits;

    /// <summary>Has the proxy send test requests to these tasks when it is next asked. Later counters have the results.</summary>
    void Probe(IReadOnlyList<string> taskIds);

    /// <summary>Names the services whose responses decide about an update now. Ejecting their tasks would hide failures.</summary>
    void UseJudgedServices(IReadOnlyList<string> names);

    /// <summary>Reads the access log, also while no proxy runs.</summary>
    Task SearchLogAsync(
        Api.V1.NodeRouteLogQuery query, Api.RouteLogs.RouteLogFilter filter, Func<Api.V1.RouteLogBatch, Task> send, CancellationToken ct);

    /// <summary>Asks the proxy for its counters. Returns null without routes, or if it does not answer soon.</summary>
    Task<Api.V1.ProxyStatus?> ReadCountersAsync(CancellationToken ct);
}
