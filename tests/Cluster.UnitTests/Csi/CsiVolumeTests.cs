using Cluster.Control.Api;
using Cluster.Control.Csi;
using Cluster.Control.Scheduler;
using Cluster.Model;
using Cluster.Model.Csi;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;
using static Cluster.Model.Csi.CsiCallKind;

namespace Cluster.UnitTests.Csi;

/// <summary>The managers' decisions about cluster volumes, one situation at a time.</summary>
public sealed class CsiVolumeTests
{
    private static readonly CsiVolumeSpec Data = CsiScene.Spec("data");

    private readonly CsiScene _csi = new();
    private readonly NodeId _w1, _w2;

    public CsiVolumeTests() => (_w1, _w2) = (_csi.AddNode("w1"), _csi.AddNode("w2"));

    private ControlScene Scene => _csi.Scene;

    [Fact]
    public void Moves_a_volume_with_its_task_and_keeps_the_driver_of_the_drained_node_until_then()
    {
        ServiceId driver = Scene.AddService("driver", 1, spec => spec with
        {
            Mode = ServiceMode.Global,
            Container = spec.Container with { Labels = Labels.Empty.With(CsiDriver.SocketLabel, "/csi/csi.sock") },
        });
        foreach (NodeId id in (NodeId[])[_w1, _w2])
            Scene.SetNode(id, static node => node with { Description = node.Description with { AllowedPrivileges = ["privileged"] } });
        ServiceId db = Start(Data);
        _csi.Fault = static call => call.Kind == Unmount ? CsiResult.Failed("busy") : null;

        Scene.Drain(_w1);
        _csi.Run();
        Assert.Equal(["w1", "w2"], _csi.Running(driver));
        Assert.Equal(
            "another node is still using it: unmounting on w1 failed: busy",
            CsiAssignments.Of(Scene.State, Scene.CurrentOf(db).Single())[0].Obstacle);

        _csi.Fault = static _ => null;
        _csi.Run(TimeSpan.FromSeconds(5));
        Assert.Equal([Create, Attach, CsiCallKind.Mount, Unmount, Detach, Attach, CsiCallKind.Mount], _csi.Calls);
        Assert.Equal(["w2"], _csi.Running(db));
        Assert.Equal(["w2"], _csi.Running(driver));
    }

    [Theory]
    [InlineData(UpdateOrder.StopFirst)]
    [InlineData(UpdateOrder.StartFirst)]
    public void Updates_a_service_whose_volume_is_not_shared(UpdateOrder order)
    {
        ServiceId db = Start(Data);
        Scene.Update(db, spec => spec with { Update = spec.Update with { Order = order } });
        Scene.UpdateImage(db, "lab/web:2");
        _csi.Run(TimeSpan.FromSeconds(15));
        Assert.Equal(UpdateState.Completed, Scene.State.GetService(db)!.Update!.State);
        Assert.Equal(Scene.CurrentOf(db).Single().Id, _csi["data"].Users.Single().TaskId);
    }

    [Fact]
    public void Waits_for_a_node_that_is_down_until_it_is_removed()
    {
        ServiceId db = Start(Data);
        Scene.SetState(_w1, NodeState.Down);
        _csi.Run();
        Scene.Advance(TimeSpan.FromDays(2));
        Assert.Contains("data: its sharing is none, and a task uses it on w1, which is down", _csi.Waiting(db), StringComparison.Ordinal);
        Assert.Equal(
            "bring w1 back, or power it off and run 'cluster node rm w1'",
            PlacementReport.Of(Scene.State, Scene.State.GetService(db)!)[1].Reasons.Single().Remedy);

        _csi.Storage.Reboot("w1");
        Scene.Do(t => NodeCommands.Remove(t, _w1, force: false));
        _csi.Run();
        Assert.Equal(["w2"], _csi.Running(db));
        Assert.Empty(_csi.Storage.Breaches);
    }

    [Theory]
    [InlineData(false, CsiSharing.None, false, "w1", "its sharing is none")]
    [InlineData(false, CsiSharing.All, false, "w1 w1", "")]
    [InlineData(true, CsiSharing.All, false, "w1 w2", "")]
    [InlineData(true, CsiSharing.OneWriter, false, "w1", "its sharing is onewriter")]
    [InlineData(true, CsiSharing.OneWriter, true, "w1 w2", "")]
    [InlineData(true, CsiSharing.ReadOnly, true, "w1 w2", "")]
    [InlineData(true, CsiSharing.ReadOnly, false, "", "its sharing is readonly")]
    public void Places_two_tasks_as_scope_and_sharing_allow(bool isMulti, CsiSharing sharing, bool isReadOnly, string nodes, string reason)
    {
        _csi.Create(Data with { IsMultiNode = isMulti, Sharing = sharing });
        ServiceId web = _csi.AddService("web", 2, "data", isReadOnly);
        _csi.Run(TimeSpan.FromSeconds(30));
        Assert.Equal(nodes, string.Join(' ', _csi.Running(web)));
        Assert.All(Scene.CurrentOf(web).Where(static task => task.NodeId.IsNone),
            task => Assert.Contains($"on 2 nodes: data: {reason}", task.Status.Error, StringComparison.Ordinal));
    }

