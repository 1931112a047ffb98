using System.Net;
using Cluster.Agent.Networking;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Network.Mesh;
using Cluster.Network.Netlink;
using Cluster.Network.Overlay;
using Xunit;

namespace Cluster.UnitTests.Network;

public sealed class MeshTests
{
    private static readonly Dictionary<TaskId, IPAddress> Here = new() { [NetworkTables.Task(1)] = IPAddress.Parse("172.31.240.5") };

    [Fact]
    public void Finds_the_way_to_each_active_task()
    {
        RoutingMesh state = RoutingMesh.Read(NetworkTables.Sample(), Here)!;
        MeshPort port = state.Ports[0];
        Assert.Equal((8081, 0), (state.Ports[1].Port, state.Ports[1].Active.Count)); // no task
        Assert.Equal((8080, 80), (port.Port, port.TargetPort));
        Assert.Equal([IPAddress.Parse("172.31.240.5"), IPAddress.Parse("10.255.1.2")], port.Active);
        Assert.Equal([IPAddress.Parse("10.255.1.3")], port.Resting);
        Assert.Equal([new OpenPort(IPAddress.Parse("10.255.1.1"), PortProtocol.Tcp, 80, IPAddress.Parse("172.31.240.5"))], state.OpenPorts);
        Assert.Equal(["192.0.2.2", "192.0.2.3"], state.Nodes.Select(node => node.ToString()));
        Assert.Equal(["10.255.1.2", "10.255.1.3", "10.255.1.4"], state.RemoteTasks.Select(task => task.Address.ToString()));
    }

    [Fact]
    public void Nodes_that_no_packet_reaches_have_no_part_in_it()
    {
        NetworkTable table = NetworkTables.Sample();
        Assert.Same(table, Underlay.WithinReach(table));
        Assert.Null(Underlay.WhyApart(default)); // nobody knows yet
        foreach (string useless in (string[])["127.0.0.1", "::1", "fe80::2"])
        {
            NetworkAddress address = NetworkAddress.Parse(useless), other = NetworkAddress.Parse("192.0.2.2");
            NetworkTable seen = table with
            {
                Tasks = table.Tasks.Select(task => task.NodeAddress == other ? task with { NodeAddress = address } : task).ToValueList(),
                Nodes = table.Nodes.Select(node => node.Address == other ? node with { Address = address } : node).ToValueList(),
            };
            Assert.StartsWith($"the managers know this node by {useless}, ", Underlay.WhyApart(address), StringComparison.Ordinal);
            Assert.Equal([NetworkTables.Task(1)], Underlay.WithinReach(seen).Tasks.Select(task => task.Id)); // from another node
            Assert.Equal(3, Underlay.WithinReach(seen with { NodeAddress = address }).Tasks.Count); // from that node
        }
    }

    [Theory]
    [InlineData("192.0.2.1", true, 0)]
    [InlineData("fd00::1", false, 0)]
    [InlineData("fd00::1", true, 1)]
    public void A_node_on_ipv6_is_reached_from_ipv6_and_if_its_version_has_such_tunnels(string own, bool isCurrent, int peers)
    {
        NetworkTable table = NetworkTable.Empty with
        {
            NodeAddress = NetworkAddress.Parse(own),
            Nodes = [new NodeEndpoint(new NodeId(2), NetworkAddress.Parse("fd00::2")) { AnswersProbes = isCurrent }],
        };
        Assert.Equal(peers, Underlay.WithinReach(table).Nodes.Count);
    }

    [Fact]
    public void The_tag_of_a_node_never_changes_because_all_versions_must_agree_on_it()
    {
        Assert.Equal("192.0.2.2", OverlayAddress.TagOf(IPAddress.Parse("192.0.2.2")).ToString());
        Assert.Equal("242.74.39.81", OverlayAddress.TagOf(IPAddress.Parse("2001:db8::2")).ToString());
    }

    [Fact]
    public void A_task_that_is_not_attached_yet_gets_no_connections() =>
        Assert.Equal([IPAddress.Parse("10.255.1.2")], RoutingMesh.Read(NetworkTables.Sample(), new Dictionary<TaskId, IPAddress>())!.Ports[0].Active);

