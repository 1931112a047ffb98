using System.Net;
using Cluster.LabTests.Network.Hosts;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Benchmarks.Networks;

/// <summary>
/// Less than a routing mesh must do: one machine routes a client's packets to a container on another, whose answers go
/// straight to the client. There is no rule, bridge, tunnel or translation.
/// </summary>
internal sealed class PlainRoute(NamespaceThread container, TestHost client, TestHost entry, TestHost home) : IDisposable
{
    public static readonly IPAddress ServerAddress = new([10, 8, 0, 2]);

    public SafeFileHandle Server => container.Namespace;

    public static async Task<PlainRoute> StartAsync(TestHost client, TestHost entry, TestHost home)
    {
        const string forward = "cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 | tee conf/*/send_redirects >/dev/null";
        NamespaceThread container = await TestHost.StartThreadAsync("routed container");
        await home.Thread.RunScriptAsync($"""
            {forward}
            ip link add routed up type veth peer name eth0 netns {container.Path()}
            ip address add 10.8.0.1/24 dev routed
            """);
        await container.RunScriptAsync($"ip address add {ServerAddress}/24 dev eth0; ip link set eth0 up; ip route add default via 10.8.0.1");
        await entry.Thread.RunScriptAsync($"{forward}; ip route add {ServerAddress} via {home.Address}");
        await client.Thread.RunScriptAsync($"ip route add {ServerAddress} via {entry.Address}");
        return new(container, client, entry, home);
    }

    /// <summary>Adds or deletes the one rule that lets containers reach the outside. With it, a machine tracks connections.</summary>
    public async Task TranslateAsync(bool isOn)
    {
        const string table = "table ip outside { chain leave { type nat hook postrouting priority srcnat; ip saddr 10.7.0.0/24 masquerade; }; }";
        foreach (TestHost host in (TestHost[])[entry, home]) await host.Thread.RunScriptAsync(isOn ? $"nft '{table}'" : "nft flush ruleset");
    }

    public Task AnswerThroughEntryAsync() => home.Thread.RunScriptAsync($"ip route add {client.Address} via {entry.Address}");

    public void Dispose() => container.Dispose();
}
