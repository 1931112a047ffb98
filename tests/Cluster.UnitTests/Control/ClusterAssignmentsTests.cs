using Cluster.Control.Api;
using Cluster.Control.Dispatcher;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.Testing.Store;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Control;

public sealed class ClusterAssignmentsTests
{
    private static readonly SecretRecord Password = StoreRows.File(900, name: "password");
    private static readonly NetworkRecord Back = StoreRows.Network(800);
    private static readonly NetworkRecord Ingress =
        StoreRows.Network(801, NetworkRecord.IngressName) with { Id = NetworkRecord.IngressId, IsIngress = true };

    private readonly ControlScene _scene = new();

    [Fact]
    public void A_task_is_there_from_Assigned_on_until_it_is_removed_and_has_ended()
    {
        (NodeId node, TaskRecord task) = Assigned();
        Assert.Equal(task.Id, Of(node).Tasks.Single().TaskId);
        Assert.Equal([AssignmentKey.Of(task.Template), AssignmentKey.Of(task.Id)], Of(node).Items.Select(item => item.Key));
        _scene.Do(t => ServiceCommands.Remove(t, task.ServiceId));
        _scene.Pass();
        Assert.Equal(TaskState.Remove, Of(node).Tasks.Single().DesiredState);
        _scene.Report(task, TaskState.Shutdown);
        Assert.Empty(Of(node).Items);
        Assert.Equal(UInt128.Zero, Of(node).Digest);
    }

    [Fact]
    public void Only_what_differs_from_what_the_agent_holds_is_sent()
    {
        (NodeId node, TaskRecord task) = Assigned();
        AssignmentSet first = Of(node);
        Assert.True(AssignmentDelta.Between(first, first).IsEmpty);
        _scene.Report(task, TaskState.Running);
        Assert.Equal(first.Digest, Of(node).Digest);

        ServiceId more = _scene.AddService("more", 2, s => s with { Container = s.Container with { Env = ["LABEL={{.Service.Labels.used}}"] } });
        _scene.Settle();
        AssignmentSet second = Of(node);
        AssignmentDelta delta = AssignmentDelta.Between(first, second);
        Assert.Equal(_scene.TasksOf(more).Select(t => AssignmentKey.Of(t.Id)).Order(), delta.Put.Select(item => item.Key));
        Assert.Empty(delta.Removed);

        // Any order, repeated, with an unknown and a changed one: the agent's word is not trusted.
        AssignmentKey unknown = AssignmentKey.Of(new TaskId(5_000)), changed = AssignmentKey.Of(task.Id);
        AssignmentDelta resumed = AssignmentDelta.FromInventory(
            [(unknown, 7), (changed, 7), (changed, 7), (AssignmentKey.Of(task.Template), task.Template.Value)], second);
        Assert.Equal(3, resumed.Put.Count);
        Assert.Equal(unknown, Assert.Single(resumed.Removed));
        Assert.Equal(second.Digest, resumed.Digest);
    }

    [Fact]
    public void Only_the_nodes_that_a_change_concerns_are_woken()
    {
        (NodeId node, TaskRecord task) = Assigned();
        _scene.AddNode();
        Assert.Empty(Concerned(t => TaskStatusUpdates.Apply(t, node, [new(task.Id, new TaskStatus { State = TaskState.Running })])));
        Assert.Empty(Concerned(t => Label(t, "unused")));
        Assert.Equal([node], Concerned(t => Label(t, "used")));

        void Label(WorkingTransaction transaction, string name)
        {
            ServiceRecord service = transaction.GetService(task.ServiceId)!;
            Assert.True(ServiceCommands.Update(
                transaction, service.Id, service.Meta.Version, service.Spec with { Labels = Labels.Empty.With(name, "b") }).IsOk);
        }
    }

