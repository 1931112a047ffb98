namespace Cluster.Proxy.Edge;

/// <summary>The settings for load balancers, in the form in which connections and requests use them. Immutable.</summary>
/// <param name="assigned">The settings.</param>
/// <param name="previous">The policy that this one replaces.</param>
internal sealed class EdgePolicy(ProxyAssignment assigned, EdgePolicy? previous = null)
{
    private readonly TrustedPeers? _ofHttpLabels = TrustedPeers.OfLabels(assigned, RouteSpec.HttpPort);
    private readonly TrustedPeers? _ofHttpsLabels = TrustedPeers.OfLabels(assigned, RouteSpec.HttpsPort);

    /// <summary>Whether an entry point has ever trusted peers. Their connections can outlive it.</summary>
    public bool HadEntryPoints { get; } = !assigned.EntryPoints.IsEmpty || previous?.HadEntryPoints == true;

    public int HealthPort { get; } = assigned.Settings.HealthPort;

    public TrustedPeers ForAllRoutes { get; } = TrustedPeers.Of(assigned.Settings);

    /// <summary>Returns the peers that routes from labels trust, which include those of all routes.</summary>
    public TrustedPeers ForLabels(int port) =>
        port switch
        {
            RouteSpec.HttpPort => _ofHttpLabels ?? ForAllRoutes,
            RouteSpec.HttpsPort => _ofHttpsLabels ?? ForAllRoutes,
            _ => ForAllRoutes,
        };
}
