using System.Text.Json.Nodes;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Agent.Tasks;
using Cluster.Model;
using Cluster.Model.Addresses;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Time;
using Cluster.UnitTests.Agent.Standalone;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.DockerApi;

/// <summary>The tasks of a worker as containers. The test plays the agent, which reports their states.</summary>
public sealed class TaskContainerTests : IAsyncLifetime
{
    private const string Id = "0bcdef00000000000000000a1", Name = "web.1." + Id;

    private static readonly NetworkId Back = NetworkId.Parse(Records.NetworkId);

    internal static readonly TaskAssignment Web = new()
    {
        TaskId = TaskId.Parse(Id),
        ServiceId = new ServiceId(7),
        ServiceName = "web",
        Slot = 1,
        Addresses = [new AttachedAddress(Back, NetworkAddress.Parse("10.0.1.5"))],
        Template = new TaskTemplate
        {
            Id = default,
            Networks = [new NetworkAttachment("back", Back, [])],
            Container = new ContainerSpec
            {
                Image = "lab/web:1",
                Command = ["print", "hello"],
                Env = ["SLOT={{.Task.Slot}}"],
                Mounts = [new Mount { Type = MountType.Volume, Source = "data", Target = "/data" }],
            },
        },
    };

    private DockerSocket _docker = null!;

    private LocalMachine Machine => _docker.Daemon.Local;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        _docker.Daemon.Node.Role = Cluster.Api.V1.NodeRole.Worker;
        AgentCoreOptions node = new() { NodeId = new NodeId(3) };
        Machine.Containers.Tasks.Begin(node, []);
        ContainerPlan plan = TaskPlanner.Plan(node, Web).Value.In(new NetworkSandbox(NetworkMode.None, null, [], []));
        await Machine.Runtime.PrepareAsync(plan, CancellationToken.None);
        int pid = await Machine.Runtime.StartAsync(Web.TaskId, CancellationToken.None);
        Report(new TaskStatus { State = TaskState.Running, Pid = pid });
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Theory]
    [InlineData(Name)]
    [InlineData("web.1")]
    [InlineData(Id)]
    [InlineData("0bcdef")]
    public async Task Finds_a_task_by_the_name_in_the_list_and_by_its_id(string name)
    {
        JsonNode row =
            Assert.Single((await _docker.GetAsync("""/containers/json?filters={"is-task":["1"]}""")).AsArray())!;
        Assert.Equal(
            ("/" + Name, "web"), ((string?)row["Names"]![0], (string?)row["Labels"]!["com.docker.swarm.service.name"]));

        JsonNode shown = await _docker.GetAsync($"/containers/{name}/json");
        Assert.Equal(("running", "SLOT=1"), ((string?)shown["State"]!["Status"], (string?)shown["Config"]!["Env"]![0]));
        Assert.Equal("/v/data", (string?)shown["Mounts"]![0]!["Source"]);
        Assert.Equal("10.0.1.5", (string?)shown["NetworkSettings"]!["Networks"]!["back"]!["IPAddress"]);
        using HttpResponseMessage log = await _docker.SendAsync(HttpMethod.Get, $"/containers/{name}/logs?stdout=1");
        Assert.EndsWith("hello\n", await log.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_short_word_is_not_taken_for_the_start_of_an_id() =>
        Assert.Equal(404, (await _docker.RefusedAsync(HttpMethod.Delete, "/containers/0b?force=1")).Status);

    [Fact]
    public async Task Removing_by_force_kills_the_task_and_sends_its_events()
    {
        Assert.Equal(409, (await _docker.RefusedAsync(HttpMethod.Delete, $"/containers/{Name}")).Status);

        Task<HttpResponseMessage> removing = _docker.SendAsync(HttpMethod.Delete, $"/containers/{Name}?force=1");
        ContainerExit exit = await Machine.Runtime.WaitAsync(Web.TaskId, CancellationToken.None);
        Report(new TaskStatus { State = TaskState.Failed, ExitCode = exit.ExitCode });
        using HttpResponseMessage removed = await removing;

        Assert.Equal(204, (int)removed.StatusCode);
        Assert.Empty((await _docker.GetAsync("/containers/json?all=1")).AsArray());
        using HttpResponseMessage events =
            await _docker.SendAsync(HttpMethod.Get, $"/events?since=1&until={DateTime.UtcNow:O}");
        Assert.Equal(
            ["create", "start", "die", "destroy"],
            (await events.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(static line => (string?)JsonNode.Parse(line)!["Action"]));
    }

    [Theory]
    [InlineData("start")]
    [InlineData("restart")]
    [InlineData("pause")]
    [InlineData("rename?name=other")]
    [InlineData("update")]
    [InlineData("attach")]
    public async Task Sends_other_changes_to_the_service(string verb)
    {
        (int status, string message) = await _docker.RefusedAsync(HttpMethod.Post, $"/containers/{Name}/{verb}");
        Assert.Equal(409, status);
        Assert.Contains("update the service", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_manager_shows_a_task_of_another_node_and_says_how_to_end_it()
    {
        _docker.Daemon.Node.Role = Cluster.Api.V1.NodeRole.Manager;
        Cluster.Api.V1.Task task = Records.Task(1, 2, Cluster.Api.V1.TaskState.Running);
        task.NodeId = new NodeId(99).ToString();
        _docker.Daemon.Control.Services.Add(Records.Web());
        _docker.Daemon.Control.Counts.Add(new Cluster.Api.V1.ServiceCounts());
        _docker.Daemon.Control.Tasks.Add(task);

        JsonNode shown = await _docker.GetAsync($"/containers/web.2.{task.Id}/json");
        Assert.Equal("web", (string?)shown["Config"]!["Labels"]!["com.docker.swarm.service.name"]);
        (int status, string message) = await _docker.RefusedAsync(HttpMethod.Post, $"/containers/{task.Id}/stop");
        Assert.Equal((409, true), (status, message.Contains("'cluster task kill'", StringComparison.Ordinal)));
    }

    private void Report(TaskStatus status) =>
        Machine.Containers.Tasks.Follow([(Web, status with { Since = ClusterTime.FromUtc(DateTimeOffset.UtcNow) })]);
}
