using System.Net;
using Cluster.Agent.Networking;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Network.Firewalls;
using Cluster.Network.Rules;
using Cluster.Network.Verification;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class FirewallTableTests
{
    private const string Port =
        """{"match": {"op": "==", "left": {"payload": {"protocol": "tcp", "field": "dport"}}, "right": """;
    private const string State = """{"match": {"op": "in", "left": {"ct": {"key": "state"}}, "right": """;
    private const string Accept = """}}, {"accept": null}""";

    private static readonly string[] Devices = ["cluster0", "cluster-mesh"];

    private static readonly Probe Web = new(Probe.Input, IpVersion.V4, PortProtocol.Tcp)
    {
        InDevice = "eth0",
        Source = IPAddress.Parse("192.0.2.7"),
        Port = 80,
    };

    private static readonly string[] Docker =
    [
        ":FORWARD DROP [0:0]",
        ":DOCKER - [0:0]",
        ":DOCKER-USER - [0:0]",
        "-A FORWARD -j DOCKER-USER",
        "-A FORWARD -o docker0 -j DOCKER",
        "-A FORWARD -i docker0 ! -o docker0 -j ACCEPT",
    ];

    [Theory]
    [InlineData(true, "-A INPUT -p tcp -m tcp --dport 22 -j ACCEPT")]
    [InlineData(true, "-A INPUT -p udp -m udp --dport 80 -j ACCEPT")]
    [InlineData(false, "-A INPUT -p tcp -m multiport --dports 22,79:81 -j ACCEPT")]
    [InlineData(true, "-A INPUT -p tcp -m tcp ! --dport 80 -j ACCEPT")]
    [InlineData(false, "-A INPUT -s 192.0.2.0/24 -i eth+ -j ACCEPT")]
    [InlineData(true, "-A INPUT -s 10.0.0.0/8 -j ACCEPT")]
    [InlineData(true, "-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT")]
    [InlineData(true, "-A INPUT -m mark --mark 0x40000/0xff0000 -j ACCEPT")]
    [InlineData(true, "-A INPUT -m comment --comment \"not \\\" -j ACCEPT\" -j LOG")]
    [InlineData(false, "-A INPUT -m set --match-set friends src -j ACCEPT")]
    [InlineData(false, "-A INPUT -m set --match-set foes src -j DROP|-A INPUT -j ACCEPT")]
    [InlineData(true, "-A INPUT -j own|-A own -j REJECT --reject-with tcp-reset|-A INPUT -j ACCEPT")]
    [InlineData(false, "-A INPUT -j own|-A own -j RETURN|-A own -j DROP|-A INPUT -j ACCEPT")]
    [InlineData(true, "-A INPUT -g own|-A INPUT -j ACCEPT")]
    public void Follows_a_packet_through_iptables(bool isDropped, string rules)
    {
        FirewallTable table = IptablesReader.Read("ip", "", [":INPUT DROP [0:0]", ":own - [0:0]", .. rules.Split('|')]);
        Assert.Equal(isDropped, table.ChainsThatDrop(Web).Any());
    }

    [Theory]
    [InlineData(true, Port + "22" + Accept)]
    [InlineData(false, Port + """{"set": [22, {"range": [80, 90]}]}""" + Accept)]
    [InlineData(false, Port + "\"@ports\"" + Accept)]
    [InlineData(true, State + """["established", "related"]""" + Accept)]
    [InlineData(true, State + """{"|": ["established", "related"]}""" + Accept)]
    [InlineData(false, State + """{"set": ["new", "untracked"]}""" + Accept)]
    [InlineData(false, """{"xt": null}, {"accept": null}""")]
    [InlineData(false, """{"xt": {"type": "match", "name": "multiport"}}, {"counter": null}, {"accept": null}""")]
    [InlineData(
        true,
        """{"vmap": {"key": {"meta": {"key": "iifname"}}, "data": {"set": [["lo", {"accept": null}]]}}}"""
    )]
    [InlineData(
        false,
        """{"vmap": {"key": {"meta": {"key": "iifname"}}, "data": {"set": [["eth0", {"accept": null}]]}}}"""
    )]
    public void Follows_a_packet_through_nftables(bool isDropped, string statements)
    {
        string json = $$$"""
            {"nftables": [
                {"table": {"family": "inet", "name": "wall", "flags": ["owner"]}},
                {"chain": {"name": "in", "type": "filter", "hook": "input", "policy": "drop"}},
                {"rule": {"chain": "in", "expr": [{{{statements}}}]}}]}
            """;
        Assert.Equal(isDropped, NftTableReader.Read("inet", "wall", json).ChainsThatDrop(Web).Any());
    }

    [Theory]
    [InlineData(true, "-A INPUT -s 10.0.0.0/8 -j ACCEPT")]
    [InlineData(false, "-A INPUT -s 10.0.0.0/8 -p tcp -m tcp --dport 8080 -j ACCEPT")]
    [InlineData(false, "-A INPUT -m conntrack --ctstate DNAT --ctreplsrc 169.254.77.2 -j ACCEPT")]
    public void Names_a_published_port_that_ipvs_cannot_get_unless_it_is_restricted_on_purpose(
        bool isNamed,
        string rule
    )
    {
        PortSpec port = new(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress);
        NetworkTable sample = NetworkTables.Sample();
        ServiceEndpoint service = sample.Services[0] with { PublishedPorts = [port] };
        NeededTraffic needed = Assert.Single(NeededTraffic.OfIpvs(sample with { Services = [service] }, "eth0"));
        FirewallTable table = IptablesReader.Read("ip", "table ip filter", [":INPUT DROP [0:0]", rule]);
        const string obstacle =
            "table ip filter: chain INPUT drops connections to the published port 8080/tcp for tasks on other nodes: "
            + "allow that port there";
        string[] expected = isNamed ? [obstacle] : [];
        Assert.Equal(expected, needed.ObstaclesIn(table).Select(static found => found.Line));
    }

    [Fact]
    public void Overrides_dockers_policy_once_and_keeps_its_containers_apart()
    {
        List<string> change = DockerForwarding.Change(Docker, Devices);
        Assert.Equal([":CLUSTER-FORWARD - [0:0]", "-A CLUSTER-FORWARD -o docker0 -j RETURN"], change.Take(2));
        Assert.Empty(DockerForwarding.Change([.. Docker, .. change], Devices));

        NeededTraffic needed = NeededTraffic.OfContainers(Devices, "eth0", [IpVersion.V4]);
        Assert.Single(needed.ObstaclesIn(IptablesReader.Read("ip", "", Docker)));
        Assert.Empty(needed.ObstaclesIn(IptablesReader.Read("ip", "", DockerForwarding.WithRules(Docker, Devices))));
    }

    [Fact]
    public void Leaves_a_policy_alone_that_is_not_dockers()
    {
        Assert.Empty(DockerForwarding.Change([":FORWARD DROP [0:0]"], Devices));
        Assert.Empty(DockerForwarding.Change([.. Docker, ":ufw-user-forward - [0:0]"], Devices));
    }

    /// <summary>The first set is in the words of nft 1.0.6, the second in those of 1.1.7.</summary>
    [Theory]
    [InlineData("""["timeout"]""", "{ timeout }")]
    [InlineData("""["timeout", "dynamic"], "count": 1""", "{ timeout, dynamic }")]
    public void A_snapshot_omits_what_packets_change(string flags, string shown)
    {
        const string place = """ "family": "ip", "table": "t", "handle": 3 """;
        string json = $$$"""
            {"nftables": [
                {"metainfo": {"version": "1"}},
                {"table": {"family": "ip", "name": "t", "handle": 7}},
                {"set": { {{{place}}}, "name": "seen", "flags": {{{flags}}}, "elem": [80]}},
                {"map": { {{{place}}}, "name": "ports", "elem": [[80, {"goto": {"target": "c"}}]]}},
                {"rule": { {{{place}}}, "chain": "c", "expr": [{{{Port}}}{"set": [1, 2]}{{{Accept}}}]}}]}
            """;
        Assert.Equal(
            [
                "table ip t",
                "table ip t: set seen",
                $"table ip t: set seen: flags {shown}",
                "table ip t: map ports",
                "table ip t: map ports: element 80 : goto c",
                "table ip t: chain c: tcp dport == { 1, 2 } accept",
            ],
            RulesetLines.Of(json)
        );
    }
}