    [Fact]
    public void All_nodes_send_a_client_to_the_same_task()
    {
        NetworkTable table = With(port => port with { KeepsClients = true });
        MeshPort first = RoutingMesh.Read(table, Here)!.Ports[0];
        Assert.Equal(1024, first.Clients.Count);
        Assert.InRange(first.Clients.Count(address => address.Equals(first.Here[0])), 450, 574);
        Dictionary<TaskId, IPAddress> there = new() { [NetworkTables.Task(2)] = IPAddress.Parse("172.31.240.9") };
        MeshPort second = RoutingMesh.Read(table with { NodeAddress = NetworkAddress.Parse("192.0.2.2") }, there)!.Ports[0];
        Assert.All(first.Clients.Zip(second.Clients), both => Assert.Equal(both.First.Equals(first.Here[0]), !both.Second.Equals(second.Here[0])));
        Assert.StartsWith("meta l4proto tcp dnat to jhash ip saddr mod 1024 seed 1 map { 0 : ", first.Translation("tcp"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_the_loopback_of_the_node_leads_to_a_loopback_port(bool hasIpvs)
    {
        RoutingMesh state = RoutingMesh.Read(With(port => port with { IsLoopbackOnly = true }), Here)!;
        MeshRuleset ruleset = new(
            "cluster0", IPNetwork.Parse("172.31.240.0/20"), IPAddress.Parse("192.0.2.1"), new([2377], true),
            hasIpvs ? new IpvsBalancer(null!) : new NftablesBalancer());
        string rules = ruleset.Render(state, null);
        Assert.Empty(state.Ports);
        Assert.Equal(2, rules.Split("8080 :").Length);
        Assert.Matches(@"map cl_tcp_loopback \{[^}]*8080 : goto cl_tcp_8080", rules);
        Assert.Matches(@"chain cl_loopback \{\s+type nat hook output [^\n]*\s+ip daddr != 127\.0\.0\.0/8 return", rules);
    }

    [Fact]
    public void A_port_of_local_tasks_leads_nowhere_else()
    {
        NetworkTable table = With(port => port with { IsLocalOnly = true });
        Assert.Equal([IPAddress.Parse("172.31.240.5")], RoutingMesh.Read(table, Here)!.Ports[0].Active);
        Assert.Empty(RoutingMesh.Read(table, new Dictionary<TaskId, IPAddress>())!.Ports[0].Active);
    }

    [Fact]
    public void Node_is_known_by_what_its_programs_send_from_too_when_it_comes_back_to_its_own_task()
    {
        NetworkTable table = NetworkTables.Sample();
        NodeEndpoint two = table.Nodes[1] with { SessionAddress = NetworkAddress.Parse("198.51.100.2") };
        RoutingMesh state = RoutingMesh.Read(table with { Nodes = [table.Nodes[0], two, table.Nodes[2]] }, Here)!;
        Assert.Contains((IPAddress.Parse("198.51.100.2"), IPAddress.Parse("10.255.1.2")), state.Returning);
        Assert.Contains((IPAddress.Parse("192.0.2.2"), IPAddress.Parse("10.255.1.2")), state.Returning);
        Assert.Empty(RoutingMesh.Read(table with { Nodes = [table.Nodes[0], two with { AnswersProbes = true }] }, Here)!.Returning);
    }

    [Fact]
    public void There_is_no_mesh_without_its_network() => Assert.Null(RoutingMesh.Read(NetworkTable.Empty, Here));

    [Theory]
    [InlineData("mesh.golden.nft")]
    [InlineData("mesh-ipvs.golden.nft")]
    [InlineData("mesh-ipv6.golden.nft")]
    public void Renders_the_golden_rules(string file)
    {
        string golden = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Network", file));
        ILoadBalancer balancer = file.Contains("ipvs", StringComparison.Ordinal) ? new IpvsBalancer(null!) : new NftablesBalancer();
        MeshRuleset ruleset = new("cluster0", IPNetwork.Parse("172.31.240.0/20"), IPAddress.Parse("192.0.2.1"), new([2377, 4789], true), balancer);
        RoutingMesh state = RoutingMesh.Read(NetworkTables.Sample(), Here)!;
        Assert.Equal(golden, ruleset.Render(state, file.Contains("ipv6", StringComparison.Ordinal) ? state.OverIpv6() : null));
    }

    [Fact]
    public void Forwards_overlay_packets_to_other_nodes_only()
    {
        HashSet<RemoteTask> remote = RemoteTask.In(NetworkTables.Sample(), NetworkTables.Sample().Networks[0]);
        Assert.Equal(["10.0.1.12", "10.0.1.13"], remote.Select(task => task.Address.ToString()).Order(StringComparer.Ordinal));
        foreach (RemoteTask task in remote) Assert.Equal(task, RemoteTask.From(task.Entries(default)[^1]));
        Assert.Equal(NeighbourTable.Tunnel, remote.First().Entries(default)[^1].Table);
    }

    private static NetworkTable With(Func<PortSpec, PortSpec> change)
    {
        NetworkTable table = NetworkTables.Sample();
        return table with
        {
            Services = table.Services
                .Select(service => service with { PublishedPorts = service.PublishedPorts.Select(change).ToValueList() }).ToValueList(),
        };
    }
}
