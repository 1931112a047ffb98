using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Network.Netlink;
using Cluster.Network.Rules;
using Xunit;

namespace Cluster.LabTests.Network;

[Trait("Suite", "hosts")]
public sealed class KernelChangesTests
{
    [Fact]
    public async Task Tells_when_the_rules_are_flushed_and_not_before()
    {
        using NamespaceThread host = await TestHost.StartThreadAsync("firewall");
        await host.RunAsync(async () =>
        {
            Nftables.Apply("table ip one\n");
            using KernelChanges changes = KernelChanges.OfRules();
            Assert.False(changes.Next.IsCompleted);
            Nftables.Apply("flush ruleset\n");
            await changes.Next.WaitAsync(Eventually.Patience);
        });
    }

    [Theory]
    [InlineData("ip link add other type bridge")]
    [InlineData("ip route add blackhole 192.0.2.0/24")]
    [InlineData("ip rule delete priority 32767")]
    [InlineData("for value in 1 0; do echo $value >/proc/sys/net/ipv4/ip_forward; done")]
    public async Task Tells_when_the_routing_changes(string change)
    {
        using NamespaceThread host = await TestHost.StartThreadAsync("router");
        using KernelChanges changes = await host.RunAsync(static () => Task.FromResult(KernelChanges.OfRouting()));
        Assert.False(changes.Next.IsCompleted);
        await host.RunScriptAsync(change);
        await changes.Next.WaitAsync(Eventually.Patience);
    }
}
