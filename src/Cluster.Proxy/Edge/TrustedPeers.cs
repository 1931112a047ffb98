using Cluster.Model.Routes.Edge;
using Cluster.Proxy.Routing;

namespace Cluster.Proxy.Edge;

/// <summary>The peers that may report a client's address. Immutable.</summary>
/// <param name="Forwarders">With X-Forwarded-For.</param>
/// <param name="Senders">With the PROXY protocol.</param>
internal sealed record TrustedPeers(Subnets Forwarders, Subnets Senders)
{
    public static TrustedPeers Of(ProxySettings settings) =>
        new(new(settings.TrustedProxies), new(settings.ProxyProtocolPeers));

    /// <summary>Returns the peers for routes from labels on a port, or null if Traefik's configuration adds none.</summary>
    public static TrustedPeers? OfLabels(ProxyAssignment assigned, int port)
    {
        if (assigned.EntryPoints.FirstOrDefault(entry => entry.Port == port) is not { } entryPoint)
        {
            return null;
        }

        return new(
            new(assigned.Settings.TrustedProxies.Concat(entryPoint.TrustedProxies.Where(IsValid))),
            new(assigned.Settings.ProxyProtocolPeers.Concat(entryPoint.ProxyProtocolPeers.Where(IsValid)))
        );

        static bool IsValid(string entry) => PeerList.FindProblem(entry) is null;
    }
}
