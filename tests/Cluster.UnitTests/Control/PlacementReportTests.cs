using Cluster.Control.Scheduler;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;
using Placement = Cluster.Model.Specs.Placement;

namespace Cluster.UnitTests.Control;

/// <summary>What keeps tasks from nodes, in words, and constraints on what else runs there.</summary>
public sealed class PlacementReportTests
{
    private readonly ControlScene _scene = new();

    [Fact]
    public void Advises_a_missing_label_only_for_the_node_with_the_data_while_it_is_up()
    {
        _scene.RaiseTo(Cluster.Model.FeatureLevels.Second);
        NodeId home = _scene.AddNode("a");
        Mount data = new() { Type = MountType.Volume, Source = "data", Target = "/data" };
        ServiceId db = _scene.AddService("db", 1, spec => spec with { Container = spec.Container with { Mounts = [data] } });
        _scene.AgentsObey();
        _scene.AddNode("b");
        _scene.Scale(db, 0);
        _scene.AgentsObey();
        _scene.Update(db, spec => spec with { Replicas = 1, Placement = new() { Constraints = ["node.labels.db==true"] } });
        _scene.AgentsObey();
        Assert.StartsWith(
            "no suitable node (its data in volume data is on a, which does not meet node.labels.db==true); ",
            _scene.CurrentOf(db)[0].Status.Error, StringComparison.Ordinal);
        Assert.Equal(["cluster node update --label-add db=true a"], Advice());
        _scene.SetState(home, NodeState.Down);
        Assert.Empty(Advice());

        IEnumerable<string> Advice() => Of(db).SelectMany(fit => fit.Reasons).Select(reason => reason.Remedy)
            .Where(remedy => remedy.Contains("--label-add", StringComparison.Ordinal));
    }

    [Fact]
    public void Names_all_that_keeps_a_node_away_with_what_would_change_it()
    {
        _scene.AddNode("fits", labels: Labels.Empty.With("disk", "ssd"));
        _scene.Drain(_scene.AddNode("small", new Resources(1_000_000_000, 1 << 30)));
        ServiceId web = _scene.AddService("web", 0, spec => spec with
        {
            Resources = new ResourceRequirements { Reservations = new Resources(2_000_000_000, 0) },
            Placement = new Placement { Constraints = ["node.labels.disk==ssd"] },
        });
        IReadOnlyList<NodeFit> fits = Of(web);
        Assert.Equal(["fits", "small"], fits.Select(fit => fit.Node.Spec.Name));
        Assert.Empty(fits[0].Reasons);
        Assert.Equal(["active nodes", "CPUs", "constraint node.labels.disk==ssd"], fits[1].Reasons.Select(reason => reason.Filter));
        Assert.Equal("each task needs 2, but only 1 of 1 are free", fits[1].Reasons[1].Detail);
        Assert.Equal("reserve at most 1 for this service (--reserve-cpu), or add a larger node", fits[1].Reasons[1].Remedy);
        Assert.Equal("cluster node update --label-add disk=ssd small", fits[1].Reasons[2].Remedy);
    }

