using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Systems;
using Cluster.Network.Firewalls;
using Cluster.Network.Rules;
using Xunit;

namespace Cluster.LabTests.Network;

/// <summary>Rules in a namespace in which another program has written sets.</summary>
[Trait("Suite", "hosts")]
public sealed class ForeignRulesTests
{
    private const string Foreign = "table inet other { set banned { type ipv4_addr; }; }";

    [Fact]
    public async Task All_commands_work_through_the_program()
    {
        string addresses = string.Join(
            ", ",
            Enumerable.Range(0, 10_000).Select(static i => $"10.0.{i / 256}.{i % 256}")
        );
        string large =
            $"table ip cluster_test {{ set many {{ type ipv4_addr; elements = {{ {addresses} }}; }}; chain old {{ }}; }}";
        using NamespaceThread host = await TestHost.StartThreadAsync("foreign");
        await host.RunAsync(() =>
        {
            Nftables.Apply("table ip cluster_own { set some { type ipv4_addr; }; }");
            Assert.False(NftProgram.IsNeeded());
            Nftables.Apply(Foreign);
            Assert.True(NftProgram.IsNeeded());

            Nftables.Check(large);
            Assert.Null(Nftables.ReadTable("cluster_test"));
            Nftables.Apply(large);
            Assert.Contains("\"10.0.39.15\"", Nftables.ReadTable("cluster_test"), StringComparison.Ordinal);
            Assert.Equal(["ip cluster_test old"], Nftables.Chains("ip"));
            Nftables.DeleteChain("ip", "cluster_test", "old");
            Assert.DoesNotContain("\"old\"", Nftables.ListChainsAsJson(), StringComparison.Ordinal);
            IOException refusal = Assert.Throws<IOException>(static () => Nftables.Apply("delete table ip absent"));
            Assert.Contains("No such file or directory", refusal.Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task A_set_of_a_newer_nftables_does_not_crash_the_process()
    {
        using CancellationTokenSource download = new(TimeSpan.FromMinutes(15), TimeProvider.System);
        string newer = await HostPrograms.RunAsync(["path", "nft"], download.Token);
        using NamespaceThread host = await TestHost.StartThreadAsync("newer");
        await host.RunAsync(() =>
        {
            Assert.Equal(0, FirewallProgram.Run(newer, "nftables", [Foreign]).Code);
            bool crashes = FirewallProgram.Run("nft", "nftables", ["list tables"]).Code != 0; // as that of Debian 12 does
            if (crashes)
            {
                IOException failure = Assert.Throws<IOException>(static () => Nftables.List("tables"));
                Assert.Contains("upgrade this node's nftables", failure.Message, StringComparison.Ordinal);
                Assert.Equal(0, FirewallProgram.Run(newer, "nftables", ["delete table inet other"]).Code);
            }

            Nftables.Apply("table ip cluster_test");
            Assert.Contains("ip cluster_test", Nftables.Tables());
        });
    }
}
