using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;
using Placement = Cluster.Model.Specs.Placement;

namespace Cluster.UnitTests.Control;

public sealed class SchedulerLoopTests
{
    [Fact]
    public void Spreads_a_service_over_nodes_before_it_looks_at_their_load()
    {
        ControlScene scene = new();
        NodeId first = scene.AddNode();
        scene.AddService("old", 5);
        scene.AgentsObey();
        NodeId second = scene.AddNode();
        ServiceId web = scene.AddService("web", 4);
        scene.Settle();
        Assert.Equal(2, scene.CurrentOf(web).Count(t => t.NodeId == first));
        Assert.Equal(2, scene.CurrentOf(web).Count(t => t.NodeId == second));
    }

    [Fact]
    public void Takes_the_emptier_node_of_two_without_the_service()
    {
        ControlScene scene = new();
        scene.AddNode();
        scene.AddService("old", 5);
        scene.AgentsObey();
        NodeId empty = scene.AddNode();
        ServiceId web = scene.AddService("web", 1);
        scene.Settle();
        Assert.Equal(empty, scene.CurrentOf(web).Single().NodeId);
    }

    [Fact]
    public void Gives_tasks_on_encrypted_networks_to_nodes_with_a_key()
    {
        ControlScene scene = new();
        NodeId node = scene.AddNode();
        ValueList<TunnelKey> keys = scene.State.GetNode(node)!.Description.TunnelKeys;
        scene.SetNode(node, row => row with { Description = row.Description with { TunnelKeys = [] } });
        scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "vault", IsEncrypted = true }, scene.Ids));
        scene.Do(t => NetworkCommands.Create(t, new NetworkSpec { Name = "open" }, scene.Ids));
        ServiceId secret = scene.AddService("secret", 1, spec => spec with { Networks = [new NetworkAttachment("vault", default, [])] }),
            open = scene.AddService("open", 1, spec => spec with { Networks = [new NetworkAttachment("open", default, [])] });
        scene.Settle();
        Assert.Equal("no suitable node (no WireGuard for encrypted networks on 1 node)", scene.TasksOf(secret).Single().Status.Error);
        Assert.Equal(node, scene.CurrentOf(open).Single().NodeId);
        scene.SetNode(node, row => row with { Description = row.Description with { TunnelKeys = keys } });
        scene.Settle();
        Assert.Equal(node, scene.CurrentOf(secret).Single().NodeId);
    }

    [Fact]
    public void Prefers_nodes_that_have_the_image_when_others_have_failed_and_no_manager_has_it()
    {
        ControlScene scene = new();
        for (int i = 0; i < 4; i++) scene.AddNode();
        NodeId[] loaded = [scene.AddNode(), scene.AddNode()];
        NodeId manager = scene.AddNode(role: NodeRole.Manager);
        ServiceId old = scene.AddService("old", 14);
        scene.AgentsObey();
        foreach (NodeId node in loaded) Load(node);
        ServiceId web = scene.AddService("web", 4);
        scene.Settle();
        Assert.DoesNotContain(scene.CurrentOf(web), task => loaded.Contains(task.NodeId)); // they may have a registry
        foreach (TaskRecord task in scene.CurrentOf(web)) scene.Report(task, TaskState.Rejected, "there is no such image");
        scene.Advance(TimeSpan.FromMinutes(1));
        Assert.All(loaded, node => Assert.Equal(2, scene.CurrentOf(web).Count(task => task.NodeId == node)));

        Load(manager);
        ServiceId spread = scene.AddService("spread", 5);
        scene.AgentsObey();
        Assert.DoesNotContain(scene.CurrentOf(spread), task => loaded.Contains(task.NodeId));

        void Load(NodeId node) => scene.SetNode(
            node, row => row with { Description = row.Description with { Images = ["docker.io/lab/web:1", $"sha256:{new string('0', 64)}"] } });
    }

    [Fact]
    public void Leaves_a_port_to_the_program_that_listens_on_it()
    {
        ControlScene scene = new();
        NodeId node = scene.AddNode();
        scene.SetNode(node, row => row with { Description = row.Description with { TcpPorts = [22, 30_000] } });
        ServiceId web = scene.AddService("web", 1, s => s with { Ports = [new(PortProtocol.Tcp, 80, 22, PublishMode.Host)] });
        ValueList<PortSpec> others = [new(PortProtocol.Tcp, 80, 0, PublishMode.Host), new(PortProtocol.Udp, 80, 22, PublishMode.Host)];
        ServiceId free = scene.AddService("free", 1, s => s with { Ports = others });
        scene.Settle();
        Assert.Equal("no suitable node (host port 22/tcp in use on 1 node)", scene.TasksOf(web).Single().Status.Error);
        Assert.Equal([30_001, 22], scene.TasksOf(free).Single().HostPorts.Select(port => port.PublishedPort));
        scene.SetNode(node, row => row with { Description = row.Description with { TcpPorts = [] } });
        scene.Settle();
        Assert.Equal(node, scene.TasksOf(web).Single().NodeId);
    }

    [Fact]
    public void Explains_each_refusal_with_counts()
    {
        ControlScene scene = new();
        scene.SetState(scene.AddNode(), NodeState.Down);
        scene.Drain(scene.AddNode());
        scene.AddNode("busy");
        ServiceId web = scene.AddService("web", 2, s => s with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] });
        scene.Settle();
        TaskRecord waiting = scene.TasksOf(web).Single(t => t.Status.State == TaskState.Pending);
        Assert.Equal("no suitable node (2 nodes not available for new tasks; host port 8080/tcp in use on 1 node)", waiting.Status.Error);
    }

    [Theory]
    [InlineData("resources", "insufficient resources on 1 node")]
    [InlineData("memory", "insufficient resources on 1 node")]
    [InlineData("constraint", "scheduling constraints not satisfied on 1 node: node.labels.disk==ssd")]
    [InlineData("replicas", "max replicas per node limit reached on 1 node")]
    [InlineData(
        "profile", "privileged not allowed for containers on 1 node, and the service's seccomp profile allows mount, which the default one forbids")]
    public void Names_the_filter_that_refused(string filter, string reason)
    {
        const string Weak = """{"defaultAction": "SCMP_ACT_ERRNO", "syscalls": [{"names": ["mount"], "action": "SCMP_ACT_ALLOW"}]}""";
        ControlScene scene = new();
        scene.AddNode(resources: new(1_000_000_000, 1 << 30));
        ServiceId web = scene.AddService("web", 2, s => filter switch
        {
            "resources" => s with { Resources = new ResourceRequirements { Reservations = new(600_000_000, 0) } },
            "memory" => s with { Resources = new ResourceRequirements { Reservations = new(0, 600 << 20) } },
            "constraint" => s with { Placement = new Placement { Constraints = ["node.labels.disk==ssd"] } },
            "profile" => s with { Container = s.Container with { Privileges = new Privileges { SeccompProfile = Weak } } },
            _ => s with { Placement = new Placement { MaxReplicasPerNode = 1 } },
        });
        scene.Settle();
        Assert.Contains(scene.TasksOf(web), t => t.Status.Error == $"no suitable node ({reason})");
    }

    [Fact]
    public void Says_so_when_there_is_no_node_at_all()
    {
        ControlScene scene = new();
        ServiceId web = scene.AddService("web", 1);
        scene.Settle();
        Assert.Equal("no suitable node (the cluster has no nodes)", scene.TasksOf(web).Single().Status.Error);
        scene.AddNode();
        scene.Settle();
        Assert.Equal((TaskState.Assigned, ""), (scene.TasksOf(web).Single().Status.State, scene.TasksOf(web).Single().Status.Error));
    }

    [Fact]
    public void Looks_again_when_a_task_frees_what_was_missing()
    {
        ControlScene scene = new();
        scene.AddNode();
        ServiceId web = scene.AddService("web", 2, s => s with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] });
        scene.AgentsObey();
        ServiceId other = scene.AddService("other", 1, s => s with { Ports = [new(PortProtocol.Tcp, 80, 8080, PublishMode.Host)] });
        scene.AgentsObey();
        Assert.Equal(TaskState.Pending, scene.TasksOf(other).Single().Status.State);
        scene.Scale(web, 0);
        scene.AgentsObey();
        Assert.Equal(TaskState.Running, scene.TasksOf(other).Single().Status.State);
        Assert.Equal(scene.TasksOf(other).Single().Id, scene.State.PortClaims.Single().TaskId);
    }

    [Fact]
    public void Looks_again_when_the_services_placement_changed()
    {
        ControlScene scene = new();
        scene.AddNode();
        ServiceId web = scene.AddService("web", 1, s => s with { Placement = new Placement { Constraints = ["node.role==manager"] } });
        scene.Settle();
        ServiceRecord row = scene.State.GetService(web)!;
        scene.Do(t => ServiceCommands.Update(t, web, row.Meta.Version, row.Spec with { Placement = new Placement() }));
        scene.Settle();
        Assert.Equal(TaskState.Assigned, scene.TasksOf(web).Single().Status.State);
    }

    [Fact]
    public void Keeps_the_explanation_exact_but_does_not_rewrite_it_all_the_time()
    {
        ControlScene scene = new();
        ServiceId web = scene.AddService("web", 1, s => s with { Placement = new Placement { Constraints = ["node.role==manager"] } });
        scene.AddNode();
        scene.Settle();
        scene.AddNode();
        scene.Settle();
        Assert.Equal(
            "no suitable node (scheduling constraints not satisfied on 1 node: node.role==manager)", scene.TasksOf(web).Single().Status.Error);
        scene.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(
            "no suitable node (scheduling constraints not satisfied on 2 nodes: node.role==manager)", scene.TasksOf(web).Single().Status.Error);
        scene.Loops.Rebuild(scene.State);
        Assert.False(scene.Pass());
    }

    [Fact]
    public void Gives_dynamic_ports_from_the_range_and_none_twice()
    {
        ControlScene scene = new();
        scene.AddNode();
        ServiceId web = scene.AddService(
            "web", 3, s => s with { Ports = [new(PortProtocol.Tcp, 80, 0, PublishMode.Host), new(PortProtocol.Tcp, 81, 30_001, PublishMode.Host)] });
        scene.Settle();
        TaskRecord placed = Assert.Single(scene.TasksOf(web), t => t.Status.State == TaskState.Assigned);
        Assert.Equal([30_000, 30_001], placed.HostPorts.Select(p => p.PublishedPort));
        ServiceId other = scene.AddService("other", 2, s => s with { Ports = [new(PortProtocol.Tcp, 80, 0, PublishMode.Host)] });
        scene.Settle();
        Assert.Equal([30_002, 30_003], scene.TasksOf(other).Select(t => t.HostPorts.Single().PublishedPort).Order());
    }

    [Theory]
    [InlineData(5, 30)]
    [InlineData(2, 30)]
    [InlineData(5, 240)]
    public void Leaves_out_nodes_where_the_service_fails_again_and_again(int historyLimit, int seconds)
    {
        ControlScene scene = new();
        scene.Change(t => t.Put(t.Cluster! with { Spec = t.Cluster.Spec with { TaskHistoryLimit = historyLimit } }));
        NodeId bad = scene.AddNode("bad");
        ServiceId web = scene.AddService("web", 1, s => s with { Restart = new RestartPolicy { Delay = TimeSpan.FromSeconds(1) } });
        for (int i = 0; i < 5; i++)
        {
            scene.AgentsObey();
            scene.Report(scene.CurrentOf(web).Single(), TaskState.Failed);
            scene.Advance(TimeSpan.FromSeconds(seconds));
        }

        NodeId good = scene.AddNode("good");
        scene.AddService("load", 10, s => s with { Placement = new Placement { Constraints = ["node.hostname==good"] } });
        scene.AgentsObey();
        scene.Report(scene.CurrentOf(web).Single(), TaskState.Failed);
        scene.Settle();
        Assert.Equal(good, scene.CurrentOf(web).Single().NodeId);
        Assert.NotEqual(bad, good);
    }

    [Fact]
    public void Spreads_over_label_values_first()
    {
        ControlScene scene = new();
        NodeId lonely = scene.AddNode(labels: Labels.Empty.With("rack", "a"));
        scene.AddNode(labels: Labels.Empty.With("rack", "b"));
        scene.AddNode(labels: Labels.Empty.With("rack", "b"));
        scene.AddNode(labels: Labels.Empty.With("rack", "b"));
        ServiceId web = scene.AddService("web", 6, s => s with { Placement = new Placement { SpreadOver = ["node.labels.rack"] } });
        scene.Settle();
        Assert.Equal(3, scene.CurrentOf(web).Count(t => t.NodeId == lonely));
        Assert.All(scene.CurrentOf(web).Where(t => t.NodeId != lonely).GroupBy(t => t.NodeId), g => Assert.Single(g));
    }

    [Fact]
    public void Spreads_over_label_values_near_a_service_that_runs_on_few_nodes()
    {
        ControlScene scene = new();
        NodeId[] nodes = [.. Enumerable.Range(0, 12).Select(i => scene.AddNode(labels: Labels.Empty.With("rack", i < 4 ? "a" : "b")))];
        ServiceId db = scene.AddService("db", 3, s => s with { Placement = new Placement { SpreadOver = ["node.labels.rack"] } });
        scene.Settle();
        ServiceId web = scene.AddService(
            "web", 4, s => s with { Placement = new Placement { Constraints = ["node.service==db"], SpreadOver = ["node.labels.rack"] } });
        scene.Settle();
        Assert.Equal(scene.CurrentOf(db).Select(t => t.NodeId).Order(), scene.CurrentOf(web).Select(t => t.NodeId).Distinct().Order());
        Assert.Equal(2, scene.CurrentOf(web).Count(t => nodes[..4].Contains(t.NodeId)));
    }

    [Fact]
    public void Follows_the_labels_that_nodes_get_and_lose()
    {
        ControlScene scene = new();
        Placement onSsd = new() { Constraints = ["node.labels.disk==ssd"] };
        NodeId first = scene.AddNode(labels: Labels.Empty.With("disk", "ssd")), second = scene.AddNode();
        ServiceId old = scene.AddService("old", 2, s => s with { Placement = onSsd });
        scene.Settle();
        scene.SetNode(first, row => row with { Spec = row.Spec with { Labels = Labels.Empty } });
        scene.SetNode(second, row => row with { Spec = row.Spec with { Labels = Labels.Empty.With("disk", "ssd") } });
        ServiceId web = scene.AddService("web", 2, s => s with { Placement = onSsd });
        scene.Settle();
        Assert.All(scene.CurrentOf(old).Concat(scene.CurrentOf(web)), t => Assert.Equal(second, t.NodeId));
    }

    [Fact]
    public void Places_on_what_is_left_when_a_branch_is_full()
    {
        ControlScene scene = new();
        NodeId small = scene.AddNode(labels: Labels.Empty.With("rack", "a"), resources: new(1_000_000_000, 1 << 30));
        scene.AddNode(labels: Labels.Empty.With("rack", "b"));
        ServiceId web = scene.AddService("web", 6, s => s with
        {
            Placement = new Placement { SpreadOver = ["node.labels.rack"] },
            Resources = new ResourceRequirements { Reservations = new(1_000_000_000, 0) },
        });
        scene.Settle();
        Assert.Equal(1, scene.CurrentOf(web).Count(t => t.NodeId == small));
        Assert.All(scene.CurrentOf(web), t => Assert.Equal(TaskState.Assigned, t.Status.State));
    }

    [Fact]
    public void Stops_at_the_budget_and_goes_on_in_the_next_pass()
    {
        ControlScene scene = new(options: new ControlLoopOptions { MaxRows = 20 });
        scene.AddNode();
        ServiceId web = scene.AddService("web", 100, s => s with { Ports = [new(PortProtocol.Tcp, 80, 0, PublishMode.Host)] });
        scene.Pass();
        Assert.True(scene.LastDecision.MoreWork);
        Assert.InRange(scene.LastPass.Count, 1, 20);
        scene.Settle();
        Assert.Equal(100, scene.CurrentOf(web).Count(t => t.Status.State == TaskState.Assigned));
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("a node joins")]
    [InlineData("a node is drained")]
    [InlineData("tasks fail")]
    [InlineData("a constraint")]
    [InlineData("a new image")]
    public void Ranking_that_is_kept_between_passes_places_as_a_new_one_does(string meanwhile)
    {
        Assert.Equal(Place(ranksAnew: true), Place(ranksAnew: false));

        List<(int, NodeId)> Place(bool ranksAnew)
        {
            ControlScene scene = new(options: new ControlLoopOptions { MaxRows = 20 });
            NodeId[] nodes = [scene.AddNode("a"), scene.AddNode("b"), scene.AddNode("c")];
            ServiceId web = scene.AddService("web", 100);
            for (int pass = 0; scene.Pass(); pass++)
            {
                if (ranksAnew) scene.SetNode(nodes[0], node => node with { Status = node.Status with { Message = $"pass {pass}" } });
                if (pass != 3) continue;
                if (meanwhile == "a node joins") scene.AddNode("d");
                if (meanwhile == "a node is drained") scene.Drain(nodes[1]);
                if (meanwhile == "tasks fail") foreach (TaskRecord task in scene.State.TasksOfNode(nodes[1])) scene.Report(task, TaskState.Failed);
                if (meanwhile == "a constraint") scene.Update(web, spec => spec with { Placement = new() { Constraints = ["node.hostname!=b"] } });
                if (meanwhile == "a new image")
                    scene.Update(web, spec => spec with { Container = spec.Container with { Image = "web:2" }, Update = new() { Parallelism = 0 } });
            }

            return [.. scene.TasksOf(web).Select(static task => (task.Slot, task.NodeId))];
        }
    }
}