    [Fact]
    public void Says_who_has_a_port()
    {
        _scene.AddNode("w");
        ValueList<PortSpec> port = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)];
        _scene.AddService("first", 1, spec => spec with { Ports = port });
        ServiceId second = _scene.AddService("second", 1, spec => spec with { Ports = port });
        _scene.Settle();
        FilterReason reason = Assert.Single(Assert.Single(Of(second)).Reasons);
        Assert.Equal("host port 8080/tcp", reason.Filter);
        Assert.Contains("of first uses it", reason.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Puts_tasks_where_another_service_runs_or_does_not()
    {
        NodeId[] nodes = [_scene.AddNode("a"), _scene.AddNode("b")];
        ServiceId near = _scene.AddService("near", 2, Where("node.service==db")), far = _scene.AddService("far", 1, Where("node.service!=db"));
        _scene.Settle();
        Assert.Equal("no suitable node (constraints on other services not satisfied on 2 nodes)", _scene.TasksOf(near)[0].Status.Error);
        ServiceId db = _scene.AddService("db", 1);
        _scene.AgentsObey();
        NodeId place = _scene.CurrentOf(db).Single().NodeId;
        Assert.All(_scene.CurrentOf(near), task => Assert.Equal(place, task.NodeId));
        ServiceId away = _scene.AddService("away", 3, Where("node.service not in db"));
        _scene.AgentsObey();
        Assert.All(_scene.CurrentOf(away), task => Assert.Equal(nodes.Single(node => node != place), task.NodeId));
        Assert.Single(_scene.CurrentOf(far));
        Assert.Contains("is about the service itself", _scene.Refuses(t => Cluster.Control.Api.ServiceCommands.Create(
            t, Where("node.service!=x")(new ServiceSpec { Name = "x", Container = new ContainerSpec { Image = "a" } }), _scene.Ids)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Brings_a_task_back_to_its_volume()
    {
        _scene.AddNode("a");
        NodeId home = _scene.AddNode("b");
        _scene.AddNode("c");
        _scene.SetNode(home, node => node with { Description = node.Description with { Inventory = NodeInventory.OfNames("data") } });
        _scene.AddService("others", 3);
        ServiceId db = _scene.AddService("db", 1, spec => spec with
        {
            Container = spec.Container with { Mounts = [new Mount { Type = MountType.Volume, Source = "data", Target = "/data" }] },
        });
        _scene.Settle();
        Assert.Equal(home, _scene.CurrentOf(db).Single().NodeId);
        Assert.Equal(["", "data", ""], Of(db).Select(fit => fit.Volume));

        _scene.UpdateImage(db, "lab/web:2");
        _scene.AgentsObey();
        Assert.Equal(home, _scene.CurrentOf(db).Single().NodeId);

        _scene.Scale(db, 3);
        _scene.Settle();
        Assert.Equal(3, _scene.CurrentOf(db).Select(other => other.NodeId).Distinct().Count());
    }

    [Fact]
    public void Prefers_the_node_with_all_volumes_of_a_task_to_one_with_some()
    {
        SetVolumes(_scene.AddNode("a"), "cache");
        NodeId whole = _scene.AddNode("b");
        SetVolumes(whole, "cache", "data");
        SetVolumes(_scene.AddNode("c"), "data");
        ServiceId db = _scene.AddService("db", 1, Using("cache", "data"));
        _scene.Settle();
        Assert.Equal(whole, _scene.CurrentOf(db).Single().NodeId);
    }

    /// <summary>Where two slots have theirs on one node, both go there, and so does a new task where the old one is in the way.</summary>
    [Fact]
    public void Brings_each_slot_back_to_the_volume_that_it_alone_has()
    {
        NodeId both = _scene.AddNode("a"), third = _scene.AddNode("b");
        _scene.AddNode("c");
        SetVolumes(both, "cache", "db-1", "db-2");
        SetVolumes(third, "db-3");
        _scene.AddService("others", 9);
        ServiceId db = _scene.AddService("db", 3, Using("cache", "{{.Service.Name}}-{{.Task.Slot}}"));
        for (int version = 2; version < 5; version++)
        {
            _scene.AgentsObey();
            Assert.Equal([both, both, third], _scene.CurrentOf(db).Select(task => task.NodeId));
            _scene.UpdateImage(db, $"lab/web:{version}");
        }

        Assert.Equal(["db-1", "db-3", ""], Of(db).Select(fit => fit.Volume));
        _scene.Update(db, static spec => spec with { Members = new() { MaxUnavailable = 3 } });
        _scene.Drain(both);
        _scene.AgentsObey();
        Assert.Equal(third, _scene.CurrentOf(db)[2].NodeId);
        Assert.DoesNotContain(_scene.CurrentOf(db), task => task.NodeId == both);
    }

    [Fact]
    public void Goes_by_the_volumes_that_nodes_have_now()
    {
        NodeId first = _scene.AddNode("a"), second = _scene.AddNode("b");
        SetVolumes(first, "data");
        ServiceId db = _scene.AddService("db", 0, Using("data"));
        _scene.Settle();
        SetVolumes(first);
        SetVolumes(second, "data");
        _scene.Scale(db, 1);
        _scene.Settle();
        Assert.Equal(second, _scene.CurrentOf(db).Single().NodeId);
        Assert.Equal(["", "data"], Of(db).Select(fit => fit.Volume));
    }

    /// <summary>The old one has the port, and elsewhere there is room for the new one, but not the data.</summary>
    [Theory]
    [InlineData(UpdateOrder.StopFirst)]
    [InlineData(UpdateOrder.StartFirst)]
    public void Waits_for_the_place_where_the_volume_is(UpdateOrder order)
    {
        _scene.AddNode("a");
        ServiceId db = _scene.AddService("db", 1, spec => spec with
        {
            Ports = [new(PortProtocol.Tcp, 5432, 5432, PublishMode.Host)],
            Container = spec.Container with { Mounts = [new Mount { Type = MountType.Volume, Source = "data", Target = "/data" }] },
            Update = new UpdatePolicy { Order = order },
        });
        _scene.AgentsObey();
        NodeId home = _scene.CurrentOf(db).Single().NodeId;
        NodeId other = _scene.AddNode("b");
        foreach (NodeId node in new[] { home, other })
            _scene.SetNode(node, row => row with { Description = row.Description with { Inventory = NodeInventory.OfNames("data") } });
        _scene.UpdateImage(db, "lab/web:2");
        _scene.Settle();
        Assert.DoesNotContain(_scene.TasksOf(db), task => task.NodeId == other);
        _scene.AgentsObey();
        _scene.AgentsObey();
        TaskRecord task = _scene.CurrentOf(db).Single();
        Assert.Equal((home, "lab/web:2"), (task.NodeId, _scene.State.GetTemplate(task.Template)!.Container.Image));
    }

    [Fact]
    public void Waits_for_a_volume_that_somebody_else_makes()
    {
        NodeId[] nodes = [_scene.AddNode("a"), _scene.AddNode("b")];
        SetVolumes(nodes[0], "data");
        ServiceId db = _scene.AddService("db", 2, spec => spec with
        {
            Container = spec.Container with { Mounts = [new Mount { Type = MountType.Volume, Source = "dat", Target = "/a", IsExternal = true }] },
        });
        _scene.Settle();
        Assert.StartsWith("no suitable node (no volume dat on 2 nodes", _scene.TasksOf(db)[0].Status.Error, StringComparison.Ordinal);
        Assert.Equal("it has no volume of this name, but data", Assert.Single(Of(db)[0].Reasons).Detail);
        SetVolumes(nodes[1], "dat");
        _scene.Settle();
        Assert.StartsWith("cluster volume move dat a;", Assert.Single(Of(db)[0].Reasons).Remedy, StringComparison.Ordinal);
        Assert.All(_scene.CurrentOf(db), task => Assert.Equal(nodes[1], task.NodeId));
    }

    [Fact]
    public void Foresees_which_services_of_a_stack_no_node_could_take()
    {
        _scene.AddNode("m1", new Resources(2_000_000_000, 1 << 30), role: NodeRole.Manager);
        _scene.AddNode("m2", new Resources(2_000_000_000, 1 << 30), role: NodeRole.Manager);
        Add("all", spec => spec with { Mode = ServiceMode.Global });
        Add("away", Where("node.role == worker"));
        Add("big", spec => spec with { Resources = new ResourceRequirements { Reservations = new Resources(8_000_000_000, 0) } });
        Add("idle", spec => Where("node.role == worker")(spec) with { Replicas = 0 });
        Add("near", Where("node.service == all"));
        Add("only", spec => spec with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)], Replicas = 2 });
        _scene.AddService("other", 1, Where("node.role == worker"));
        string[] expected =
        [
            "service away: no node meets node.role == worker",
            "service big: no node can take a task: CPUs (m1: each task needs 8, but only 2 of 2 are free)",
        ];
        Assert.Equal(expected, Foresee());

        // What runs is no obstacle to itself, even where it is a program on the node's own network.
        _scene.AgentsObey();
        foreach (NodeRecord node in _scene.State.Nodes)
            _scene.SetNode(node.Id, row => row with { Description = row.Description with { TcpPorts = [22, 8080] } });
        Assert.Equal(2, _scene.State.PortClaims.Count());
        Assert.Equal(expected, Foresee());
        _scene.Drain(_scene.AddNode("w1"));
        Assert.Equal(
            "service away: no node can take a task: constraint node.role == worker (m1: its node.role is manager); "
                + "active nodes (w1: its availability is drain)",
            Foresee()[0]);

        void Add(string name, Func<ServiceSpec, ServiceSpec> change) =>
            _scene.AddService(name, 1, spec => change(spec) with { Labels = Labels.Empty.With(StackRecord.Label, "app") });

        IReadOnlyList<string> Foresee() => PlacementForecast.Of(new Cluster.Store.WorkingTransaction(_scene.State, _scene.Now), "app");
    }

    private IReadOnlyList<NodeFit> Of(ServiceId service) => PlacementReport.Of(_scene.State, _scene.State.GetService(service)!);

    private void SetVolumes(NodeId node, params string[] names) =>
        _scene.SetNode(node, row => row with { Description = row.Description with { Inventory = NodeInventory.OfNames(names) } });

    private static Func<ServiceSpec, ServiceSpec> Using(params string[] volumes) => spec => spec with
    {
        Container = spec.Container with
        {
            Mounts = [.. volumes.Select(name => new Mount { Type = MountType.Volume, Source = name, Target = "/" + name })],
        },
    };

    private static Func<ServiceSpec, ServiceSpec> Where(string constraint) =>
        spec => spec with { Placement = new Placement { Constraints = [constraint] } };
}
