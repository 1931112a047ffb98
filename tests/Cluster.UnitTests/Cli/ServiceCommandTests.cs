using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class ServiceCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.AddRange([Records.Node(Records.W1, "w1"), Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true)]);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData("''", "--args", "sleep 2", "sleep 2", "")]
    [InlineData("''", "--entrypoint", "nice", "nice", "sleep 1")]
    [InlineData("''", "--replicas", "2", "sleep 1", "")]
    [InlineData("nice", "--entrypoint", "''", "sleep 1", "")]
    [InlineData("nice", "--args", "sleep 2", "nice", "sleep 2")]
    public async Task Changes_the_entrypoint_and_the_arguments_apart(string entrypoint, string flag, string value, string command, string args)
    {
        await _daemon.RunAsync("service", "create", "-d", "--name", "web", "--entrypoint", entrypoint, "lab/web:1", "sleep", "1");
        CliResult updated = await _daemon.RunAsync("service", "update", "-d", flag, value, "web");
        Assert.Equal((0, ""), (updated.ExitCode, updated.Error));
        ContainerSpec container = _daemon.Control.Services[0].Spec.Container;
        Assert.Equal((command, args), (string.Join(' ', container.Command), string.Join(' ', container.Args)));
    }

    [Fact]
    public async Task A_flag_that_ends_with_an_equals_sign_is_empty_except_in_the_command()
    {
        string[] flags = ["--user=", "-w=", "--name", "web", "--env=A=", "--hostname=", "--init=false"];
        Assert.Equal(0, (await _daemon.RunAsync(["service", "create", "-d", .. flags, "lab/web:1", "run", "--user=", "--init=1"])).ExitCode);
        ContainerSpec created = _daemon.Control.Services[0].Spec.Container;
        Assert.Equal(("lab/web:1", "", "", ""), (created.Image.Split('@')[0], created.User, created.WorkingDirectory, created.Hostname));
        Assert.Equal(["A="], created.Env);
        Assert.Equal(["run", "--user=", "--init=1"], created.Args);

        Assert.Equal(0, (await _daemon.RunAsync("service", "update", "-d", "--args=", "--read-only", "web")).ExitCode);
        ContainerSpec updated = _daemon.Control.Services[0].Spec.Container;
        Assert.Equal((0, true), (updated.Args.Count, updated.ReadOnlyRoot));
    }

    [Theory]
    [InlineData("--read-only", "")]
    [InlineData("--read-only", "no")]
    [InlineData("-t", "0")]
    public async Task A_switch_takes_only_true_or_false(string flag, string value)
    {
        CliResult result = await _daemon.RunAsync("service", "create", "-d", $"{flag}={value}", "lab/web:1");
        Assert.Equal((1, $"cluster: {flag} '{value}' is not allowed: write true or false, or only {flag}\n"), (result.ExitCode, result.Error));
        Assert.Empty(_daemon.Control.Services);
    }

    [Fact]
    public async Task Says_that_the_first_arguments_follow_an_entrypoint()
    {
        await _daemon.RunAsync("service", "create", "-d", "--name", "web", "--entrypoint", "sleep 1", "lab/web:1");
        CliResult updated = await _daemon.RunAsync("service", "update", "-d", "--args", "sleep 2", "web");
        Assert.Equal("note: --args adds to the service's entrypoint, 'sleep 1'; --entrypoint replaces that\n", updated.Error);
    }

    [Fact]
    public async Task Says_that_an_empty_entrypoint_leaves_that_of_the_image()
    {
        const string Note = "note: with --entrypoint '', the image's entrypoint runs";
        CliResult created = await _daemon.RunAsync("service", "create", "-d", "--name", "web", "--entrypoint", "", "lab/web:1", "sleep", "1");
        CliResult updated = await _daemon.RunAsync("service", "update", "-d", "--entrypoint", "", "--args", "sleep 2", "web");
        Assert.All([created, updated], static result => Assert.StartsWith(Note, result.Error, StringComparison.Ordinal));
        Assert.Empty(_daemon.Control.Services[0].Spec.Container.Command);
        Assert.Equal(["sleep", "2"], _daemon.Control.Services[0].Spec.Container.Args);
    }

    [Fact]
    public async Task Creates_what_the_flags_say()
    {
        string output = await _daemon.OkAsync(
            "service", "create", "-d", "--name", "web", "--replicas", "3", "-l", "a=1", "-e", "FROM_SHELL", "-e", "B=2", "-p",
            "published=8080,target=80,mode=host", "--mount", "type=bind,src=/d,dst=/d,ro", "--constraint", "node.role==worker", "--placement-pref",
            "spread=node.labels.rack", "--limit-memory", "64m", "--reserve-cpu", "0.5", "--restart-condition", "on-failure", "--restart-delay", "1s",
            "--stop-grace-period", "20s", "--drain", "1m", "--entrypoint", "/bin/sh -e", "--tty", "--ulimit", "nofile=1:2", "--log-opt",
            "max-size=1m", "--network", "bridge", "--depends-on", "db=healthy", "--depends-on", "cache", "lab/web:1", "sh", "-c",
            "echo --not-a-flag");
        Assert.Equal(Records.ServiceId + "\n", output);
        ServiceSpec spec = Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec;
        Assert.Equal(("web", 3, "1", NetworkMode.Bridge), (spec.Name, spec.Replicas, spec.Labels["a"], spec.Network));
        Assert.Equal("lab/web:1", spec.Container.Image);
        Assert.Equal(["sh", "-c", "echo --not-a-flag"], spec.Container.Args);
        Assert.Equal(["/bin/sh", "-e"], spec.Container.Command);
        Assert.Equal(["FROM_SHELL=yes", "B=2"], spec.Container.Env);
        Assert.Equal((8080, PublishMode.Host), (spec.Ports[0].PublishedPort, spec.Ports[0].Mode));
        Assert.True(spec.Container.Mounts[0].ReadOnly);
        Assert.True(spec.Container.Tty);
        Assert.Equal(TimeSpan.FromSeconds(20).Ticks, spec.Container.StopGracePeriodTicks);
        Assert.Equal(TimeSpan.FromMinutes(1).Ticks, spec.Container.DrainPeriodTicks);
        Assert.Equal((64L << 20, 500_000_000), (spec.Resources.Limits.MemoryBytes, spec.Resources.Reservations.NanoCpus));
        Assert.Equal((RestartCondition.OnFailure, TimeSpan.TicksPerSecond), (spec.Restart.Condition, spec.Restart.DelayTicks));
        Assert.Equal(["node.labels.rack"], spec.Placement.SpreadOver);
        Assert.Equal("json-file", spec.LogDriver.Name);
        Assert.Equal(
            [("db", DependencyCondition.Healthy), ("cache", DependencyCondition.Unspecified)],
            spec.DependsOn.Select(dependency => (dependency.Service, dependency.Condition)));
    }

    [Fact]
    public async Task Names_the_digest_that_the_registry_has_now_unless_told_otherwise()
    {
        string pinned = "nginx:1@sha256:" + new string('a', 64);
        ImagePlatform platform = new() { Os = "linux", Architecture = "arm64" };
        _daemon.Control.Images["nginx:1"] = new ResolvedImage { Reference = pinned, Warning = "nginx:1: somewhat old", Platforms = { platform } };
        CliResult result = await _daemon.RunAsync("service", "create", "-d", "--name", "web", "nginx:1");
        Assert.Equal("image nginx:1: somewhat old\n", result.Error);
        Assert.Equal(pinned, Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec.Container.Image);
        Assert.Contains(" Platforms:\tlinux/arm64\n", await _daemon.OkAsync("service", "inspect", "--pretty", "web"), StringComparison.Ordinal);
        await _daemon.OkAsync("service", "create", "-d", "--no-resolve-image", "nginx:1");
        Assert.Equal("nginx:1", Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec.Container.Image);
        _daemon.Control.Services.RemoveAt(1);
        _daemon.Control.Counts.Add(new ServiceCounts());
        Assert.EndsWith("  nginx:1\n", await _daemon.OkAsync("service", "ls", "--format", "table {{.Name}}\t{{.Image}}"), StringComparison.Ordinal);
        await _daemon.OkAsync("service", "update", "-d", "--no-resolve-image", "--image", "nginx:1", "web");
        ServiceSpec updated = Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[^1]).Spec;
        Assert.Equal(("nginx:1", 0), (updated.Container.Image, updated.Placement.Platforms.Count));
        await _daemon.OkAsync("service", "update", "-d", "--image", "nginx:1", "web");
        updated = Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[^1]).Spec;
        Assert.Equal((pinned, platform), (updated.Container.Image, Assert.Single(updated.Placement.Platforms)));
    }

    [Fact]
    public async Task Makes_a_name_from_the_image_when_none_is_given()
    {
        await _daemon.OkAsync("service", "create", "-d", "registry.example.org/lab/web:1");
        Assert.Matches("^web-[0-9a-z]{5}$", Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec.Name);
    }

    [Theory]
    [InlineData("--update-delay: 'soon' is not a duration", "--update-delay=soon", "lab/web:1")]
    [InlineData("--rollback-order: unknown order 'x'", "--rollback-order=x", "lab/web:1")]
    [InlineData("rollback failure action", "--rollback-failure-action=rollback", "lab/web:1")]
    [InlineData("--health-retries and --no-healthcheck cannot be combined", "--no-healthcheck", "--health-retries", "2", "lab/web:1")]
    [InlineData("--network host and --network none cannot be combined", "--network", "host", "--network", "none", "lab/web:1")]
    [InlineData("network 'my' cannot be combined with network host", "--network", "host", "--network", "my", "lab/web:1")]
    [InlineData("nodes need it themselves", "-p", "published=2377,target=80,mode=host", "lab/web:1")]
    [InlineData("unknown option 'size'; you can use source (src), target, uid, gid, mode", "--secret", "source=x,size=1", "lab/web:1")]
    [InlineData("a global service runs one task on each node", "--mode", "global", "--replicas", "2", "lab/web:1")]
    [InlineData("unknown flag --colour", "--colour", "red", "lab/web:1")]
    [InlineData("--replicas 'many' is not a number", "--replicas", "many", "lab/web:1")]
    [InlineData("--timeout: 'soon' is not a duration", "--timeout", "soon", "lab/web:1")]
    [InlineData("Required argument", "--name", "web")]
    [InlineData("not a size", "--limit-memory", "x", "lab/web:1")]
    [InlineData("no such file '/nope'", "--env-file", "/nope", "lab/web:1")]
    [InlineData("service name 'a.b'", "--name", "a.b", "lab/web:1")]
    [InlineData("spread=node.labels.NAME", "--placement-pref", "x", "lab/web:1")]
    [InlineData("on-failure and none", "--restart-condition", "x", "lab/web:1")]
    public async Task Refuses_in_one_line_before_anything_is_asked(string error, params string[] flags)
    {
        string line = await _daemon.FailAsync(["service", "create", .. flags]);
        Assert.Contains(error, line, StringComparison.Ordinal);
        Assert.Equal(1, line.Count(c => c == '\n'));
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Tries_a_change_again_with_the_same_request_id()
    {
        _daemon.Control.FailNext(StatusCode.Unavailable);
        await _daemon.OkAsync("service", "create", "-d", "lab/web:1");
        string[] ids = [.. _daemon.Control.Changes.Cast<CreateServiceRequest>().Select(r => r.RequestId)];
        Assert.Equal(2, ids.Length);
        Assert.Equal(ids[0], ids[1]);
    }

    [Fact]
    public async Task Lists_services_as_docker_does()
    {
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 1 });
        Assert.Equal(
            """
            ID             NAME      MODE         REPLICAS   IMAGE       PORTS
            000000000000   web       replicated   1/2        lab/web:1   *:8080->80/tcp

            """,
            await _daemon.OkAsync("service", "ls"));
        Assert.Equal("web 1/2\n", await _daemon.OkAsync("service", "ls", "--format", "{{.Name}} {{.Replicas}}"));
        Assert.Equal("", await _daemon.OkAsync("service", "ls", "-q", "--filter", "name=db"));
        Assert.Equal("000000000000\n", await _daemon.OkAsync("service", "list", "-q", "-f", "mode=replicated"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Lists_the_same_whether_or_not_the_manager_knows_summaries(bool knows)
    {
        Service web = Records.Web();
        web.Spec.Labels["tier"] = "front";
        (web.Spec.Scaling, web.Spec.Placement) = (new() { MinReplicas = 2, MaxReplicas = 9, CpuPercent = 60 }, new() { MaxReplicasPerNode = 3 });
        _daemon.Control.Services.Add(web);
        _daemon.Control.Counts.Add(new() { Desired = 2, Running = 1 });
        _daemon.Control.KnowsSummaries = knows;

        Assert.Equal(
            "web 1/2 (2..9) (max 3 per node) lab/web:1\n",
            await _daemon.OkAsync("service", "ls", "-f", "label=tier=front", "--format", "{{.Name}} {{.Replicas}} {{.Image}}"));
    }

    [Fact]
    public async Task Lists_tasks_with_their_history_below()
    {
        _daemon.Control.PageSize = 2;
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.AddRange(
        [
            Records.Task(1, 1, TaskState.Failed, TaskState.Shutdown, "task: non-zero exit (1) and some more"), Records.Task(2, 1, TaskState.Running),
            Records.Task(3, 2, TaskState.Running),
        ]);
        Assert.Equal(
            """
            ID             NAME        IMAGE       NODE      DESIRED STATE   CURRENT STATE           ERROR                              PORTS
            000000000000   web.1       lab/web:1   w1        Running         Running 5 minutes ago
            000000000000    \_ web.1   lab/web:1   w1        Shutdown        Failed 5 minutes ago    "task: non-zero exit (1) and s…"
            000000000000   web.2       lab/web:1   w1        Running         Running 5 minutes ago

            """,
            await _daemon.OkAsync("service", "ps", "web"));
        Assert.Equal(
            "00000000000000000000000a2|web.1|w1|Running|Running 5 minutes ago\n00000000000000000000000a1|web.1|w1|Shutdown|Failed 5 minutes ago\n"
                + "00000000000000000000000a3|web.2|w1|Running|Running 5 minutes ago\n",
            await _daemon.OkAsync(
                "service", "ps", "web", "--no-trunc", "--format", "{{.ID}}|{{.Name}}|{{.Node}}|{{.DesiredState}}|{{.CurrentState}}"));
        Assert.StartsWith(
            $"{Records.ServiceId}.1 {Records.W1}\n", await _daemon.OkAsync("service", "ps", "web", "--no-resolve", "--format", "{{.Name}} {{.Node}}"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_in_tables_that_the_node_of_a_task_is_down()
    {
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Nodes.Single(node => node.Id == Records.W1).Status.State = NodeState.Down;
        _daemon.Control.Tasks.AddRange([Records.Task(1, 1, TaskState.Failed, TaskState.Shutdown), Records.Task(2, 1, TaskState.Running)]);
        string table = await _daemon.OkAsync("service", "ps", "web", "--no-resolve", "--format", "table {{.CurrentState}}");
        Assert.Equal("CURRENT STATE\nRunning 5 minutes ago (node down)\nFailed 5 minutes ago\n", table);
        string lines = await _daemon.OkAsync("service", "ps", "web", "--format", "{{.CurrentState}}");
        Assert.Equal("Running 5 minutes ago\nFailed 5 minutes ago\n", lines);
    }

    [Fact]
    public async Task Says_when_the_next_attempt_is_due()
    {
        _daemon.Control.Services.Add(Records.Web());
        Cluster.Api.V1.Task waiting = Records.Task(1, 1, TaskState.Rejected, TaskState.Ready, "No such image: lab/web:1");
        waiting.StartAfterTicks = Records.Ago(TimeSpan.FromMinutes(-200));
        _daemon.Control.Tasks.Add(waiting);
        string state = await _daemon.OkAsync("service", "ps", "web", "--format", "{{.CurrentState}}");
        Assert.Equal("Rejected 5 minutes ago, next attempt in 3 hours\n", state);
    }

    [Fact]
    public async Task Lists_an_old_task_that_goes_in_the_meantime_without_its_image()
    {
        _daemon.Control.Services.Add(Records.Web());
        Cluster.Api.V1.Task old = Records.Task(1, 1, TaskState.Shutdown, TaskState.Shutdown);
        old.TemplateId = "00000000000000000000000t0";
        _daemon.Control.Tasks.Add(old);
        _daemon.Control.IsReaping = true;
        Assert.Equal("web.1 \n", await _daemon.OkAsync("service", "ps", "web", "--format", "{{.Name}} {{.Image}}"));
    }

    [Theory]
    [InlineData("desired-state=shutdown", "a1")]
    [InlineData("desired-state=running", "a2,a3")]
    [InlineData("name=web.2", "a3")]
    [InlineData("node=w1", "a2,a1,a3")]
    [InlineData("node=m1", "")]
    [InlineData("id=00000000000000000000000a3", "a3")]
    public async Task Filters_tasks(string filter, string ids)
    {
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.AddRange(
            [Records.Task(1, 1, TaskState.Failed, TaskState.Shutdown), Records.Task(2, 1, TaskState.Running), Records.Task(3, 2, TaskState.Running)]);
        string output = await _daemon.OkAsync("service", "ps", "web", "--no-trunc", "-q", "--filter", filter);
        Assert.Equal(ids, string.Join(',', output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(id => id[^2..])));
    }

    [Fact]
    public async Task Waits_until_the_watch_says_that_all_run()
    {
        _daemon.Control.OnService = service =>
        {
            _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Preparing));
            _daemon.Watch.Send(new WatchBatch { Version = 9, Events = { new WatchEvent { Task = Newer(Records.Task(1, 1, TaskState.Running)) } } });
        };
        CliResult result = await _daemon.RunAsync("service", "create", "--name", "web", "lab/web:1");
        Assert.Equal((0, Records.ServiceId + "\n"), (result.ExitCode, result.Output));
        Assert.EndsWith("overall progress: 1 out of 1 tasks\nverify: service web converged\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waits_without_a_watch_too()
    {
        _daemon.Watch.IsMissing = true;
        _daemon.Control.OnService = _ => _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        CliResult result = await _daemon.RunAsync("service", "create", "--name", "web", "lab/web:1");
        Assert.Equal((0, "overall progress: 1 out of 1 tasks\nverify: service web converged\n"), (result.ExitCode, result.Error));
    }

    [Theory]
    [InlineData("--quiet")]
    [InlineData("--no-resolve-image")]
    public async Task Tells_of_a_crash_loop_while_it_waits(string flag)
    {
        _daemon.Control.OnService = service =>
        {
            _daemon.Control.Tasks.AddRange(Loop(5));
            _daemon.Watch.Send(new WatchBatch { Version = 9, Events = { new WatchEvent { Task = Newer(Records.Task(2, 1, TaskState.Running)) } } });
        };
        CliResult result = await _daemon.RunAsync("service", "create", flag, "--name", "web", "lab/web:1");
        Assert.Equal((0, Records.ServiceId + "\n"), (result.ExitCode, result.Output));
        Assert.Matches("web.1: failed 5 times in 2 minutes, exit code 3, next attempt in [0-9]+ minutes\n    no such file: app.conf\n", result.Error);
        Assert.Contains("'cluster service logs web' shows its full output\n", result.Error, StringComparison.Ordinal);
        Assert.Contains("Ctrl-C stops waiting", result.Error, StringComparison.Ordinal);
    }

    /// <summary>Scripts read the table; people read on.</summary>
    [Fact]
    public async Task Says_below_the_list_of_tasks_why_they_do_not_run()
    {
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.AddRange(Loop(2));
        CliResult result = await _daemon.RunAsync("service", "ps", "web");
        Assert.DoesNotContain("app.conf", result.Output, StringComparison.Ordinal);
        Assert.Matches(
            "^web.1: failed 2 times in 2 minutes, exit code 3, next attempt in [0-9]+ minutes\n    no such file: app.conf\n", result.Error);
        Assert.Equal("", (await _daemon.RunAsync("service", "ps", "--format", "{{.Name}}", "web")).Error);
        Assert.Equal("", (await _daemon.RunAsync("service", "ps", "-q", "web")).Error);
    }

    /// <summary>So many have failed, and another one is to start.</summary>
    private Cluster.Api.V1.Task[] Loop(int ends)
    {
        Cluster.Api.V1.Task ended = Records.Task(1, 1, TaskState.Failed, TaskState.Shutdown, "task: non-zero exit (3)");
        Cluster.Api.V1.Task next = Records.Task(2, 1, TaskState.Ready, TaskState.Ready);
        ended.Status.ExitCode = 3;
        (next.EndedBefore, next.FirstEndedAtTicks) = (ends, Records.Ago(TimeSpan.FromMinutes(2.5)));
        next.StartAfterTicks = Records.Ago(TimeSpan.FromMinutes(-9));
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(ended.Id, "no such file: app.conf\n") } });
        return [ended, next];
    }

    [Fact]
    public async Task Does_not_wait_for_a_task_that_is_not_restarted()
    {
        _daemon.Control.OnService =
            _ => _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Failed, TaskState.Shutdown, "task: non-zero exit (1)"));
        Assert.EndsWith(
            "cluster: task web.1 has ended (failed) and is not restarted: task: non-zero exit (1); 'cluster service logs web' may show why\n",
            await _daemon.FailAsync("service", "create", "--name", "web", "--restart-condition", "none", "lab/web:1", "false"),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("create", "--name", "web", "lab/web:1")]
    [InlineData("scale", "web=3")]
    [InlineData("update", "--force", "web")]
    [InlineData("rollback", "web")]
    public async Task Waits_no_longer_than_it_is_told(params string[] command)
    {
        _daemon.Control.Services.Add(Records.Web());
        Assert.EndsWith(
            "cluster: timed out after 50ms; the cluster continues the operation: 'cluster service ps web' shows the progress\n",
            await _daemon.FailAsync(["service", command[0], "--timeout", "50ms", .. command[1..]]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_what_goes_on_without_who_interrupts_it()
    {
        using CancellationTokenSource interrupt = new();
        _daemon.Interrupt = interrupt.Token;
        _daemon.Watch.OnWatch = interrupt.Cancel;
        CliResult result = await _daemon.RunAsync("service", "create", "--name", "web", "lab/web:1");
        Assert.Equal((130, Records.ServiceId + "\n"), (result.ExitCode, result.Output));
        Assert.Equal("cluster: no longer waiting; the cluster continues the operation: 'cluster service ps web' shows the progress\n", result.Error);
    }

    [Fact]
    public async Task Scales_and_keeps_the_rest_of_the_spec()
    {
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.FailNext(StatusCode.Aborted);
        Assert.Equal("web scaled to 0\n", await _daemon.OkAsync("service", "scale", "-d", "web=0"));
        UpdateServiceRequest request = Assert.IsType<UpdateServiceRequest>(_daemon.Control.Changes[^1]);
        Assert.Equal((7UL, 0, 8080), (request.Version, request.Spec.Replicas, request.Spec.Ports[0].PublishedPort));
        Assert.True(request.Spec.HasReplicas);
        Assert.Contains("not SERVICE=REPLICAS", await _daemon.FailAsync("service", "scale", "web=-1"), StringComparison.Ordinal);
        Assert.Equal("cluster: no service 'db'\n", await _daemon.FailAsync("service", "scale", "db=1"));
    }

    [Fact]
    public async Task Removes_services()
    {
        _daemon.Control.Services.Add(Records.Web());
        Assert.Equal("web\n", await _daemon.OkAsync("service", "rm", "web"));
        Assert.Equal(Records.ServiceId, Assert.IsType<RemoveServiceRequest>(_daemon.Control.Changes[^1]).ServiceId);
    }

    [Fact]
    public async Task Waits_until_removed_services_are_gone_when_asked_to()
    {
        _daemon.Control.Services.Add(Records.Web());
        string error = await _daemon.FailAsync("service", "rm", "--wait", "--timeout", "50ms", "web");
        Assert.Equal(
            "cluster: timed out after 50ms; the cluster continues stopping their tasks: 'cluster service ps web' shows what is left\n", error);
        _daemon.Control.ServiceLingers = 2;
        Assert.Equal("web\n", await _daemon.OkAsync("service", "rm", "--wait", "web"));
        Assert.Empty(_daemon.Control.Services);
    }

    [Fact]
    public async Task Removes_the_others_when_one_cannot_be()
    {
        _daemon.Control.Services.Add(Records.Web());
        CliResult result = await _daemon.RunAsync("service", "rm", "db", "web", "cache", "web");
        Assert.Equal((1, "web\nweb\n", "cluster: no service 'db'\ncluster: no service 'cache'\n"), (result.ExitCode, result.Output, result.Error));
    }

    [Fact]
    public async Task Inspects_services_and_tasks()
    {
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Failed, error: "it broke"));
        _daemon.Control.Template = new TaskTemplate { Id = Records.TemplateId, Container = new ContainerSpec { Image = "lab/web:1" } };
        Assert.Equal("2\n", await _daemon.OkAsync("service", "inspect", "web", "--format", "{{.Spec.Mode.Replicated.Replicas}}"));
        Assert.Equal("failed it broke lab/web:1\n", await _daemon.OkAsync(
            "task", "inspect", "00000000000000000000000a1", "-f", "{{.Status.State}} {{.Status.Err}} {{.Spec.ContainerSpec.Image}}"));
        Assert.Contains("\"Image\": \"lab/web:1\"", await _daemon.OkAsync("service", "inspect", "web"), StringComparison.Ordinal);
    }

    private static Cluster.Api.V1.Task Newer(Cluster.Api.V1.Task task)
    {
        task.Meta.Version = 9;
        return task;
    }
}
