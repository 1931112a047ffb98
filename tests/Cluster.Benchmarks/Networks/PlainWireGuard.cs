using System.Net;
using Cluster.LabTests.Network.Hosts;
using Cluster.Network.Encryption;

namespace Cluster.Benchmarks.Networks;

/// <summary>
/// Two machines with WireGuard between them, set up by hand, without containers or rules. It uses the implementation
/// that nodes use: the kernel's, or else wireguard-go.
/// </summary>
internal sealed class PlainWireGuard(TestHost client, TestHost server) : IAsyncDisposable
{
    public static readonly IPAddress ServerAddress = IPAddress.Parse("10.7.0.2");

    private const int Port = 51820;

    /// <summary>The most that Ethernet's 1500 bytes allow over IPv4.</summary>
    private const int Mtu = 1440;

    private static readonly IPAddress ClientAddress = IPAddress.Parse("10.7.0.1");

    public async Task StartAsync()
    {
        NodeKey clientKey = NodeKey.Create(Port, DateTimeOffset.UnixEpoch);
        NodeKey serverKey = NodeKey.Create(Port, DateTimeOffset.UnixEpoch);
        await ConfigureAsync(client, ClientAddress, clientKey, server, serverKey);
        await ConfigureAsync(server, ServerAddress, serverKey, client, clientKey);
    }

    /// <summary>wireguard-go ends with its device.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (TestHost host in (TestHost[])[client, server])
            await host.Thread.RunScriptAsync($"ip link delete {DeviceOf(host)} || true");
    }

    /// <summary>Unique on this machine, because wireguard-go names a socket file after it.</summary>
    private static string DeviceOf(TestHost host) => $"wg{Environment.ProcessId}-{host.Address.GetAddressBytes()[^1]}";

    private static Task ConfigureAsync(TestHost host, IPAddress inside, NodeKey key, TestHost peer, NodeKey peerKey)
    {
        string device = DeviceOf(host);
        return host.Thread.RunScriptAsync(
            $"""
            ip link add {device} type wireguard 2>/dev/null || wireguard-go {device} >/dev/null 2>&1
            echo {key.Secret} | wg set {device} private-key /dev/stdin listen-port {Port} \
                peer {peerKey.Public} endpoint {peer.Address}:{Port} allowed-ips 10.7.0.0/24
            ip address add {inside}/24 dev {device}
            ip link set {device} mtu {Mtu} up
            """
        );
    }
}
