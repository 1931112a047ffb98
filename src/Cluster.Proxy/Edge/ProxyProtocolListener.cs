using Cluster.Proxy.Http;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Proxy.Edge;

/// <summary>
/// The first step of every connection to a port. It replaces the addresses of a listed peer by those of its PROXY header.
/// Nothing is read from other peers, so protocols in which the server speaks first are not delayed.
/// </summary>
internal sealed class ProxyProtocolListener(
    int port,
    Func<EdgePolicy> policy,
    Action<ConnectionContext, string> logRefusal,
    TimeProvider time
)
{
    public const string OnlyForLabels =
        "Traefik's proxyProtocol.trustedIPs count only for routes from labels: see 'cluster route config --proxy-protocol-from'";

    /// <summary>Whether the connection's addresses come from a peer that only Traefik's configuration lists.</summary>
    public static bool IsOnlyForLabels(IFeatureCollection features) =>
        features.Get<IConnectionItemsFeature>()?.Items.ContainsKey(OnlyForLabels) == true;

    public Task AcceptAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        // All requests of the connection share this address, which caches its text.
        IPEndPoint peer = Unmapped((IPEndPoint)connection.RemoteEndPoint!);
        connection.RemoteEndPoint = peer;
        EdgePolicy edge = policy();
        return edge.ForLabels(port).Senders.Contains(peer.Address)
            ? ReadHeaderAsync(connection, edge, next)
            : next(connection);
    }

    private static IPEndPoint Unmapped(IPEndPoint endpoint) =>
        new(RequestHandler.Unmapped(endpoint.Address), endpoint.Port);

    private async Task ReadHeaderAsync(ConnectionContext connection, EdgePolicy edge, ConnectionDelegate next)
    {
        bool isForAllRoutes = edge.ForAllRoutes.Senders.Contains(((IPEndPoint)connection.RemoteEndPoint!).Address);
        switch (await ProxyHeaderReader.ReadAsync(connection.Transport.Input, time))
        {
            case ProxyHeader.Incomplete:
                return;
            case ProxyHeader.Refused refused:
                logRefusal(connection, refused.Reason);
                return;

            // Its clients would count as the balancer. Balancers differ in whether their health checks have a header.
            case ProxyHeader.Absent when isForAllRoutes && port != edge.HealthPort:
                logRefusal(connection, "the peer is listed in --proxy-protocol-from, but sent no PROXY header");
                return;
            case ProxyHeader.Complete { Source: { } source, Destination: { } destination }:
                connection.RemoteEndPoint = Unmapped(source);
                connection.LocalEndPoint = Unmapped(destination);
                if (!isForAllRoutes)
                {
                    connection.Items[OnlyForLabels] = true;
                }

                break;
        }

        await next(connection);
    }
}
