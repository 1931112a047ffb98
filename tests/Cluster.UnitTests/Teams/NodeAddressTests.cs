using System.Net;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Manager.Scopes;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Identities;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Network;
using Xunit;

namespace Cluster.UnitTests.Teams;

/// <summary>A node is closed to teams on all its addresses, not only on those that the cluster uses.</summary>
public sealed class NodeAddressTests
{
    private static readonly ValueList<NetworkAddress> Public =
    [
        NetworkAddress.Parse("192.0.2.7"),
        NetworkAddress.Parse("2001:db8::7"),
    ];

    [Fact]
    public void A_node_reports_the_addresses_that_others_can_reach()
    {
        string[] own = ["2001:db8::7", "127.0.0.1", "::1", "fe80::1%2", "169.254.77.2", "192.0.2.7"];

        Assert.Equal(Public, HostAddresses.Summarize(own.Select(IPAddress.Parse)));
    }

    [Fact]
    public void Addresses_are_not_stored_below_the_fourth_level()
    {
        TeamScene scene = new(FeatureLevels.Third);
        NodeId node = AddNode(scene);

        Assert.Empty(scene.State.GetNode(node)!.Description.Addresses);
    }

    [Fact]
    public void Nodes_get_the_addresses_once_a_team_is_firewalled()
    {
        TeamScene scene = new();
        NodeId node = AddNode(scene);
        Assert.Empty(EndpointOf().Addresses);

        scene.AddTeam("shop");

        Assert.Equal(Public, EndpointOf().Addresses);

        NodeEndpoint EndpointOf() => (NodeEndpoint)EndpointItems.Of(scene.State, node)!.Content;
    }

    [Theory]
    [InlineData("192.0.2.7")]
    [InlineData("::ffff:192.0.2.7")]
    [InlineData("2001:db8::7")]
    public void The_leader_contacts_only_published_ports_of_a_node_for_a_team(string address)
    {
        TeamScene scene = new();
        AddNode(scene);
        ServiceSpec web = TeamScene.SpecOf("shop", "web") with
        {
            Ports = [new(PortProtocol.Tcp, 80, 0, PublishMode.Ingress)],
        };
        int chosen = Assert.Single(scene.Do(scene.Create(web)).PublishedPorts).PublishedPort;
        ScopedView view = new(scene.State, AccessScope.Parse(["shop"], []).Value);
        IPAddress[] server = [IPAddress.Parse(address)];

        Assert.Contains("node-access", view.CheckServer(server, 2377, "it")?.Message, StringComparison.Ordinal);
        Assert.Null(view.CheckServer(server, chosen, "it"));
    }

    private static NodeId AddNode(TeamScene scene)
    {
        NodeId id = scene.Control.AddNode();
        scene.Do(t => NodeStatusUpdates.MarkReady(t, id, new() { Addresses = Public }, "10.0.0.2"));
        return id;
    }
}
