using System.Net;
using Cluster.LabTests.Network.Hosts;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks.Networks;

/// <summary>
/// What an overlay network is compared with: two machines with a container each and a VXLAN between them, as one makes it by hand. There are no
/// rules of its own, and nothing that holds when a third machine comes.
/// </summary>
internal sealed class PlainVxlan : IAsyncDisposable
{
    /// <summary>Ethernet's 1500 without what a VXLAN puts around a packet.</summary>
    private const int Mtu = 1450;

    private readonly List<NamespaceThread> _containers = [];

    private PlainVxlan()
    {
    }

    public SafeFileHandle Client => _containers[0].Namespace;

    public SafeFileHandle Server => _containers[1].Namespace;

    public static IPAddress ServerAddress => AddressOf(2);

    /// <param name="one">The client's machine.</param>
    /// <param name="other">The server's, on the same LAN.</param>
    public static async Task<PlainVxlan> StartAsync(TestHost one, TestHost other)
    {
        PlainVxlan plain = new();
        foreach ((byte number, TestHost here, TestHost there) in new[] { ((byte)1, one, other), ((byte)2, other, one) })
        {
            NamespaceThread container = await TestHost.StartThreadAsync("plain container");
            plain._containers.Add(container);
            await here.Thread.RunScriptAsync($"""
                ip link add bridge type bridge
                ip link add tunnel type vxlan id 42 local {here.Address} remote {there.Address} dstport 4789
                ip link add cable mtu {Mtu} type veth peer name eth0 mtu {Mtu} netns {container.Path()}
                ip link set tunnel master bridge up
                ip link set cable master bridge up
                ip link set bridge up
                """);
            await container.RunScriptAsync($"""
                ip address add {AddressOf(number)}/24 dev eth0
                ip link set eth0 up
                """);
        }

        return plain;
    }

    public ValueTask DisposeAsync()
    {
        foreach (NamespaceThread thread in _containers) thread.Dispose();
        return ValueTask.CompletedTask;
    }

    private static IPAddress AddressOf(byte number) => new([10, 9, 0, number]);
}
