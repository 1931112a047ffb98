namespace Cluster.Model.Routes.Edge;

/// <summary>The peers that one of Traefik's entry points trusts. They count only for routes from labels.</summary>
/// <param name="Port">The port of the nodes: 80 or 443.</param>
/// <param name="TrustedProxies">From forwardedHeaders.trustedIPs.</param>
/// <param name="ProxyProtocolPeers">From proxyProtocol.trustedIPs. As with Traefik, they may omit the header.</param>
public sealed record EntryPointTrust(int Port, ValueList<string> TrustedProxies, ValueList<string> ProxyProtocolPeers);
