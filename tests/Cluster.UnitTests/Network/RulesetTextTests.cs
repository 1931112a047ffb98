using Cluster.Network.Overlay;
using Cluster.Network.Rules;
using Cluster.Network.Verification;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class RulesetTextTests
{
    [Fact]
    public void Knows_the_tables_that_a_text_makes() => Assert.Equal(
        ["ip cluster_tunnels"], NftText.TablesOf(TunnelRules.Render(4789, NetworkTables.Sample())));

    [Fact]
    public void Says_of_each_rule_and_set_where_it_stands()
    {
        const string text = """
            table ip cluster_mesh { # progname other
            	map ports {
            		type inet_service : verdict
            		elements = { 80 : goto a,
            			     81 : goto b }
            	}

            	set seen {
            		type inet_service
            		flags dynamic,timeout	# count 1
            		elements = { 80 }
            	}

            	chain b {
            		type nat hook prerouting priority dstnat; policy accept;
            		ip daddr { 10.0.0.1, 10.0.0.2 } drop
            	}
            }

            """;
        Assert.Equal(
            [
                "table ip cluster_mesh",
                "table ip cluster_mesh: map ports",
                "table ip cluster_mesh: map ports: type inet_service : verdict",
                "table ip cluster_mesh: map ports: elements = { 80 : goto a, 81 : goto b }",
                "table ip cluster_mesh: set seen",
                "table ip cluster_mesh: set seen: type inet_service",
                "table ip cluster_mesh: set seen: flags dynamic,timeout",
                "table ip cluster_mesh: chain b",
                "table ip cluster_mesh: chain b: type nat hook prerouting priority dstnat; policy accept;",
                "table ip cluster_mesh: chain b: ip daddr { 10.0.0.1, 10.0.0.2 } drop",
            ],
            RulesetText.Lines(text));
    }
}
