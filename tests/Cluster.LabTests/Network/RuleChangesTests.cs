using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.Network.Netlink;
using Cluster.Network.Rules;
using Xunit;

namespace Cluster.LabTests.Network;

public sealed class RuleChangesTests
{
    [Fact]
    public async Task Tells_when_the_rules_are_flushed_and_not_before()
    {
        using NamespaceThread host = await TestHost.StartThreadAsync("firewall");
        await host.RunAsync(async () =>
        {
            Nftables.Apply("table ip one\n");
            using RuleChanges changes = new();
            Assert.False(changes.Next.IsCompleted);
            Nftables.Apply("flush ruleset\n");
            await changes.Next.WaitAsync(Eventually.Patience);
        });
    }
}
