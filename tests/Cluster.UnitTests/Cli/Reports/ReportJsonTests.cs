using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using static Cluster.UnitTests.Cli.Reports.JsonOutput;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Reports;

/// <summary><c>--format</c> of logs, explanations and live views.</summary>
public sealed class ReportJsonTests : IAsyncLifetime
{
    private readonly Cluster.Api.V1.Task _running = Records.Task(1, 1, TaskState.Running);
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 1 });
        _daemon.Control.Tasks.Add(_running);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData("service logs web")]
    [InlineData("service logs --raw web")]
    [InlineData("stack logs app")]
    [InlineData("logs web")]
    public async Task Logs_have_an_object_for_each_whole_line_of_both_streams(string line)
    {
        _daemon.Control.Services[0].Spec.Labels["com.docker.stack.namespace"] = "app";
        _daemon.Control.Stacks.Add(new Stack { Id = "00000000000000000000000k1", Name = "app" });
        _daemon.Logs.Batches.Add(
            new LogBatch
            {
                Lines =
                {
                    new LogLine(FakeLogs.Line(_running.Id, "a \"long")) { GoesOn = true, Details = "TOKEN=1" },
                    FakeLogs.Line(_running.Id, "\e[31mred\r\n", LogStream.Stderr),
                    FakeLogs.Line(_running.Id, "\" line"),
                    new LogLine(FakeLogs.Line(_running.Id, "cut off")) { GoesOn = true },
                },
                Warnings = { "node w2 is down" },
            }
        );

        CliResult result = await _daemon.RunAsync([.. line.Split(' '), "--format", "json"]);

        AssertHas(
            $$$"""
            [{"Stream": "stderr", "Message": "\u001b[31mred"},
             {"Time": "2022-09-28T22:13:20.0000000Z", "Service": "web", "Slot": 1, "Task": "{{{_running.Id}}}", "Node": "w1",
              "Stream": "stdout", "Message": "a \"long\" line", "Details": {}},
             {"Message": "cut off"}]
            """,
            new JsonArray(result.Objects())
        );
        Assert.Equal("cluster: node w2 is down\n", result.Error);
    }

    [Fact]
    public async Task Logs_have_details_on_request()
    {
        _daemon.Logs.Batches.Add(
            new LogBatch { Lines = { new LogLine(FakeLogs.Line(_running.Id, "x")) { Details = "a=1%2C2,b=" } } }
        );

        AssertHas("""{"Details": {"a": "1,2", "b": ""}}""", await _daemon.JsonAsync("service logs --details web"));
    }

    [Fact]
    public async Task A_standalone_container_has_logs_and_ports()
    {
        await _daemon.OkAsync(
            "run",
            "--name",
            "once",
            "--entrypoint",
            "print hello",
            "-d",
            "-p",
            "127.0.0.1:8080:80",
            "lab/web:1"
        );

        AssertHas(
            """{"TargetPort": 80, "Protocol": "tcp", "Address": "127.0.0.1", "PublishedPort": 8080}""",
            await _daemon.JsonAsync("port once")
        );
        AssertHas(
            """{"Container": "once", "Service": "", "Slot": null, "Message": "hello"}""",
            await _daemon.JsonAsync("logs once")
        );
    }

    [Fact]
    public async Task An_explanation_has_the_troubled_tasks_the_nodes_and_the_data()
    {
        _daemon.Control.Tasks.Add(Records.Task(2, 2, TaskState.Pending, error: "no suitable node"));
        PlacementObstacle obstacle = new() { Filter = "memory", Remedy = "reserve less" };
        _daemon.Control.Fits.AddRange([
            new NodeFit { Name = "m1", Active = 1 },
            new NodeFit { Name = "w1", Obstacles = { obstacle } },
        ]);
        _daemon.Control.Claims.Add(Records.Claim("web", "data"));

        CliResult result = await _daemon.RunAsync("explain", "web", "--format", "json");

        AssertHas(
            """
            {"Stack": null, "Services": [{"Name": "web", "TasksWanted": 2, "TasksRunning": 1,
                "Tasks": [{"Name": "web.2", "State": "pending", "Reason": "no suitable node", "ExitCode": null}],
                "Nodes": [{"Name": "m1", "Tasks": 1, "Fits": true},
                    {"Name": "w1", "Fits": false, "Obstacles": [{"Missing": "memory", "Remedy": "reserve less"}]}],
                "Data": [{"Slot": 1, "Volume": "data", "Node": "w1"}]}]}
            """,
            Assert.Single(result.Objects())
        );
        Assert.Empty(result.Error);
    }

    [Fact]
    public async Task An_explanation_of_a_stack_has_its_release_and_its_services()
    {
        _daemon.Control.Services[0].Spec.Labels["com.docker.stack.namespace"] = "app";
        _daemon.Control.Services[0].Spec.Ports[0].Mode = PublishMode.Ingress;
        _daemon.Control.Nodes[0].Description.TcpPorts.Add(8080);
        _daemon.Control.Stacks.Add(
            new Stack
            {
                Id = "00000000000000000000000k1",
                Name = "app",
                Revision = new() { Number = 2 },
                Release = new() { State = ReleaseState.Failed, Reason = "paused" },
            }
        );

        AssertHas(
            """
            {"Stack": {"Name": "app", "Revision": 2, "Outcome": "failed", "Reason": "paused"},
             "Services": [{"Name": "web", "Findings": [{"Topic": "ports"}], "Nodes": null}]}
            """,
            await _daemon.JsonAsync("explain app")
        );
    }

    [Fact]
    public async Task Usage_is_in_numbers_and_null_where_it_is_unknown()
    {
        _daemon.Control.Nodes.Add(Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true));
        _daemon.Managers.Described.Members[0].MatchIndex = 98;
        _daemon.Usage.Nodes.Add(
            new NodeUsage
            {
                NodeId = Records.M1,
                Machine = new MachineUsage { MemoryBytes = 1_500_000_000 },
                Tasks =
                {
                    new TaskUsage { TaskId = _running.Id, MemoryBytes = 32_000_001 },
                },
            }
        );

        AssertHas(
            """
            {"Managers": [{"Name": "m1", "Status": "Leader", "Lag": 2}],
             "Nodes": [{"Name": "m1", "CPUs": 0.5, "MemoryBytes": 1500000000, "Tasks": 1}, {"Name": "w1", "CPUs": null, "Tasks": null}],
             "Services": [{"Name": "web", "TasksWanted": 2, "TasksRunning": 1, "CPUs": 0.5, "MemoryBytes": 32000001}],
             "Containers": []}
            """,
            await _daemon.JsonAsync("top --no-stream")
        );
        AssertHas(
            """{"Time": "2026-03-01T12:01:00.0000000Z", "CPUs": 0.25, "SentBytesPerSecond": 1500, "RequestsPerSecond": 12.5}""",
            await _daemon.JsonAsync("top --since 10m")
        );
    }

    [Theory]
    [InlineData("task top web.1")]
    [InlineData("container top web.1")]
    [InlineData("top web.1")]
    public async Task Processes_have_numbers_and_whole_commands(string line)
    {
        _daemon.Exec.Output =
            "UID  PID PPID C STIME     TIME CMD\n101 4711   47 3 12:00 1.00:01:05 nginx: worker  process\n";

        AssertHas(
            """{"UID": 101, "PID": 4711, "PPID": 47, "CPUPercent": 3, "CPUSeconds": 86465, "Command": "nginx: worker  process"}""",
            await _daemon.JsonAsync(line)
        );
    }

    [Fact]
    public async Task A_network_check_tells_repairs_from_obstacles()
    {
        _daemon.Node.NetworkDifferences.AddRange(["was missing: a table", "in the way: chain FORWARD"]);

        AssertHas(
            """{"Repaired": ["was missing: a table"], "Obstacles": [{"Description": "chain FORWARD", "BlocksTraffic": true}]}""",
            await _daemon.JsonAsync("network verify", exitCode: 1)
        );
    }

    [Theory]
    [InlineData(
        "node join-token worker",
        """{"Role": "worker", "Token": "WORKER-TOKEN", "Address": "192.0.2.1:2377"}"""
    )]
    [InlineData("node unlock-key --rotate", """{"UnlockKey": "SWMKEY-1-KEY2"}""")]
    public async Task A_key_comes_without_advice(string line, string expected) =>
        AssertHas(expected, await _daemon.JsonAsync(line));

    [Theory]
    [InlineData(
        "node reboot --dry-run",
        """{"DryRun": true, "Nodes": [], "Error": "name the nodes to reboot, or give --all, but not both"}"""
    )]
    [InlineData(
        "upgrade --timeout 0",
        """{"DryRun": false, "Nodes": [], "Backup": "", "Error": "--timeout must be greater than zero"}"""
    )]
    [InlineData("firewall allow --dry-run --manager-port 0", """{"DryRun": true, "Firewalls": []}""")]
    public async Task A_command_that_cannot_plan_still_prints_its_result(string line, string expected) =>
        AssertHas(expected, await _daemon.JsonAsync(line, exitCode: 1));
}