    [Fact]
    public void Of_a_services_labels_only_those_are_sent_that_a_container_is_made_of()
    {
        NodeId node = _scene.AddNode();
        SecretRecord template = Password with { IsTemplate = true, Content = [.. "a {{.Service.Labels.in-file}}"u8] };
        _scene.Change(t => t.Put(template));
        Labels all = Labels.From(
        [
            new("in-env", "1"), new("in-mount", "2"), new("in-target", "3"), new("in-file", "4"), new("in-host", "5"), new("secret", "6"),
            new("quoted", "7"), new("in-index", "8"),
        ]);
        _scene.AddService("web", 1, s => s with
        {
            Labels = all,
            Container = s.Container with
            {
                Hostname = "h-{{ .Service.Labels.in-host }}",
                Env =
                [
                    "A={{.Service.Name}}{{.Service.Labels.in-env}}", "B=.Service.Labels.quoted", "C={{.Service.Labels.absent}}",
                    "D={{index .Service.Labels \"in-index\"}}",
                ],
                Mounts =
                [
                    new Mount { Type = MountType.Bind, Source = "/srv/{{.Service.Labels.in-mount}}", Target = "/{{.Service.Labels.in-target}}" },
                ],
                Secrets = [new SecretReference(SecretKind.Secret, template.Name, template.Id, "password", 0, 0, 0)],
            },
        });
        _scene.Settle();
        Assert.Equal(all.Without("secret").Without("quoted"), Of(node).Tasks.Single().ServiceLabels);
    }

    [Fact]
    public void A_secret_is_on_a_node_while_a_task_there_needs_it_and_on_no_other()
    {
        _scene.Change(t => t.Put(Password));
        (NodeId node, TaskRecord task) = Assigned(
            c => c with { Secrets = [new SecretReference(SecretKind.Secret, "password", Password.Id, "password", 0, 0, 0)] });
        Assert.Equal([Password.Id.Value], Ids(node, AssignmentKind.Secret));
        Assert.Empty(Of(_scene.AddNode()).Items);
        IReadOnlyCollection<NodeId> concerned = Concerned(
            t => TaskStatusUpdates.Apply(t, node, [new(task.Id, new TaskStatus { State = TaskState.Failed })]));
        Assert.Equal([node], concerned);
        Assert.Empty(Ids(node, AssignmentKind.Secret));
    }

    [Fact]
    public void A_network_is_known_where_a_task_is_on_it_with_all_that_is_found_there()
    {
        (NodeId first, NodeId second, NodeId idle) = (AddNode("192.0.2.1"), AddNode("192.0.2.2"), AddNode("192.0.2.3"));
        _scene.Change(t => t.Put(Back));
        TaskRecord web = PutTask("web", first, Back, isPublished: false), db = PutTask("db", second, Back, isPublished: false);
        foreach (NodeId node in new[] { first, second })
        {
            Assert.Equal([Back.Id.Value], Ids(node, AssignmentKind.Network));
            Assert.Equal([web.ServiceId.Value, db.ServiceId.Value], Ids(node, AssignmentKind.Service));
            Assert.Equal([web.Id.Value, db.Id.Value], Ids(node, AssignmentKind.Endpoint));
        }

        Assert.Empty(Of(idle).Items);
        Assert.Equal([first, second], Concerned(t => Report(t, db, TaskState.Running)));
        TaskEndpoint endpoint = Assert.Single(Of(first).Items.Select(item => item.Content).OfType<TaskEndpoint>(), task => task.Id == db.Id);
        Assert.Equal((true, NetworkAddress.Parse("192.0.2.2")), (endpoint.TakesConnections, endpoint.NodeAddress));
        Assert.Equal([first, second], Concerned(t => Report(t, db, TaskState.Failed)));
        Assert.Equal([web.Id.Value], Ids(first, AssignmentKind.Endpoint));
        Assert.Empty(Ids(second, AssignmentKind.Network));
    }

