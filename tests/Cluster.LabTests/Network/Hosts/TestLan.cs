using System.Net;
using Cluster.Network.Netlink;

namespace Cluster.LabTests.Network.Hosts;

/// <summary>An Ethernet, 192.0.2.0/24 and 2001:db8::/64, that machines are plugged into. It has a namespace of its own too.</summary>
internal sealed class TestLan : IAsyncDisposable
{
    private const int PrefixLength = 24, Ipv6PrefixLength = 64;

    private readonly NamespaceThread _switch;

    private TestLan(NamespaceThread @switch) => _switch = @switch;

    public static async Task<TestLan> StartAsync()
    {
        TestLan lan = new(await NamespaceThread.StartAsync("lan"));
        await lan._switch.RunAsync(() =>
        {
            using RouteSocket routes = new();
            routes.AddBridge("lan", [2, 0, 0, 0, 0, 1]);
            return Task.CompletedTask;
        });
        return lan;
    }

    /// <summary>The address 2001:db8::NUMBER, which a machine gets too.</summary>
    public static IPAddress Ipv6Address(byte number) => new([0x20, 1, 0x0d, 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, number]);

    /// <summary>Gives a machine a cable and the address 192.0.2.NUMBER.</summary>
    public async Task<IPAddress> JoinAsync(NamespaceThread host, byte number)
    {
        IPAddress address = new([192, 0, 2, number]);
        await _switch.RunAsync(() =>
        {
            using RouteSocket routes = new();
            routes.AddVeth($"host{number}", "eth0", [2, 0, 0, 0, 1, number], host.Namespace);
            routes.Join(routes.GetLink($"host{number}"), routes.GetLink("lan"), "");
            return Task.CompletedTask;
        });
        await host.RunAsync(() =>
        {
            using RouteSocket routes = new();
            Link cable = routes.GetLink("eth0");
            routes.AddAddress(cable, address, PrefixLength);
            routes.SwitchOn(cable);
            routes.AddAddress(cable, Ipv6Address(number), Ipv6PrefixLength);
            return Task.CompletedTask;
        });
        return address;
    }

    public NamespaceThread Switch => _switch;

    public Task<LanCapture> CaptureAsync() => LanCapture.StartAsync(_switch.Namespace);

    public ValueTask DisposeAsync()
    {
        _switch.Dispose();
        return ValueTask.CompletedTask;
    }
}
