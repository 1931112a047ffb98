using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Members;

public sealed class SlotAddressTests
{
    private readonly MemberScene _scene = new();

    private ControlScene Control => _scene.Control;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_slot_keeps_its_address_through_a_crash_an_update_and_a_drain(bool hasData)
    {
        ServiceId db = _scene.Start("db", 3, hasData ? MemberScene.WithData : MemberScene.WithHostNames);
        NetworkAddress[] addresses = _scene.AddressesOf(db);
        NodeId[] nodes = [.. Control.CurrentOf(db).Select(static task => task.NodeId)];

        Control.Report(_scene.Task(db, 2), TaskState.Failed);
        _scene.Run(30);
        Assert.Equal(addresses, _scene.AddressesOf(db));

        nodes[1] = _scene.Task(db, 2).NodeId;
        Control.UpdateImage(db, "lab/web:2");
        _scene.Run(60);
        Assert.Equal(UpdateState.Completed, _scene.Service(db).Update!.State);
        Assert.Equal(addresses, _scene.AddressesOf(db));
        Assert.Equal(nodes, Control.CurrentOf(db).Select(static task => task.NodeId));

        Control.Drain(nodes[0]);
        _scene.Run(30);
        Assert.NotEqual(nodes[0], _scene.Task(db, 1).NodeId);
        Assert.Equal(addresses, _scene.AddressesOf(db));
    }