    [Theory]
    [InlineData("rabbit1", "rabbit1")]
    [InlineData("{{.Service.Name}}-{{.Task.Slot}}.{{.Node.Hostname}}", "es-2.w7")]
    [InlineData("{{.Service.Labels.missing}}", "")]
    [InlineData("{{.Nothing}}", "")]
    public void Other_nodes_are_told_the_host_name_of_a_task(string hostname, string expected)
    {
        NodeId node = PutHost(hostname).NodeId;
        Assert.Equal(expected, EndpointAt(node).Hostname);
    }

    [Fact]
    public void A_host_name_follows_the_values_of_its_placeholders()
    {
        TaskRecord task = PutHost("{{.Node.Hostname}}{{.Service.Labels.zone}}");
        NodeId other = PutTask("web", AddNode("192.0.2.2"), Back, isPublished: false).NodeId;
        ServiceRecord service = _scene.State.GetService(task.ServiceId)!;
        ServiceSpec labelled = service.Spec with { Labels = Labels.Empty.With("zone", "a") };
        Assert.Contains(other, Concerned(t => t.Put(service with { Spec = labelled })));
        NodeRecord node = _scene.State.GetNode(task.NodeId)!;
        Assert.Contains(other, Concerned(t => t.Put(node with { Spec = node.Spec with { Name = "w8" } })));
        Assert.Contains(Of(other).Items, item => item.Content is TaskEndpoint { Hostname: "w8a" });
    }

    [Fact]
    public void Published_ports_are_known_on_every_node()
    {
        (NodeId first, NodeId second) = (AddNode("192.0.2.1"), AddNode("192.0.2.2"));
        Assert.Equal([first, second], Concerned(t => t.Put(Ingress)));
        TaskRecord web = PutTask("web", first, Ingress, isPublished: true);
        Assert.Equal([web.ServiceId.Value], Ids(second, AssignmentKind.Service));
        Assert.Equal([web.Id.Value], Ids(second, AssignmentKind.Endpoint));
        _scene.Change(t => Report(t, web, TaskState.Running));
        Assert.Equal([first, second], Concerned(t => NodeStatusUpdates.MarkDown(t, first, "")));
        Assert.False(EndpointAt(second).TakesConnections);
    }

    [Fact]
    public void Nobody_is_sent_to_an_unhealthy_task_while_it_is_stopped()
    {
        (NodeId first, NodeId second) = (AddNode("192.0.2.1"), AddNode("192.0.2.2"));
        _scene.Change(t => t.Put(Ingress));
        TaskRecord web = PutTask("web", first, Ingress, isPublished: true);
        _scene.Change(t => Report(t, web, TaskState.Running));
        Assert.True(EndpointAt(second).TakesConnections);
        TaskStatus unhealthy = new() { State = TaskState.Running, Message = TaskStatus.Unhealthy };
        Assert.Equal([first, second], Concerned(t => TaskStatusUpdates.Apply(t, first, [new(web.Id, unhealthy)])));
        Assert.False(EndpointAt(second).TakesConnections);
    }

    [Fact]
    public void Who_is_on_a_network_knows_where_all_nodes_are()
    {
        (NodeId first, NodeId second, NodeId idle) = (AddNode("192.0.2.1"), AddNode("192.0.2.2"), AddNode("192.0.2.3"));
        _scene.Change(t => t.Put(Back));
        PutTask("web", first, Back, isPublished: false);
        Assert.Equal(
            ["192.0.2.1", "192.0.2.2", "192.0.2.3"],
            Of(first).Items.Select(item => item.Content).OfType<NodeEndpoint>().Select(node => node.Address.ToString()));
        Assert.Empty(Of(second).Items);
        Assert.Equal([first], Concerned(t => Move(t, idle, "192.0.2.4")));
        Assert.Equal([first, second, idle], Concerned(t => t.Put(Ingress)));
        Assert.Equal([first, second, idle], Concerned(t => Move(t, idle, "192.0.2.5")));
        Assert.Equal([first, second, idle], Concerned(t => t.Put(t.GetNode(idle)! with
        {
            Description = t.GetNode(idle)!.Description with { DataPathAddress = NetworkAddress.Parse("198.51.100.5") },
        })));
        Assert.Equal("198.51.100.5", Of(first).Items.Select(item => item.Content).OfType<NodeEndpoint>().Last().Address.ToString());

        static void Move(WorkingTransaction t, NodeId id, string address) =>
            t.Put(t.GetNode(id)! with { Status = t.GetNode(id)!.Status with { Address = address } });
    }

