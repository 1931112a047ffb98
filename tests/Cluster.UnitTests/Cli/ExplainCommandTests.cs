using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class ExplainCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.AddRange(
            [Records.Task(1, 1, TaskState.Running), Records.Task(2, 2, TaskState.Pending, error: "no suitable node (no disk on 1 node)")]);
        _daemon.Control.Fits.Add(new NodeFit { Name = "m1", Active = 1 });
        _daemon.Control.Fits.Add(new NodeFit
        {
            Name = "w1",
            Obstacles =
                { new PlacementObstacle { Filter = "constraint node.labels.disk==ssd", Detail = "it has no such label", Remedy = "label it" } },
        });
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Says_what_does_not_run_and_what_would_help()
    {
        string text = await _daemon.OkAsync("explain", "--nodes", "web");
        string[] lines = text.Split('\n');
        Assert.Equal("service web: 1 of 2 tasks running", lines[0]);
        Assert.Contains("web.2: pending", lines[1], StringComparison.Ordinal);
        Assert.EndsWith("no suitable node (no disk on 1 node)", lines[1], StringComparison.Ordinal);
        Assert.Equal("1 of 2 nodes can run one more task: m1", lines[2]);
        Assert.Matches("^constraint node.labels.disk==ssd +1 +w1: it has no such label +label it$", lines[4]);
        Assert.Matches("^m1 +1 +fits$", lines[6]);
        Assert.Matches("^w1 +0 +constraint node.labels.disk==ssd: it has no such label$", lines[7]);
    }

    [Fact]
    public async Task Counts_a_task_and_its_successor_once()
    {
        _daemon.Control.Tasks.Add(Records.Task(3, 1, TaskState.Starting));
        Assert.StartsWith("service web: 1 of 2 tasks running\n", await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Names_the_nodes_where_another_program_answers_on_a_published_port()
    {
        _daemon.Control.Nodes.AddRange([Records.Node(Records.W1, "w1"), Records.Node(Records.M1, "m1", NodeRole.Manager)]);
        PortSpec port = _daemon.Control.Services[0].Spec.Ports[0];
        Assert.DoesNotContain("answers", await ExplainAsync(), StringComparison.Ordinal);
        foreach (Cluster.Api.V1.Node node in _daemon.Control.Nodes) node.Description.TcpPorts.Add(8080);
        Assert.DoesNotContain("answers", await ExplainAsync(), StringComparison.Ordinal); // the scheduler minds ports of single nodes
        port.Mode = PublishMode.Ingress;
        const string Advice = "is served by another program: stop that program, or publish another port\n";
        Assert.Contains($"\n  port 8080 on m1, w1 {Advice}", await ExplainAsync(), StringComparison.Ordinal);
        _daemon.Control.Nodes.Single(node => node.Id == Records.W1).Status.State = NodeState.Down;
        Assert.Contains($"\n  port 8080 on m1 {Advice}", await ExplainAsync(), StringComparison.Ordinal);
        _daemon.Control.Nodes.Single(node => node.Id == Records.M1).Manager.Address = "192.0.2.1:8080";
        Assert.Contains("\n  port 8080 on m1 is served by clusterd itself: publish another port\n", await ExplainAsync(), StringComparison.Ordinal);

        Task<string> ExplainAsync() => _daemon.OkAsync("explain", "web");
    }

    [Fact]
    public async Task Says_where_the_data_of_a_service_is()
    {
        VolumeClaim moved = Records.Claim("web", "log");
        moved.FormerNode = "m1";
        _daemon.Control.Claims.AddRange([Records.Claim("web", "data"), moved, Records.Claim("db", "other")]);
        Assert.EndsWith(
            "\ndata of web.1 in volume data: on w1; web.1 runs where its data is\n"
                + "data of web.1 in volume log: on w1; web.1 runs where its data is; m1 had it before\n",
            await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    /// <summary>Else it would seem that a task could leave its data.</summary>
    [Fact]
    public async Task Says_that_other_nodes_are_for_more_replicas_where_a_service_has_data()
    {
        _daemon.Control.Tasks.RemoveAt(1);
        Assert.Contains("1 of 2 nodes can run one more task: m1\n", await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
        _daemon.Control.Claims.Add(Records.Claim("web", "data"));
        Assert.Contains(
            "web.1 runs where its data is\nif you scale up, 1 of 2 nodes can run it: m1\n",
            await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(UpdateState.Paused, 0, "'cluster service rollback app_web' rolls it back", "'cluster service update app_web' resumes it")]
    [InlineData(
        UpdateState.Paused, 5, "'cluster service rollback app_web' rolls it back", "'cluster stack rollback app' rolls back the whole deployment",
        "'cluster service update app_web' resumes it")]
    [InlineData(UpdateState.RollbackPaused, 0, "'cluster service update app_web' resumes it")]
    public async Task Says_what_helps_a_paused_update(UpdateState state, int deployedAt, params string[] commands)
    {
        Service web = _daemon.Control.Services[0];
        (web.Spec.Name, web.Spec.Labels["com.docker.stack.namespace"]) = ("app_web", "app");
        web.Revision = new RevisionStamp { Number = 2, AtTicks = 5 };
        web.Update = new UpdateStatus { State = state, Message = "paused: it broke" };
        _daemon.Control.Stacks.Add(
            new Stack { Id = "00000000000000000000000k1", Name = "app", Revision = new RevisionStamp { Number = 2, AtTicks = deployedAt } });
        string[] lines = (await _daemon.OkAsync("explain", "app_web")).Split('\n');
        Assert.Equal(["  its update has paused: it broke", .. commands.Select(static command => "    " + command)], lines[1..(commands.Length + 2)]);
    }

    /// <summary>A node that could take no more tasks has nothing to do with a program that fails.</summary>
    [Theory]
    [InlineData("task: non-zero exit (3)", 3, "failed 4 times in 2 minutes, exit code 3, next attempt in", "cluster service logs web")]
    [InlineData("task: non-zero exit (139)", 139, "exit code 139 (signal 11), next attempt", "cluster service logs web")]
    [InlineData(
        "task: non-zero exit (137): out of memory, the kernel killed it at its memory limit", 137,
        "exit code 137: out of memory, the kernel killed it at its memory limit, next", "cluster service update --limit-memory SIZE web")]
    [InlineData("unhealthy: connection refused", 137, "unhealthy: connection refused, next", "cluster service logs web")]
    [InlineData(
        "No such image: lab/web:9 (docker.io: no DNS response)", null, "could not start 4 times in 2 minutes, No such image: lab/web:9 (docker.io:",
        "cluster image load")]
    public async Task Says_why_a_task_fails_and_not_what_is_wrong_with_nodes(string error, int? exitCode, string expected, string command)
    {
        Cluster.Api.V1.Task ended = Records.Task(3, 1, exitCode is null ? TaskState.Rejected : TaskState.Failed, TaskState.Shutdown, error);
        if (exitCode is { } code) ended.Status.ExitCode = code;
        Cluster.Api.V1.Task next = Records.Task(4, 1, TaskState.Ready, TaskState.Ready);
        (next.EndedBefore, next.FirstEndedAtTicks) = (4, Records.Ago(TimeSpan.FromMinutes(2.5)));
        next.StartAfterTicks = Records.Ago(TimeSpan.FromMinutes(-9));
        _daemon.Control.Tasks.Clear();
        _daemon.Control.Tasks.AddRange([ended, next]);
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(ended.Id, "its last words\n") } });
        string text = await _daemon.OkAsync("explain", "web");
        Assert.StartsWith("service web: 0 of 2 tasks running\n  web.1: ", text, StringComparison.Ordinal);
        Assert.Contains(expected, text, StringComparison.Ordinal);
        Assert.Contains(command, text, StringComparison.Ordinal);
        Assert.Equal(exitCode is not null, text.Contains("\n      its last words\n", StringComparison.Ordinal));
        Assert.DoesNotContain("one more task", text, StringComparison.Ordinal);
        Assert.Contains("one more task", await _daemon.OkAsync("explain", "--nodes", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_what_a_health_check_says_while_a_task_starts()
    {
        Cluster.Api.V1.Task starting = Records.Task(3, 1, TaskState.Starting, error: "connection refused");
        starting.Status.Message = "health: starting";
        _daemon.Control.Tasks.Clear();
        _daemon.Control.Tasks.Add(starting);
        Assert.Equal(
            "service web: 0 of 2 tasks running\n  web.1: started 5 minutes ago, not healthy yet: connection refused\n"
                + "    'cluster task exec web.1 COMMAND' runs a command in its container\n",
            await _daemon.OkAsync("explain", "web"));
    }

    [Fact]
    public async Task Names_the_port_on_which_a_program_does_not_listen()
    {
        Cluster.Api.V1.Task starting = Records.Task(3, 1, TaskState.Starting);
        starting.Status.Message = Cluster.Model.Objects.TaskStatus.Opening;
        _daemon.Control.Tasks.Clear();
        _daemon.Control.Tasks.Add(starting);
        PortSpec port = new() { PublishedPort = 8095, TargetPort = 3000 };
        _daemon.Control.Services[0].Spec.Ports.Clear();
        _daemon.Control.Services[0].Spec.Ports.Add(port);
        Assert.Contains("its program must listen on port 3000; ", await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    /// <summary>Managers before feature level 2 say nothing of the tasks that went before.</summary>
    [Fact]
    public async Task Counts_the_failures_that_are_listed_where_managers_do_not()
    {
        Cluster.Api.V1.Task next = Records.Task(5, 1, TaskState.Ready, TaskState.Ready);
        next.StartAfterTicks = Records.Ago(TimeSpan.FromMinutes(-9));
        _daemon.Control.Tasks.Clear();
        foreach (int number in new[] { 3, 4 })
            _daemon.Control.Tasks.Add(Records.Task(number, 1, TaskState.Failed, TaskState.Shutdown, "lost"));
        _daemon.Control.Tasks.Add(next);
        Assert.Contains("web.1: failed at least 2 times in 5 minutes, lost, next", await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explains_the_service_of_a_task() =>
        Assert.StartsWith(
            "service web: 1 of 2 tasks running\n", await _daemon.OkAsync("explain", _daemon.Control.Tasks[1].Id), StringComparison.Ordinal);

    [Fact]
    public async Task Advises_a_label_for_the_node_with_the_data()
    {
        _daemon.Control.Fits[0].Obstacles.AddRange(
        [
            new PlacementObstacle { Filter = "constraint node.labels.disk==ssd", Remedy = "nothing" },
            new PlacementObstacle { Filter = "data of volume data" },
        ]);
        Assert.Matches("ssd +2 +w1: it has no such label +label it\n", await _daemon.OkAsync("explain", "web"));
    }

    [Fact]
    public async Task Says_when_and_why_an_update_was_rolled_back()
    {
        _daemon.Control.Services[0].Update = new UpdateStatus
        {
            State = UpdateState.RollbackCompleted, Message = "rolled back: it broke",
            StartedAtTicks = Records.Ago(TimeSpan.FromMinutes(5)),
        };
        Assert.Contains(
            "\n  its last update was rolled back 5 minutes ago: it broke\n",
            await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(TaskState.Failed, true)]
    [InlineData(TaskState.Shutdown, false)]
    public async Task Shows_the_last_lines_of_the_task_that_made_an_update_roll_back(TaskState state, bool isShown)
    {
        _daemon.Control.Services[0].Update = new UpdateStatus { State = UpdateState.RollbackCompleted, Message = "rolled back: it broke" };
        Cluster.Api.V1.Task older = Records.Task(3, 1, TaskState.Failed, TaskState.Shutdown), tried = Records.Task(4, 1, state, TaskState.Shutdown);
        (older.TemplateId, tried.TemplateId) = ("00000000000000000000000t8", "00000000000000000000000t9");
        _daemon.Control.Tasks.Clear();
        _daemon.Control.Tasks.AddRange([older, tried, Records.Task(5, 1, TaskState.Running)]);
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(tried.Id, "its last words\n") } });
        string text = await _daemon.OkAsync("explain", "web");
        Assert.Equal(isShown, text.Contains("it broke\n  last log lines of web.1:\n      its last words\n", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Gives_no_advice_when_a_task_has_started_at_last()
    {
        Cluster.Api.V1.Task next = Records.Task(4, 1, TaskState.Running);
        next.StartAfterTicks = Records.Ago(TimeSpan.FromMinutes(6));
        _daemon.Control.Tasks.Clear();
        _daemon.Control.Tasks.AddRange([Records.Task(3, 1, TaskState.Rejected, TaskState.Shutdown, "No such image: a"), next]);
        Assert.EndsWith(
            "  web.1: has been running for 5 minutes; before that it could not start: No such image: a\n",
            await _daemon.OkAsync("explain", "web"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("logs", "shop")]
    [InlineData("service", "logs", "shop")]
    public async Task Names_the_services_of_a_stack(params string[] command)
    {
        _daemon.Control.Services[0].Spec.Labels["com.docker.stack.namespace"] = "shop";
        _daemon.Control.Counts.Add(new ServiceCounts());
        _daemon.Control.Stacks.Add(new Stack { Id = "00000000000000000000000k1", Name = "shop" });
        Assert.Equal("cluster: shop is a stack: name one of its services: web\n", await _daemon.FailAsync(command));
    }

    [Theory]
    [InlineData("explain", "db")]
    [InlineData("logs", "db")]
    [InlineData("service", "logs", "db")]
    public async Task Names_a_service_by_its_name_in_the_file(params string[] command)
    {
        ServiceSpec spec = _daemon.Control.Services[0].Spec;
        (spec.Name, spec.Labels["com.docker.stack.namespace"]) = ("shop_db", "shop");
        _daemon.Control.Counts.Add(new ServiceCounts());
        Assert.Equal("cluster: no such service: db; services of a stack begin with its name: shop_db\n", await _daemon.FailAsync(command));
    }

    [Fact]
    public async Task Names_only_the_first_problems_below_a_list()
    {
        _daemon.Control.Tasks.Clear();
        _daemon.Control.Tasks.AddRange(Enumerable.Range(1, 13).Select(slot => Records.Task(slot, slot, TaskState.Pending, error: $"reason {slot}")));
        string error = (await _daemon.RunAsync("service", "ps", "web")).Error;
        Assert.Contains("reason 10", error, StringComparison.Ordinal);
        Assert.DoesNotContain("reason 11", error, StringComparison.Ordinal);
        Assert.EndsWith("and 3 more: 'cluster explain SERVICE' shows those of one service\n", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("web=healthy", null, "note: web sets no health check")]
    [InlineData("web=healthy", "NONE", "note: the health check of web is turned off")]
    [InlineData("web=healthy", "CMD", "")]
    [InlineData("web=started", null, "")]
    public async Task Notes_a_dependency_on_health_that_nothing_checks(string dependency, string? test, string note)
    {
        if (test is not null) _daemon.Control.Services[0].Spec.Container.HealthCheck = new HealthCheck { Test = { test } };
        CliResult result = await _daemon.RunAsync(
            "service", "create", "-d", "--no-resolve-image", "--name", "api", "--depends-on", dependency, "lab/web:1");
        Assert.Equal((0, note.Length > 0), (result.ExitCode, result.Error.Length > 0));
        Assert.StartsWith(note, result.Error, StringComparison.Ordinal);
    }
}