    [Fact]
    public void The_replacement_of_a_lost_task_takes_its_address_from_it()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithHostNames);
        NetworkAddress[] addresses = _scene.AddressesOf(db);
        TaskRecord lost = _scene.Task(db, 1);

        Control.SetState(lost.NodeId, NodeState.Down);
        _scene.Run(30);

        Assert.Equal(addresses, _scene.AddressesOf(db));
        Assert.True(_scene.Task(db, 1).IsReady);
        Assert.Equal(TaskState.Orphaned, Control.Task(lost.Id).Status.State);
    }

    [Fact]
    public void A_member_that_cannot_be_replaced_survives_the_silence_of_its_node()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        TaskRecord silent = _scene.Task(db, 1);

        Control.SetState(silent.NodeId, NodeState.Down);
        _scene.Run(60);
        Assert.Contains("volume", _scene.Task(db, 1).Status.Error, StringComparison.Ordinal);
        Control.SetState(silent.NodeId, NodeState.Ready);
        _scene.Run(10);

        Assert.Equal(silent.Id, _scene.Task(db, 1).Id);
    }

    [Fact]
    public void A_redeployment_finds_its_subnet_and_addresses_and_no_other_service_gets_them()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        NetworkAddress[] addresses = _scene.AddressesOf(db);
        Remove(db);
        Control.Do(static tx => NetworkCommands.Remove(tx, tx.FindNetworkByName("net")!.Id));
        Control.Do(tx => NetworkCommands.Create(tx, new() { Name = "other" }, Control.Ids));
        Control.Do(tx => NetworkCommands.Create(tx, new() { Name = "net" }, Control.Ids));

        ServiceId cache = _scene.Start("cache", 20, static spec => spec with { Networks = [new("net", default, [])] });
        Assert.Empty(_scene.AddressesOf(cache).Intersect(addresses));
        Assert.Equal(addresses, _scene.AddressesOf(_scene.Start("db", 3, MemberScene.WithData)));
    }

    [Fact]
    public void An_address_is_free_when_its_slot_has_neither_a_task_nor_data()
    {
        ServiceId db = _scene.Start("db", 3, MemberScene.WithData);
        ServiceId sentinel = _scene.Start("sentinel", 3, MemberScene.WithHostNames);
        Control.Scale(db, 1);
        Control.Scale(sentinel, 1);
        _scene.Run(5);
        Assert.Equal("db.1 db.2 db.3 sentinel.1", Reserved());

        Remove(db);
        Remove(sentinel);
        Assert.Equal("db.1 db.2 db.3", Reserved());
        Control.Change(static tx => tx.Delete(tx.VolumeClaims.First()));
        _scene.Run(1);
        Assert.Equal("db.2 db.3", Reserved());
    }

    [Fact]
    public void Tasks_of_a_released_version_keep_the_addresses_that_they_have()
    {
        MemberScene scene = new(featureLevel: FeatureLevels.Third);
        ServiceId db = scene.Start("db", 3, MemberScene.WithData);
        NetworkAddress[] addresses = scene.AddressesOf(db);
        Assert.Empty(scene.Control.State.SlotAddresses);

        scene.Control.RaiseTo(FeatureLevels.Fourth);
        scene.Control.UpdateImage(db, "lab/web:2");
        scene.Run(60);

        Assert.Equal(3, scene.Stopped.Count);
        Assert.Equal(addresses, scene.AddressesOf(db));
    }

    [Fact]
    public void Start_first_wins_over_the_address()
    {
        ServiceId db = _scene.Start("db", 2, static spec =>
            MemberScene.WithHostNames(spec) with
            {
                Update = new() { Order = UpdateOrder.StartFirst },
            }
        );
        NetworkAddress[] addresses = _scene.AddressesOf(db);

        Control.UpdateImage(db, "lab/web:2");
        _scene.Run(60);

        Assert.Equal(2, _scene.FewestReady);
        Assert.Empty(_scene.AddressesOf(db).Intersect(addresses));
    }

    [Fact]
    public void Scaling_down_removes_the_highest_slot_also_where_lower_ones_share_a_node()
    {
        MemberScene scene = new(nodes: 2);
        ServiceId db = scene.Start("db", 4, MemberScene.WithHostNames);
        scene.Control.Report(scene.Task(db, 1), TaskState.Failed);

        scene.Control.Scale(db, 2);
        scene.Run(30);

        Assert.Equal([1, 2], scene.Control.CurrentOf(db).Select(static task => task.Slot));
    }

    [Fact]
    public void A_fixed_address_is_given_changed_and_kept_from_others()
    {
        ServiceId db = _scene.Start("db", 1, spec => At(spec, 2));
        Assert.Equal([Address(2)], _scene.AddressesOf(db));
        Assert.NotEqual(Address(2), Assert.Single(_scene.Service(db).Addresses).Address);

        Control.Update(db, spec => At(spec, 50));
        _scene.Run(30);
        Assert.Equal([Address(50)], _scene.AddressesOf(db));

        Assert.Contains("it is reserved for db.1", Refusal(spec => At(spec, 50)), StringComparison.Ordinal);
        Assert.Contains("the virtual IP of service db", Refusal(spec => At(spec, 3)), StringComparison.Ordinal);
        Assert.Contains("gateway", Refusal(spec => At(spec, 1)), StringComparison.Ordinal);
        Assert.Contains("outside the subnet", Refusal(spec => At(spec, 300)), StringComparison.Ordinal);
        Assert.Contains("one replica", Refusal(spec => At(spec, 9) with { Replicas = 2 }), StringComparison.Ordinal);
    }

    private NetworkAddress Address(uint number) =>
        new(Control.State.FindNetworkByName("net")!.Subnet.First.Value + number);

    private ServiceSpec At(ServiceSpec spec, uint number) =>
        spec with
        {
            Networks = [new("net", default, []) { Address = Address(number) }],
        };

    private string Refusal(Func<ServiceSpec, ServiceSpec> change)
    {
        ServiceSpec spec = change(
            new()
            {
                Name = "other",
                Container = new() { Image = "lab/web:1" },
            }
        );
        return Control.Refuses(tx => ServiceCommands.Create(tx, spec, Control.Ids)).Message;
    }

    private string Reserved() =>
        string.Join(' ', Control.State.SlotAddresses.Select(static one => $"{one.Key.Service}.{one.Key.Slot}"));

    private void Remove(ServiceId service)
    {
        Control.Do(tx => ServiceCommands.Remove(tx, service));
        _scene.Run(5);
    }
}
