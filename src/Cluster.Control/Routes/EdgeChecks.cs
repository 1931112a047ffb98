using Cluster.Control.Allocator;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Edge;

namespace Cluster.Control.Routes;

/// <summary>Checks the settings for load balancers and CDNs.</summary>
internal static class EdgeChecks
{
    /// <param name="view">The state before the change.</param>
    /// <param name="settings">The new settings.</param>
    public static ClusterError? Check(StoreView view, ProxySettings settings) =>
        CheckPeers("trusted proxies", settings.TrustedProxies)
        ?? CheckPeers("PROXY protocol peers", settings.ProxyProtocolPeers)
        ?? CheckHealthPort(view, settings.HealthPort);

    private static ClusterError? CheckPeers(string name, ValueList<string> peers)
    {
        if (peers.Count > PeerList.MaxEntries)
        {
            return ClusterError.Invalid($"{name}: {peers.Count} entries exceed the limit of {PeerList.MaxEntries}");
        }

        string? problem = peers.Select(PeerList.FindProblem).FirstOrDefault(static found => found is not null);
        return problem is null ? null : ClusterError.Invalid($"{name}: {problem}");
    }

    private static ClusterError? CheckHealthPort(StoreView view, int port)
    {
        if (port == 0 || port == RouteCommands.SettingsOf(view).Proxy.HealthPort)
        {
            return null;
        }

        if (port is < 0 or > ushort.MaxValue)
        {
            return ClusterError.Invalid($"health port {port} is not between 1 and {ushort.MaxValue}");
        }

        return UseOf(view, port) is { } use
            ? ClusterError.FailedPrecondition($"health port {port} is needed for {use}: choose another port")
            : null;
    }

    private static string? UseOf(StoreView view, int port)
    {
        if (port is RouteSpec.HttpPort or RouteSpec.HttpsPort)
        {
            return "sites";
        }

        if (port is >= HostPortClaims.FirstDynamic and <= HostPortClaims.LastDynamic)
        {
            return $"published ports ({HostPortClaims.FirstDynamic}-{HostPortClaims.LastDynamic})";
        }

        if (view.Services.FirstOrDefault(service => !service.Removing && Uses(service.Spec, port)) is { } user)
        {
            return $"service {user.Spec.Name}";
        }

        NodeRecord? manager = view.Nodes.FirstOrDefault(node =>
            node.Manager?.Address.EndsWith($":{port}", StringComparison.Ordinal) == true
        );
        return manager is null ? PublishedPortPool.OwnUseOf(view, port) : $"manager {manager.Name}";
    }

    private static bool Uses(ServiceSpec spec, int port) =>
        spec.Ports.Any(published => published.PublishedPort == port) || spec.Routes.Any(route => route.TcpPort == port);
}
