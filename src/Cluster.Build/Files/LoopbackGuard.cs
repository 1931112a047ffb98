using System.Net;
using System.Net.Sockets;

namespace Cluster.Build.Files;

/// <summary>
/// Opens the connections of a download that must not reach the node's loopback. It judges the resolved addresses of
/// each connection, so neither a name nor a redirect leads there.
/// </summary>
/// <param name="proxy">The HTTP proxy of the download, which may be on the loopback. Null if there is none.</param>
/// <param name="deniesPrivate">Also denies private addresses, at which the node reaches the containers of all stacks.</param>
internal sealed class LoopbackGuard(Uri? proxy, bool deniesPrivate)
{
    private static readonly IPNetwork[] PrivateNetworks =
    [
        IPNetwork.Parse("10.0.0.0/8"),
        IPNetwork.Parse("100.64.0.0/10"),
        IPNetwork.Parse("169.254.0.0/16"),
        IPNetwork.Parse("172.16.0.0/12"),
        IPNetwork.Parse("192.168.0.0/16"),
        IPNetwork.Parse("fc00::/7"),
        IPNetwork.Parse("fe80::/10"),
    ];

    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken ct)
    {
        DnsEndPoint server = context.DnsEndPoint;
        IPAddress[] addresses = IPAddress.TryParse(server.Host, out IPAddress? literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(server.Host, ct);
        bool isProxy = proxy is not null && proxy.Host == server.Host && proxy.Port == server.Port;
        if (!isProxy && deniesPrivate && addresses.Any(static address => IsLoopback(address) || IsPrivate(address)))
        {
            throw new HttpRequestException(
                $"{server.Host} has a private address, and the download would come from the node itself: "
                    + "download in a RUN step, or use an identity with --grant host"
            );
        }

        if (!isProxy && addresses.Any(IsLoopback))
        {
            throw new HttpRequestException(
                $"{server.Host} is the node's loopback, which a repository can reach only with --git-allow-host-access"
            );
        }

        Socket socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, server.Port, ct);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static bool IsPrivate(IPAddress address) =>
        PrivateNetworks.Any(network => network.Contains(Plain(address)));

    private static IPAddress Plain(IPAddress address) =>
        address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : new IPAddress(address.GetAddressBytes());

    /// <summary>Linux also takes the unspecified address for the loopback.</summary>
    private static bool IsLoopback(IPAddress address)
    {
        IPAddress plain = Plain(address);
        return IPAddress.IsLoopback(plain) || plain.Equals(IPAddress.Any) || plain.Equals(IPAddress.IPv6Any);
    }
}
