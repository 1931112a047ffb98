using System.Net;
using System.Net.Sockets;

namespace Cluster.Build.Files;

/// <summary>
/// Opens the connections of a download that must not reach the node's loopback. It judges the resolved addresses of
/// each connection, so neither a name nor a redirect leads there.
/// </summary>
/// <param name="proxy">The HTTP proxy of the download, which may be on the loopback. Null if there is none.</param>
internal sealed class LoopbackGuard(Uri? proxy)
{
    public async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken ct)
    {
        DnsEndPoint server = context.DnsEndPoint;
        IPAddress[] addresses = IPAddress.TryParse(server.Host, out IPAddress? literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(server.Host, ct);
        bool isProxy = proxy is not null && proxy.Host == server.Host && proxy.Port == server.Port;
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

    /// <summary>Linux also takes the unspecified address for the loopback.</summary>
    private static bool IsLoopback(IPAddress address)
    {
        IPAddress plain = address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : new IPAddress(address.GetAddressBytes());
        return IPAddress.IsLoopback(plain) || plain.Equals(IPAddress.Any) || plain.Equals(IPAddress.IPv6Any);
    }
}
