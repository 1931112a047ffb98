using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Client.Services;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class GlobalServiceCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.AddRange([Records.Node(Records.W1, "w1"), Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true)]);
        _daemon.Control.Services.Add(Global());
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Is_created_with_its_mode_and_has_no_number_of_tasks()
    {
        await _daemon.OkAsync("service", "create", "-d", "--name", "agent", "--mode", "global", "lab/web:1");
        Assert.Equal(ServiceMode.Global, Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec.Mode);
        Assert.Equal(
            "cluster: service web is global: it has one task on each node and cannot be scaled\n",
            await _daemon.FailAsync("service", "scale", "web=3"));
        Assert.Contains("one task on each node", await _daemon.FailAsync("service", "update", "--replicas", "3", "web"), StringComparison.Ordinal);
        Assert.Equal("map[]\n", await _daemon.OkAsync("service", "inspect", "web", "--format", "{{.Spec.Mode.Global}}"));
    }

    [Fact]
    public async Task Lists_tasks_by_their_nodes_also_where_they_find_no_room()
    {
        _daemon.Control.Tasks.AddRange([OnNode(1, Records.W1, TaskState.Running), OnNode(2, Records.M1, TaskState.Pending)]);
        _daemon.Control.Tasks[1].NodeId = "";
        Assert.Equal(
            $"web.{Records.W1} w1 Running\nweb.{Records.M1} m1 Running\n",
            await _daemon.OkAsync("service", "ps", "web", "--format", "{{.Name}} {{.Node}} {{.DesiredState}}"));
    }

    [Fact]
    public void Is_waited_for_on_the_nodes_that_can_take_it()
    {
        var node = Records.Node(Records.W1, "w1").ToModel();
        var paused = Records.Node(Records.M1, "m1").ToModel();
        paused = paused with { Spec = paused.Spec with { Availability = Cluster.Model.States.NodeAvailability.Pause } };
        ServiceProgress progress = new(Global().ToModel(), [], [node, paused]);
        Assert.Equal((1, false), (progress.Rollout.Wanted, progress.IsConverged()));
        progress.Apply(new() { Task = OnNode(1, Records.W1, TaskState.Running) });
        Assert.True(progress.IsConverged());
        progress.Apply(new() { Node = (paused with { Spec = node.Spec }).ToProto() });
        Assert.Equal((2, false), (progress.Rollout.Wanted, progress.IsConverged()));
        var otherPlatform = paused with { Spec = node.Spec, Description = paused.Description with { Architecture = "arm64" } };
        progress.Apply(new() { Node = otherPlatform.ToProto() });
        Assert.Equal((1, true), (progress.Rollout.Wanted, progress.IsConverged()));
    }

    [Fact]
    public async Task Warns_of_the_nodes_that_cannot_start_its_task_even_when_quiet()
    {
        _daemon.Control.Nodes[0].Description.TaskObstacle = "the disk is full";
        _daemon.Control.OnService = _ => _daemon.Control.Tasks.Add(OnNode(1, Records.M1, TaskState.Running));
        _daemon.Control.Services.Clear();
        CliResult result = await _daemon.RunAsync("service", "create", "--quiet", "--name", "web", "--mode", "global", "lab/web:1");
        Assert.Equal(0, result.ExitCode);
        Assert.EndsWith(
            "warning: service web was not deployed to every node:\n"
                + "  w1 cannot start tasks: the disk is full. 'cluster doctor w1' shows the fix.\n",
            result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fails_if_none_of_its_nodes_can_run_it()
    {
        _daemon.Control.Nodes[0].Description.TaskObstacle = "the disk is full";
        _daemon.Control.Nodes[1].Status.State = NodeState.Down;
        _daemon.Control.Services.Clear();
        CliResult result = await _daemon.RunAsync("service", "create", "--quiet", "--name", "web", "--mode", "global", "lab/web:1");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("service web: all its nodes are down or cannot start tasks", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Leaves_out_only_an_eligible_node_without_the_current_task()
    {
        var node = Records.Node(Records.W1, "w1").ToModel();
        node = node with { Description = node.Description with { TaskObstacle = "the disk is full" } };
        var current = OnNode(1, Records.W1, TaskState.Running).ToModel();
        var outdated = current with { Template = new Cluster.Model.Ids.TemplateId(9) };
        var otherPlatform = node with { Description = node.Description with { Architecture = "arm64" } };
        Assert.Equal([node], new ServiceProgress(Global().ToModel(), [outdated], [node]).Rollout.LeftOut);
        Assert.Empty(new ServiceProgress(Global().ToModel(), [current], [node]).Rollout.LeftOut);
        Assert.Empty(new ServiceProgress(Global().ToModel(), [], [otherPlatform]).Rollout.LeftOut);
        Assert.Empty(new ServiceProgress(Records.Web(1).ToModel(), [], [node]).Rollout.LeftOut);
    }

    private static Service Global()
    {
        Service service = Records.Web(1);
        service.Spec.Mode = ServiceMode.Global;
        service.Spec.Placement = new Placement { Platforms = { new ImagePlatform { Os = "linux", Architecture = "amd64" } } };
        return service;
    }

    private static Cluster.Api.V1.Task OnNode(int number, string node, TaskState state)
    {
        Cluster.Api.V1.Task task = Records.Task(number, number, state);
        (task.SlotNodeId, task.NodeId) = (node, node);
        return task;
    }
}