    [Fact]
    public void Gives_each_task_a_volume_of_the_group_within_the_limit_of_the_node()
    {
        _csi.StartDriver(_w1, maxVolumes: 1);
        _csi.StopDriver(_w2);
        _csi.Create(CsiScene.Spec("a") with { Group = "disks" });
        _csi.Create(CsiScene.Spec("b") with { Group = "disks" });
        ServiceId web = _csi.AddService("web", 2, "group:disks");
        _csi.Run(TimeSpan.FromSeconds(30));
        Assert.Contains("the driver attaches at most 1 volumes", _csi.Waiting(web), StringComparison.Ordinal);

        _csi.StartDriver(_w2);
        _csi.Run();
        Assert.Equal(["w1", "w2"], _csi.Running(web));
        Assert.All(Scene.State.CsiVolumes, static volume => Assert.Single(volume.Users));
    }

    [Fact]
    public void Keeps_tasks_and_calls_of_a_local_disk_at_its_topology()
    {
        CsiScene csi = new() { HasLocalDisks = true };
        csi.AddNode("w1");
        NodeId w2 = csi.AddNode("w2");
        csi.Create(Data with { Requisite = [Labels.Empty.With("node", "w2")] });
        ServiceId db = csi.AddService("db", 1, "data");
        csi.Run();
        Assert.Equal(["w2"], csi.Running(db));

        csi.Scene.Do(t => ServiceCommands.Remove(t, db));
        csi.Run();
        csi.StopDriver(w2);
        csi.Remove("data");
        csi.Run();
        Assert.Equal("pending removal: no controller of the driver test.csi runs at node=w2", csi["data"].Status);
        csi.Remove("data", force: true);
        Assert.Empty(csi.Scene.State.CsiVolumes);
    }

    [Fact]
    public void Pauses_and_drains_a_volume()
    {
        ServiceId db = Start(Data with { Sharing = CsiSharing.All });
        _csi.Update("data", static spec => spec with { Availability = CsiAvailability.Pause });
        Scene.Scale(db, 2);
        _csi.Run();
        Assert.Single(_csi.Running(db));
        Assert.Contains("its availability is pause", _csi.Waiting(db), StringComparison.Ordinal);

        _csi.Update("data", static spec => spec with { Availability = CsiAvailability.Drain });
        _csi.Run();
        Assert.Equal(("created", 0), (_csi["data"].Status, _csi.Running(db).Length));
        _csi.Update("data", static spec => spec with { Availability = CsiAvailability.Active });
        _csi.Run();
        Assert.Equal(2, _csi.Running(db).Length);
    }

    [Fact]
    public void Expands_in_use_only_if_the_driver_can_and_never_shrinks()
    {
        _csi.StartDriver(_w1, CsiScene.Everything & ~CsiFeatures.ExpandInUse);
        Start(Data with { RequiredBytes = 1024 });
        _csi.Update("data", static spec => spec with { RequiredBytes = 2048 });
        _csi.Run();
        Assert.Contains("expands only unused volumes", _csi["data"].Status, StringComparison.Ordinal);

        _csi.StartDriver(_w1);
        _csi.Run();
        Assert.Equal((2048, 2048), (_csi.Storage.Disks.Values.Single().Bytes, _csi.Storage.Disks.Values.Single().NodeBytes));
        Assert.EndsWith("cannot shrink", Refusal(Data with { RequiredBytes = 1024 }), StringComparison.Ordinal);
        Assert.EndsWith("can change", Refusal(_csi["data"].Spec with { IsBlock = true }), StringComparison.Ordinal);

        string Refusal(CsiVolumeSpec spec) =>
            Scene.Refuses(t => CsiVolumeCommands.Update(t, _csi["data"].Id, _csi["data"].SpecVersion, spec)).Message;
    }

    [Fact]
    public void Expands_with_a_driver_that_does_so_only_on_nodes()
    {
        foreach (NodeId node in (NodeId[])[_w1, _w2]) _csi.StartDriver(node, CsiFeatures.Controller | CsiFeatures.ExpandOnNode);
        _csi.Create(Data with { RequiredBytes = 1024 });
        _csi.Run();
        _csi.Update("data", static spec => spec with { RequiredBytes = 2048 });
        _csi.Run();
        Assert.EndsWith("it grows when a task next uses it", _csi["data"].Status, StringComparison.Ordinal);
        Assert.Equal(1024, _csi["data"].Info!.CapacityBytes);

        _csi.AddService("db", 1, "data");
        _csi.Run();
        Assert.Equal((2048, 2048), (_csi["data"].Info!.CapacityBytes, _csi.Storage.Disks.Values.Single().NodeBytes));
        Assert.Equal("in use (1 node)", _csi["data"].Status);
        Assert.DoesNotContain(Expand, _csi.Calls);

        // A size that the node refuses can be withdrawn.
        _csi.Fault = static call => call.Kind == ExpandOnNode ? CsiResult.Failed("too large") : null;
        _csi.Update("data", static spec => spec with { RequiredBytes = 4096 });
        _csi.Run();
        Assert.EndsWith("too large", _csi["data"].Status, StringComparison.Ordinal);
        _csi.Update("data", static spec => spec with { RequiredBytes = 2048 });
        _csi.Run();
        Assert.Equal(("in use (1 node)", 2048), (_csi["data"].Status, _csi["data"].Info!.CapacityBytes));
    }

