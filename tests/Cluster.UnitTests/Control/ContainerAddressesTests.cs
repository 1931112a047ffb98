using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Store;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>Containers that people run on nodes, on networks of the cluster.</summary>
public sealed class ContainerAddressesTests
{
    private static readonly TaskId Container = new((UInt128)7 << 100);

    private readonly ControlScene _scene = new();
    private readonly NodeId _node, _other;
    private readonly NetworkRecord _back;

    public ContainerAddressesTests()
    {
        (_node, _other) = (_scene.AddNode("w1"), _scene.AddNode("w2"));
        _back = Create("back", isAttachable: true);
    }

    [Fact]
    public void An_address_is_taken_when_the_node_asks_for_it_and_given_back_when_it_does_not_any_more()
    {
        AttachedAddress address = Assert.Single(Say(_node, Wanted("back")).Addresses);
        Assert.Equal(Container.Value, _scene.State.GetAddressClaim(address)!.Owner);
        Assert.Equal(_back.Id, address.NetworkId);
        _scene.Change(t =>
        {
            Assert.True(Tell(t, _node, Wanted("back")).IsOk);
            Assert.True(t.IsEmpty);
        });
        Assert.Equal(address, Assert.Single(Say(_node, Wanted(_back.Id.ToString()) with { Request = 2 }).Addresses));
        Assert.Contains(
            "container debug on node w1", _scene.Refuses(t => NetworkCommands.Remove(t, _back.Id)).Message, StringComparison.Ordinal);

        _scene.Do(t => Tell(t, _node));
        Assert.Empty(_scene.State.AddressClaims);
        _scene.Do(t => NetworkCommands.Remove(t, _back.Id));
    }

    [Fact]
    public void One_network_more_or_less_leaves_the_others_as_they_are()
    {
        Create("front", isAttachable: true);
        AttachedAddress first = Say(_node, Wanted("back")).Addresses[0];
        ContainerAttachment both = Say(_node, Wanted("back", "front"));
        Assert.Equal([first], both.Addresses.Take(1));
        Assert.Equal(both.Addresses.Skip(1), Say(_node, Wanted("front")).Addresses);
        Assert.Single(_scene.State.AddressClaims);
    }

    [Fact]
    public void Addresses_come_back_with_a_node_that_leaves_or_is_removed()
    {
        Say(_node, Wanted("back"));
        _scene.Do(t => NodeStatusUpdates.MarkLeft(t, _node));
        Assert.Empty(_scene.State.AddressClaims);
        Say(_other, Wanted("back"));
        _scene.Do(t => NodeCommands.Remove(t, _other, force: true));
        Assert.Empty(_scene.State.AddressClaims);
    }

    [Fact]
    public void What_cannot_be_is_said_to_the_node()
    {
        Create("closed", isAttachable: false);
        ServiceId service = _scene.AddService("web", 0);
        (ContainerAttachment Wanted, string Reason)[] refused =
        [
            (Wanted("closed"), "network closed not manually attachable"),
            (Wanted("nowhere"), "network nowhere not found"),
            (Wanted("back", _back.Id.ToString()), "network back is given twice"),
            (Wanted("back") with { Id = new TaskId(service.Value) }, "is registered on another node"),
        ];
        foreach ((ContainerAttachment wanted, string reason) in refused)
            Assert.Contains(reason, Say(_node, wanted).Obstacle, StringComparison.Ordinal);
        Say(_node, Wanted("back"));
        Assert.Contains("is registered on another node", Say(_other, Wanted("back")).Obstacle, StringComparison.Ordinal);
        Assert.Single(_scene.State.AddressClaims);
        ContainerAttachment endless = Wanted([.. Enumerable.Range(0, 300).Select(static i => $"network-{i}")]);
        _scene.Change(t => Assert.Contains("too many containers", Tell(t, _node, endless).Error!.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void A_full_network_says_so_and_has_room_again_for_who_comes_with_the_one_that_goes()
    {
        _scene.Do(t => NetworkCommands.Create(
            t, new NetworkSpec { Name = "small", Subnet = Subnet.Parse("10.9.0.0/29"), IsAttachable = true }, _scene.Ids));
        ContainerAttachment[] six = [.. Enumerable.Range(8, 6).Select(static i => Wanted("small") with { Id = new TaskId((UInt128)i << 100) })];
        _scene.Do(t => Tell(t, _node, six));
        Assert.Equal([1, 1, 1, 1, 1, 0], AttachmentsOf(_node).Select(static one => one.Addresses.Count));
        Assert.Contains("has no free address", AttachmentsOf(_node)[5].Obstacle, StringComparison.Ordinal);
        _scene.Do(t => Tell(t, _node, six[1..]));
        Assert.All(AttachmentsOf(_node), static one => Assert.Single(one.Addresses));
    }

    /// <summary>As a service with one task, which has no address of its own.</summary>
    [Fact]
    public void It_is_found_by_whoever_is_on_the_network_and_its_node_knows_the_network()
    {
        _scene.AddService("web", 2, static spec => spec with { Networks = [new NetworkAttachment("back", default, [])] });
        _scene.AgentsObey();
        NodeId third = _scene.AddNode("w3");
        ContainerAttachment given = Say(third, Wanted("back"));
        ClusterAssignments assignments = ClusterAssignments.Of(_scene.State);
        foreach (NodeId node in (NodeId[])[_node, _other, third])
        {
            object[] held = [.. assignments.Of(node).Items.Select(static item => item.Content)];
            Assert.Equal(["debug", "web"], held.OfType<ServiceEndpoint>().Select(static service => service.Name).Order(StringComparer.Ordinal));
            TaskEndpoint place = held.OfType<TaskEndpoint>().Single(static task => task.Id == Container);
            Assert.Equal((given.Addresses, third, true), (place.Addresses, place.NodeId, place.TakesConnections));
            Assert.Equal(node == third ? [given] : [], held.OfType<ContainerAttachment>());
        }
    }

    private ContainerAttachment Say(NodeId node, ContainerAttachment wanted)
    {
        _scene.Do(t => Tell(t, node, wanted));
        return Assert.Single(AttachmentsOf(node));
    }

    private ValueList<ContainerAttachment> AttachmentsOf(NodeId node) => _scene.State.GetNode(node)!.Description.Attachments;

    private static Result<NodeRecord> Tell(WorkingTransaction transaction, NodeId node, params ContainerAttachment[] wanted) =>
        NodeStatusUpdates.MarkReady(transaction, node, new NodeDescription { Attachments = [.. wanted] }, "192.0.2.1");

    private static ContainerAttachment Wanted(params string[] networks) => new()
    {
        Id = Container, Name = "debug", Networks = [.. networks.Select(static name => new NetworkAttachment(name, default, ["dbg"]))], Request = 1,
    };

    private NetworkRecord Create(string name, bool isAttachable) =>
        _scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = name, IsAttachable = isAttachable }, _scene.Ids));
}
