using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Scheduler;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>A service waits for the node that has its data, and says so.</summary>
public sealed class VolumeClaimTests
{
    private readonly ControlScene _scene = new();
    private readonly NodeId _first, _second;

    public VolumeClaimTests()
    {
        SetLevel(FeatureLevels.Second);
        _first = _scene.AddNode("a");
        _second = _scene.AddNode("b");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Waits_for_the_node_with_its_data(bool isDrained)
    {
        ServiceId db = AddDatabase();
        LoseHome(db, isDrained);
        TaskRecord waiting = Assert.Single(_scene.CurrentOf(db));
        Assert.Equal(TaskState.Pending, waiting.Status.State);
        Assert.Equal(
            $"no suitable node (a is {(isDrained ? "drained" : "down")}, and has its data in volume data); "
                + (isDrained ? "'cluster node update --availability active a' resumes it there, " : "it resumes there when a is back, ")
                + (isDrained ? "" : "'cluster volume backup restore data' restores a backup on another node, ")
                + "'cluster service update --release-volumes db' starts it elsewhere without that data",
            waiting.Status.Error);

        // A new leader knows it, too.
        _scene.Loops.Rebuild(_scene.State);
        Assert.False(_scene.Pass());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Goes_on_where_its_data_is_when_the_node_is_back(bool isDrained)
    {
        ServiceId db = AddDatabase();
        NodeId home = LoseHome(db, isDrained);
        _scene.SetNode(home, node => node with { Spec = node.Spec with { Availability = NodeAvailability.Active } });
        _scene.SetState(home, NodeState.Ready);
        _scene.AgentsObey();
        Assert.Equal(home, Place(db));
    }

    [Fact]
    public void Each_replica_waits_for_its_own_node()
    {
        ServiceId db = AddDatabase(replicas: 2);
        NodeId[] homes = [.. _scene.CurrentOf(db).Select(task => task.NodeId)];
        Assert.Equal(2, homes.Distinct().Count());
        _scene.AddNode("c");
        _scene.SetState(homes[1], NodeState.Down);
        _scene.AgentsObey();
        Assert.Equal([homes[0], default], _scene.CurrentOf(db).Select(task => task.NodeId));

        // A further one begins with a volume of its own.
        _scene.Scale(db, 3);
        _scene.AgentsObey();
        Assert.Equal([homes[0], default, NodeOf("c")], _scene.CurrentOf(db).Select(task => task.NodeId));
    }

    [Fact]
    public void Stays_full_rather_than_empty()
    {
        Resources half = new(5_000_000_000, 1 << 30);
        ServiceId db = AddDatabase(change: spec => spec with { Resources = new ResourceRequirements { Reservations = half } });
        NodeId home = Place(db);
        _scene.Scale(db, 0);
        _scene.AgentsObey();
        ServiceId other = _scene.AddService("other", 1, spec => spec with
        {
            Resources = new ResourceRequirements { Reservations = half }, Placement = new() { Constraints = ["node.hostname==a"] },
        });
        _scene.AgentsObey();
        _scene.Scale(db, 1);
        _scene.AgentsObey();
        Assert.StartsWith(
            "no suitable node (its data in volume data is on a, which cannot run it: insufficient resources on 1 node)",
            _scene.CurrentOf(db)[0].Status.Error, StringComparison.Ordinal);

        _scene.Scale(other, 0);
        _scene.AgentsObey();
        Assert.Equal(home, Place(db));
    }

    [Fact]
    public void A_service_that_is_made_anew_finds_its_data()
    {
        NodeId home = Place(AddDatabase());
        _scene.Do(t => ServiceCommands.Remove(t, _scene.State.FindServiceByName("db")!.Id));
        _scene.AgentsObey();
        _scene.SetState(home, NodeState.Down);
        ServiceId again = AddDatabase();
        Assert.Contains("a is down, and has its data", _scene.CurrentOf(again)[0].Status.Error, StringComparison.Ordinal);
        _scene.SetState(home, NodeState.Ready);
        _scene.AgentsObey();
        Assert.Equal(home, Place(again));
    }

    [Fact]
    public void A_new_service_goes_to_a_node_that_has_its_volume_or_waits_for_one()
    {
        SetVolumes(_first, ["data"]);
        _scene.SetState(_first, NodeState.Down);
        ServiceId db = AddDatabase(replicas: 2);
        Assert.All(
            _scene.CurrentOf(db), task => Assert.Contains("a is down, and has its data in volume data", task.Status.Error, StringComparison.Ordinal));

        SetVolumes(_second, ["data"]);
        _scene.AgentsObey();
        Assert.Equal([_second, _second], _scene.CurrentOf(db).Select(task => task.NodeId));
    }

    [Fact]
    public void A_new_service_does_not_wait_for_a_node_that_it_may_not_be_on()
    {
        SetVolumes(_first, ["data"]);
        ServiceId db = AddDatabase(change: static spec => spec with { Placement = new() { Constraints = ["node.hostname!=a"] } });
        Assert.Equal(_second, Place(db));
    }

    [Fact]
    public void Waits_for_a_machine_that_was_removed_until_it_joins_again()
    {
        ServiceId db = AddDatabase();
        RemoveHome(db);
        Assert.StartsWith(
            "no suitable node (a was removed from the cluster, and has its data in volume data); "
                + "it resumes there when the machine rejoins as a, ",
            _scene.CurrentOf(db)[0].Status.Error, StringComparison.Ordinal);
        Assert.Equal("the data is on a", Assert.Single(Report(db)[0].Reasons).Detail);

        Join("c");
        _scene.AgentsObey();
        Assert.True(_scene.CurrentOf(db)[0].NodeId.IsNone);
        NodeId again = Join("a");
        _scene.AgentsObey();
        Assert.Equal(again, Place(db));
        Assert.Equal((again, ""), (Assert.Single(_scene.State.VolumeClaims).NodeId, _scene.State.VolumeClaims.First().FormerNode));
    }

    [Fact]
    public void Data_of_a_machine_that_was_removed_can_be_given_up()
    {
        ServiceId db = AddDatabase();
        RemoveHome(db);
        _scene.Do(t => Release(t, db));
        _scene.AgentsObey();
        Assert.Equal(_second, Place(db));
        Assert.Equal("a", Assert.Single(_scene.State.VolumeClaims).FormerNode);
    }

    [Fact]
    public void Nothing_is_remembered_of_a_service_and_a_node_that_are_both_removed()
    {
        ServiceId db = AddDatabase();
        RemoveHome(db);
        _scene.Do(t => ServiceCommands.Remove(t, db));
        _scene.AgentsObey();
        Assert.Empty(_scene.State.VolumeClaims);
    }

    [Fact]
    public void Begins_elsewhere_when_somebody_gives_the_data_up_and_stays_there()
    {
        ServiceId db = AddDatabase();
        NodeId home = Place(db);
        Assert.Contains("waits for a node with its volumes", _scene.Refuses(t => Release(t, db)).Message, StringComparison.Ordinal);
        _scene.SetState(home, NodeState.Down);
        _scene.Settle();
        _scene.Do(t => Release(t, db));
        _scene.AgentsObey();
        Assert.Equal(_second, Place(db));

        _scene.SetState(home, NodeState.Ready);
        _scene.AgentsObey();
        _scene.Update(db, static spec => spec with { ForceUpdate = 1 });
        _scene.AgentsObey();
        _scene.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(_second, Place(db));
        Assert.Equal("a", Assert.Single(_scene.State.VolumeClaims).FormerNode);
    }

    [Fact]
    public void Data_is_given_up_also_while_the_task_before_runs_on()
    {
        ServiceId db = AddDatabase();
        _scene.Update(db, static spec => spec with { Placement = new Placement { Constraints = ["node.hostname==b"] } });
        _scene.AgentsObey();
        Assert.Equal(2, _scene.CurrentOf(db).Count());
        _scene.Do(t => Release(t, db));
        _scene.AgentsObey();
        Assert.Equal(_second, Place(db));
    }

    [Fact]
    public void A_machine_that_is_restored_has_its_data_again()
    {
        ServiceId db = AddDatabase();
        NodeRecord before = _scene.State.GetNode(Place(db))!;
        NodeRecord restored = before with
        {
            Id = new NodeId(900),
            Description = before.Description with { Inventory = NodeInventory.OfNames("data") },
            Certificate = new NodeCertificate([9], [], NodeRole.Manager),
            Manager = new ManagerInfo(7, "10.0.0.1:2377"),
        };
        _scene.Change(t => RecoveryCommands.KeepOneManager(t, restored));
        _scene.AgentsObey();
        Assert.Equal(restored.Id, Place(db));
        Assert.Equal(restored.Id, Assert.Single(_scene.State.VolumeClaims).NodeId);
        Assert.Null(_scene.State.GetNode(before.Id)); // it is this machine, and nobody can wait for it
    }

    [Fact]
    public void A_task_that_was_replaced_takes_nothing_from_its_successor()
    {
        ServiceId db = AddDatabase(change: null, obey: false);
        TaskRecord old = _scene.CurrentOf(db)[0];
        _scene.SetState(old.NodeId, NodeState.Down);
        _scene.AgentsObey();
        Assert.Equal(_second, Place(db));

        // Its node had started it before it was cut off.
        _scene.SetState(old.NodeId, NodeState.Ready);
        _scene.Report(old, TaskState.Running);
        Assert.Equal(_second, Assert.Single(_scene.State.VolumeClaims).NodeId);
    }

    [Fact]
    public void Does_not_wait_for_a_volume_that_was_removed()
    {
        ServiceId db = AddDatabase();
        NodeId home = Place(db);
        Describe(home, new NodeDescription { Inventory = NodeInventory.OfNames("data", "other") });
        _scene.Drain(home);
        _scene.AgentsObey();
        Describe(home, new NodeDescription { Inventory = NodeInventory.OfNames("other") });
        _scene.AgentsObey();
        Assert.Equal(_second, Place(db));
    }

    [Fact]
    public void Keeps_waiting_while_a_task_has_a_volume_that_its_node_misses()
    {
        NodeId home = Place(AddDatabase());
        Describe(home, new NodeDescription { Inventory = NodeInventory.OfNames("data") });
        Describe(home, new NodeDescription());
        Assert.Equal(home, Assert.Single(_scene.State.VolumeClaims).NodeId);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Does_not_wait_where_the_files_are_elsewhere(bool isSaidByTheService)
    {
        Mount share = Data with { Storage = new VolumeStorage { FileSystem = "nfs", Device = ":/data", Options = "addr=10.0.0.9" } };
        if (!isSaidByTheService)
            foreach (NodeId node in new[] { _first, _second }) Describe(node, new NodeDescription { Inventory = Share("data") });
        ServiceId db = AddDatabase(change: spec => isSaidByTheService ? spec with { Container = spec.Container with { Mounts = [share] } } : spec);
        NodeId home = Place(db);
        _scene.Drain(home);
        _scene.AgentsObey();
        Assert.NotEqual(home, Place(db));
        Assert.Empty(_scene.State.VolumeClaims);
    }

    [Fact]
    public void An_older_cluster_behaves_as_before_and_learns_where_data_is_when_it_is_raised()
    {
        SetLevel(FeatureLevels.First);
        ServiceId db = AddDatabase();
        Describe(_first, new NodeDescription { Inventory = Share("data") });
        Assert.Empty(_scene.State.GetNode(_first)!.Description.Inventory.ShareNames);
        _scene.SetState(Place(db), NodeState.Down);
        _scene.AgentsObey();
        Assert.Equal(_second, Place(db));
        Assert.Empty(_scene.State.VolumeClaims);

        SetLevel(FeatureLevels.Second);
        _scene.Settle();
        Assert.Equal(_second, Assert.Single(_scene.State.VolumeClaims).NodeId);
        _scene.SetState(_second, NodeState.Down);
        _scene.SetState(_first, NodeState.Ready);
        _scene.AgentsObey();
        Assert.True(_scene.CurrentOf(db)[0].NodeId.IsNone);
    }

    [Fact]
    public void Explains_where_the_data_is()
    {
        ServiceId db = AddDatabase();
        SetVolumes(_first, ["data"]);
        SetVolumes(_second, ["data"]);
        Assert.Equal(["data", ""], Report(db).Select(fit => fit.Volume));

        _scene.Drain(_first);
        _scene.AgentsObey();
        IReadOnlyList<NodeFit> nodes = Report(db);
        Assert.Equal(["active nodes"], nodes[0].Reasons.Select(reason => reason.Filter));
        FilterReason elsewhere = Assert.Single(nodes[1].Reasons);
        Assert.Equal(("data of volume data", "the data is on a"), (elsewhere.Filter, elsewhere.Detail));
        Assert.Contains("cluster service update --release-volumes db", elsewhere.Remedy, StringComparison.Ordinal);
    }

    private static Mount Data => new() { Type = MountType.Volume, Source = "data", Target = "/data" };

    private ServiceId AddDatabase(int replicas = 1, Func<ServiceSpec, ServiceSpec>? change = null, bool obey = true)
    {
        ServiceId id = _scene.AddService("db", replicas, spec =>
        {
            spec = spec with { Container = spec.Container with { Mounts = [Data] } };
            return change is null ? spec : change(spec);
        });
        if (obey) _scene.AgentsObey();
        else _scene.Settle();
        return id;
    }

    /// <summary>Its node is drained or down, for longer than it takes to start elsewhere.</summary>
    private NodeId LoseHome(ServiceId service, bool isDrained)
    {
        NodeId home = Place(service);
        if (isDrained) _scene.Drain(home);
        else _scene.SetState(home, NodeState.Down);
        _scene.AgentsObey();
        _scene.Advance(TimeSpan.FromMinutes(2));
        return home;
    }

    private void RemoveHome(ServiceId service)
    {
        NodeId home = Place(service);
        _scene.SetState(home, NodeState.Down);
        _scene.Settle();
        _scene.Do(t => NodeCommands.Remove(t, home, force: false));
        _scene.AgentsObey();
        _scene.Advance(TimeSpan.FromMinutes(1));
    }

    /// <summary>As a new node, with whatever its disk has.</summary>
    private NodeId Join(string name)
    {
        NodeId node = _scene.AddNode(name);
        _scene.Change(t => VolumeClaims.GiveBack(t, name, node));
        return node;
    }

    /// <summary>Where its only task runs.</summary>
    private NodeId Place(ServiceId service)
    {
        TaskRecord task = Assert.Single(_scene.CurrentOf(service));
        Assert.Equal((TaskState.Running, ""), (task.Status.State, task.Status.Error));
        return task.NodeId;
    }

    private NodeId NodeOf(string name) => _scene.State.FindNodeByName(name)!.Id;

    private static Result<ServiceRecord> Release(Cluster.Store.WorkingTransaction transaction, ServiceId id)
    {
        ServiceRecord service = transaction.GetService(id)!;
        return ServiceCommands.Update(transaction, id, service.Meta.Version, service.Spec, releasesVolumes: true);
    }

    private IReadOnlyList<NodeFit> Report(ServiceId service) => PlacementReport.Of(_scene.State, _scene.State.GetService(service)!);

    private static NodeInventory Share(string name) => new() { Volumes = [new HeldVolume(name, default, HeldVolumeKind.Share)] };

    private void SetLevel(int level) => _scene.Change(t => t.Put(t.Cluster! with { FeatureLevel = level }));

    private void SetVolumes(NodeId id, ValueList<string> names) =>
        _scene.SetNode(id, node => node with { Description = node.Description with { Inventory = NodeInventory.OfNames(names) } });

    /// <summary>As the node itself does it.</summary>
    private void Describe(NodeId id, NodeDescription volumes)
    {
        NodeDescription known = _scene.State.GetNode(id)!.Description;
        _scene.Do(t => NodeStatusUpdates.MarkReady(
            t, id, known with { Inventory = volumes.Inventory }, "10.0.0.1"));
    }
}