    [Theory]
    [InlineData(CsiFeatures.None, CsiSharing.None, "cannot expand volumes")]
    [InlineData(CsiFeatures.ExpandOnNode, CsiSharing.ReadOnly, "mounted for writing")]
    public void Refuses_an_expansion_that_the_driver_cannot_make(CsiFeatures features, CsiSharing sharing, string error)
    {
        foreach (NodeId node in (NodeId[])[_w1, _w2]) _csi.StartDriver(node, CsiFeatures.Controller | features);
        _csi.Create(Data with { Sharing = sharing });
        _csi.Run();
        CsiVolume volume = _csi["data"];
        ClusterError refusal = Scene.Refuses(t => CsiVolumeCommands.Update(t, volume.Id, volume.SpecVersion, volume.Spec with { RequiredBytes = 9 }));
        Assert.EndsWith(error, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_what_would_surprise_later()
    {
        SecretId secret = Scene.Do(t => SecretCommands.Create(t, new() { Kind = SecretKind.Secret, Name = "key", Content = [1] }, Scene.Ids)).Id;
        Start(Data with { Secrets = Labels.Empty.With("password", "key") });
        ServiceSpec local = new()
        {
            Name = "web", Container = new() { Image = "a", Mounts = [CsiScene.MountOf("data") with { Type = MountType.Volume }] },
        };

        Assert.Equal("volume data is in use by service db", Scene.Refuses(t => CsiVolumeCommands.Remove(t, _csi["data"].Id, force: true)).Message);
        Assert.Equal("secret key is in use by volume data", Scene.Refuses(t => SecretCommands.Remove(t, SecretKind.Secret, secret)).Message);
        Assert.EndsWith(
            "mount it with type cluster", Scene.Refuses(t => ServiceCommands.Create(t, local, Scene.Ids)).Message, StringComparison.Ordinal);
        Assert.Equal(
            "no node runs a controller of the CSI driver nfs: you can use local, test.csi",
            Scene.Refuses(t => CsiVolumeCommands.Create(t, Data with { Name = "b", Driver = "nfs" }, Scene.Ids)).Message);
    }

    [Fact]
    public void Stores_nothing_of_it_at_the_first_feature_level()
    {
        ControlScene old = new(featureLevel: FeatureLevels.First);
        NodeId node = old.AddNode();
        ServiceSpec db = new() { Name = "db", Container = new() { Image = "a", Mounts = [CsiScene.MountOf("data")] } };
        Assert.Contains("until all managers run", old.Refuses(t => CsiVolumeCommands.Create(t, Data, old.Ids)).Message, StringComparison.Ordinal);
        Assert.Contains("until all managers run", old.Refuses(t => ServiceCommands.Create(t, db, old.Ids)).Message, StringComparison.Ordinal);
        NodeDescription told = Scene.State.GetNode(_w1)!.Description;
        Assert.Empty(old.Do(t => Cluster.Control.Dispatcher.NodeStatusUpdates.MarkReady(t, node, told, "10.0.0.1")).Description.CsiDrivers);
    }

    [Fact]
    public void Creates_the_volumes_of_a_stack_and_keeps_them_after_it()
    {
        Labels labels = Labels.Empty.With(StackRecord.Label, "app");
        ServiceSpec db = new() { Name = "app_db", Labels = labels, Container = new() { Image = "a", Mounts = [CsiScene.MountOf("data")] } };
        StackSpec stack = new() { Name = "app", CsiVolumes = [Data with { Labels = labels, RequiredBytes = 10 }], Services = [db] };
        StackDeployment first = Scene.Do(t => StackCommands.Deploy(t, stack, prune: false, Scene.Ids));
        Assert.Equal(new StackChange(StackAction.Created, StackMember.Volume, "data"), first.Changes[0]);
        _csi.Run();
        _csi.Update("data", static spec => spec with { RequiredBytes = 20 });
        _csi.Run();
        Assert.Empty(Scene.Do(t => StackCommands.Deploy(t, stack, prune: true, Scene.Ids)).Changes);

        Scene.Do(t => StackCommands.Remove(t, first.Stack.Id));
        _csi.Run();
        Assert.Empty(Scene.State.Stacks);
        Assert.Equal("created", _csi["data"].Status);
    }

    private ServiceId Start(CsiVolumeSpec spec)
    {
        _csi.Create(spec);
        ServiceId db = _csi.AddService("db", 1, spec.Name);
        _csi.Run();
        Assert.Equal(["w1"], _csi.Running(db));
        return db;
    }
}