    private AssignmentSet Of(NodeId node) => ClusterAssignments.Of(_scene.State).Of(node);

    private UInt128[] Ids(NodeId node, AssignmentKind kind) => [.. Of(node).Items.Where(item => item.Key.Kind == kind).Select(item => item.Key.Id)];

    private SortedSet<NodeId> Concerned(Action<WorkingTransaction> body)
    {
        ClusterAssignments before = ClusterAssignments.Of(_scene.State);
        IReadOnlyList<Change> changes = [];
        _scene.Change(t =>
        {
            body(t);
            changes = t.Changes;
        });
        SortedSet<NodeId> concerned = [];
        before.After(_scene.State, changes, concerned);
        return concerned;
    }

    private NodeId AddNode(string address)
    {
        NodeId id = _scene.AddNode();
        _scene.SetNode(id, node => node with { Status = node.Status with { Address = address } });
        return id;
    }

    private (NodeId Node, TaskRecord Task) Assigned(Func<ContainerSpec, ContainerSpec>? change = null)
    {
        NodeId node = _scene.AddNode();
        ServiceId web = _scene.AddService("web", 1, s =>
        {
            ContainerSpec container = s.Container with { Env = ["LABEL={{.Service.Labels.used}}"] };
            return s with { Container = change is null ? container : change(container) };
        });
        _scene.Settle();
        return (node, _scene.TasksOf(web).Single());
    }

    private TaskRecord PutHost(string hostname)
    {
        NodeId node = AddNode("192.0.2.1");
        _scene.SetNode(node, row => row with { Spec = row.Spec with { Name = "w7" } });
        _scene.Change(t => t.Put(Back));
        return PutTask("es", node, Back, isPublished: false, hostname, slot: 2);
    }

    /// <summary>A service with one task on a network, as allocation leaves them.</summary>
    private TaskRecord PutTask(
        string name, NodeId node, NetworkRecord network, bool isPublished, string? hostname = null, int slot = 0)
    {
        ServiceId id =
            _scene.AddService(name, 0, spec => spec with { Container = spec.Container with { Hostname = hostname } });
        TaskRecord task = new()
        {
            Id = new TaskId(_scene.Ids.Next()),
            ServiceId = id,
            Slot = slot,
            Template = _scene.State.GetService(id)!.Template,
            NodeId = node,
            Status = new TaskStatus { State = TaskState.Assigned },
            Addresses = [new AttachedAddress(network.Id, network.Subnet.At(10))],
        };
        _scene.Change(t =>
        {
            ServiceRecord service = t.GetService(id)!;
            ValueList<NetworkAttachment> networks = isPublished ? [] : [new NetworkAttachment(network.Spec.Name, network.Id, [])];
            t.Put(service with
            {
                Spec = service.Spec with { Networks = networks },
                PublishedPorts = isPublished ? [new PortSpec(PortProtocol.Tcp, 80, 8080, PublishMode.Ingress)] : [],
            });
            t.Put(task);
        });
        return _scene.Task(task.Id);
    }

    private TaskEndpoint EndpointAt(NodeId node) => Of(node).Items.Select(item => item.Content).OfType<TaskEndpoint>().Single();

    private static void Report(WorkingTransaction transaction, TaskRecord task, TaskState state) =>
        TaskStatusUpdates.Apply(transaction, task.NodeId, [new(task.Id, new TaskStatus { State = state })]);
}
