using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Containers;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class StackCommandTests : IAsyncLifetime
{
    private const string StackId = "00000000000000000000000k1";
    private const string StackLabel = "com.docker.stack.namespace";

    private readonly string _directory = Directory.CreateTempSubdirectory("stack-").FullName;
    private FakeDaemon _daemon = null!;

    private string ComposeFile => Path.Combine(_directory, "stack.yml");

    public async Task InitializeAsync() => _daemon = await FakeDaemon.StartAsync();

    public async Task DisposeAsync()
    {
        await _daemon.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Deploys_what_the_file_says()
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1, user: $FROM_SHELL}}\nconfigs: {c: {file: c.txt}}");
        await File.WriteAllTextAsync(Path.Combine(_directory, "c.txt"), "content");
        _daemon.Control.StackChanges.Add(new StackChange { Action = StackAction.Created, Member = StackMember.Service, Name = "app_web" });
        Assert.Equal("created service app_web\n", await _daemon.OkAsync("stack", "deploy", "-d", "--prune", "-c", ComposeFile, "app"));
        DeployStackRequest request = Assert.IsType<DeployStackRequest>(_daemon.Control.Changes[^1]);
        Assert.Equal(
            (true, 25, "app", "app_web", "yes"),
            (request.Prune, request.RequestId.Length, request.Spec.Name, request.Spec.Services[0].Name, request.Spec.Services[0].Container.User));
        Assert.Equal("content", request.Spec.Files[0].Content.ToStringUtf8());
        _daemon.Control.StackChanges.Clear();
        Assert.Equal("stack app is up to date\n", await _daemon.OkAsync("stack", "up", "-d", "-c", ComposeFile, "app"));
    }

    [Theory]
    [InlineData("one\none\n")]
    [InlineData("one\none\n", "--follow")]
    [InlineData("one\n", "db")]
    public async Task Prints_the_logs_of_the_services_of_a_stack(string expected, params string[] arguments)
    {
        Service database = Member();
        (database.Id, database.Spec.Name) = ("00000000000000000000000s2", "app_db");
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.Services.AddRange([Member(), database]);
        _daemon.Control.Counts.AddRange([new ServiceCounts(), new ServiceCounts()]);
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line("t1", "one\n") } });
        Assert.Equal(expected, await _daemon.OkAsync(["stack", "logs", "--raw", "app", .. arguments]));
        Assert.Contains(
            "has no service x", await _daemon.FailAsync("stack", "logs", "app", "x"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prints_what_files_say_together()
    {
        string other = Path.Combine(_directory, "other.yml");
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1, user: $FROM_SHELL}}");
        await File.WriteAllTextAsync(other, "services: {web: {image: lab/web:2}}");
        Assert.Equal(
            "services:\n  web:\n    image: lab/web:2\n    user: \"yes\"\n", await _daemon.OkAsync("stack", "config", "-c", ComposeFile, "-c", other));
        Assert.Equal(
            "services:\n  web:\n    image: lab/web:1\n    user: \"$FROM_SHELL\"\n",
            await _daemon.OkAsync("stack", "config", "--skip-interpolation", "-c", ComposeFile));
        await File.WriteAllTextAsync(other, "services: {web: {imagee: lab/web:2}}");
        Assert.Contains("did you mean image?", await _daemon.FailAsync("stack", "config", "-c", ComposeFile, "-c", other), StringComparison.Ordinal);
    }

    /// <summary>So that it means the same where it is read again.</summary>
    [Fact]
    public async Task Prints_whole_paths_of_a_file_in_another_directory()
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1, volumes: ['./data:/data']}}");
        _daemon.Input = await _daemon.OkAsync("stack", "config", "-c", ComposeFile);
        await _daemon.OkAsync("stack", "deploy", "-d", "-c", "-", "app");
        StackSpec spec = Assert.IsType<DeployStackRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
        Assert.Equal(Path.Combine(_directory, "data"), spec.Services[0].Container.Mounts[0].Source);
    }

    [Theory]
    [InlineData("nginx:1@sha256:1")]
    [InlineData("nginx:1@sha256:1", "--resolve-image", "changed")]
    [InlineData("nginx:1", "--resolve-image", "never")]
    public async Task Names_the_digests_that_registries_have_now(string image, params string[] flags)
    {
        _daemon.Control.Images["nginx:1"] = new ResolvedImage { Reference = "nginx:1@sha256:1" };
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: nginx:1}, other: {image: lab/web:1}}");
        await _daemon.OkAsync(["stack", "deploy", "-d", "-c", ComposeFile, .. flags, "app"]);
        DeployStackRequest request = Assert.IsType<DeployStackRequest>(_daemon.Control.Changes[^1]);
        Assert.Equal(["lab/web:1", image], request.Spec.Services.Select(service => service.Container.Image));
    }

    [Theory]
    [InlineData("deploy", "-c", "stack.yml", "app")]
    [InlineData("rollback", "app")]
    public async Task Waits_until_all_services_of_the_stack_run_but_for_no_job_that_has_a_time(string command, params string[] arguments)
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}}");
        Service nightly = Member();
        (nightly.Id, nightly.Spec.Name, nightly.Spec.Mode) = ("00000000000000000000000s2", "app_nightly", ServiceMode.ReplicatedJob);
        (nightly.Spec.Schedule, nightly.Job) = (new JobSchedule { Cron = "0 3 * * *" }, new JobStatus());
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.Services.AddRange([Member(), nightly]);
        _daemon.Control.Counts.AddRange([new ServiceCounts { Desired = 2, Running = 2 }, new ServiceCounts()]);
        if (command == "deploy")
        {
            // Still there from a file of before, and never to run.
            Service old = Member();
            (old.Id, old.Spec.Name) = ("00000000000000000000000s3", "app_old");
            _daemon.Control.Services.Add(old);
            _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2 });
        }

        _daemon.Control.Tasks.AddRange([Records.Task(1, 1, TaskState.Running), Records.Task(2, 2, TaskState.Running)]);
        _daemon.Control.StackChanges.Add(new StackChange { Action = StackAction.Updated, Name = "app_web" });
        CliResult result = await _daemon.RunAsync(["stack", command, .. WithFile(arguments)]);
        Assert.Equal((0, "app_web: 2 out of 2 tasks\nverify: service app_web converged\n"), (result.ExitCode, result.Error));
    }

    [Fact]
    public async Task Warns_when_another_program_answers_on_a_port_of_the_stack()
    {
        _daemon.Time = new FastTime();
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}}");
        Service web = Member(), old = Member();
        web.Spec.Ports[0].Mode = PublishMode.Ingress;
        old.Spec.Name = "app_old";
        old.Spec.Ports[0] = new PortSpec { Mode = PublishMode.Ingress, TargetPort = 80, PublishedPort = 22 };
        _daemon.Control.Services.AddRange([web, old]);
        _daemon.Control.Counts.AddRange([new ServiceCounts { Desired = 2, Running = 2 }, new ServiceCounts()]);
        _daemon.Control.Tasks.AddRange([Records.Task(1, 1, TaskState.Running), Records.Task(2, 2, TaskState.Running)]);
        Cluster.Api.V1.Node w1 = Records.Node(Records.W1, "w1");
        w1.Description.TcpPorts.AddRange([22, 8080]);
        _daemon.Control.Nodes.Add(w1);
        CliResult result = await _daemon.RunAsync("stack", "deploy", "-c", ComposeFile, "app");
        Assert.EndsWith(
            "converged\nwarning: port 8080 on w1 is served by another program: stop that program, or publish another port\n", result.Error,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("deploy", "-c", "stack.yml", "app")]
    [InlineData("rollback", "app")]
    public async Task Waits_no_longer_than_it_is_told(string command, params string[] arguments)
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}}");
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.Services.Add(Member());
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2 });
        string error = await _daemon.FailAsync(
            ["stack", command, "--timeout", "50ms", .. WithFile(arguments)]);
        Assert.EndsWith(
            "cluster: timed out after 50ms; the cluster continues the operation: 'cluster stack ps app' shows the progress\n", error,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fails_when_a_service_of_the_stack_does()
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}}");
        _daemon.Control.Services.Add(Member());
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2 });
        _daemon.Control.Tasks.AddRange(
            [Records.Task(1, 1, TaskState.Failed, TaskState.Shutdown, "task: non-zero exit (1)"), Records.Task(2, 2, TaskState.Running)]);
        CliResult result = await _daemon.RunAsync("stack", "deploy", "-c", ComposeFile, "app");
        Assert.Equal(1, result.ExitCode);
        Assert.EndsWith(
            "cluster: task app_web.1 has ended (failed) and is not restarted: task: non-zero exit (1); "
                + "'cluster service logs app_web' may show why\n",
            result.Error, StringComparison.Ordinal);
    }

    /// <summary>Before the second deployment there is nothing to go back to, and after a rollback nothing to take back.</summary>
    [Theory]
    [InlineData(1, false, "'cluster service logs app_web' may show why\n")]
    [InlineData(2, true, "'cluster service logs app_web' may show why\n")]
    [InlineData(2, false, "'cluster service logs app_web' may show why; 'cluster stack rollback app' rolls back the whole deployment\n")]
    public async Task Names_the_way_back_when_a_deployment_fails(int revision, bool isRolledBack, string end)
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}}");
        _daemon.Control.StackRevision = new RevisionStamp { Number = revision };
        _daemon.Control.StackChanges.Add(new StackChange { Member = StackMember.Service, Name = "app_web", Action = StackAction.Updated });
        _daemon.Control.Services.Add(Member());
        if (isRolledBack) _daemon.Control.Services[0].Update = new UpdateStatus { State = UpdateState.RollbackCompleted };
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 1 });
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Failed, TaskState.Shutdown, "task: non-zero exit (1)"));
        Assert.EndsWith(end, await _daemon.FailAsync("stack", "deploy", "-c", ComposeFile, "app"), StringComparison.Ordinal);
    }

    /// <summary>Services may have been changed since: a stack is never said to be as it was.</summary>
    [Fact]
    public async Task Says_when_there_is_no_deployment_to_compare_with()
    {
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.StackRevisions.Add(new Revision { OwnerId = StackId, Number = 1, Services = { Member().Spec } });
        Assert.StartsWith(
            "cluster: stack app was deployed once: there is no earlier deployment to compare with; 'cluster service diff",
            await _daemon.FailAsync("stack", "diff", "app"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tells_what_deployments_have_changed_and_goes_back()
    {
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        ServiceSpec web = Member().Spec, changed = web.Clone(), db = new() { Name = "app_db", Container = new ContainerSpec { Image = "lab/db:1" } };
        changed.Container.Image = "lab/web:9";
        NetworkSpec old = new() { Name = "app_back", Subnet = "10.9.0.0/24" }, back = old.Clone();
        back.Labels["tier"] = "back";
        _daemon.Control.StackFiles.AddRange([Secret(1), Secret(2)]);
        _daemon.Control.StackRevisions.AddRange(
            [
                new Revision { OwnerId = StackId, Number = 1, Services = { web }, Networks = { old }, FileIds = { Secret(1).Id } },
                new Revision { OwnerId = StackId, Number = 2, Services = { changed, db }, Networks = { back }, FileIds = { Secret(2).Id } },
            ]);
        Assert.Equal(
            "2 updated network app_back, updated secret app_key, created app_db, updated app_web\n1 created\n",
            await _daemon.OkAsync("stack", "history", "--no-trunc", "--format", "{{.Revision}} {{.Changes}}", "app"));
        Assert.Equal("2\n1\n", await _daemon.OkAsync("stack", "history", "-q", "app"));
        Assert.Equal(
            [
                "network app_back: Labels.tier: (not set) -> back",
                "secret app_key: Data: *** (revision 1) -> *** (revision 2)",
                "app_db: created",
                "app_db: TaskTemplate.ContainerSpec.Image: lab/db:1",
                $"app_web: TaskTemplate.ContainerSpec.Image: {web.Container.Image} -> lab/web:9",
            ],
            (await _daemon.OkAsync("stack", "diff", "app")).Split('\n', StringSplitOptions.RemoveEmptyEntries));
        _daemon.Control.StackChanges.Add(new StackChange { Action = StackAction.Removed, Member = StackMember.Service, Name = "app_db" });
        Assert.Equal("removed service app_db\n", await _daemon.OkAsync("stack", "rollback", "-d", "app"));
        Assert.Equal(StackId, Assert.IsType<RollbackStackRequest>(Assert.Single(_daemon.Control.Changes)).StackId);
    }

    [Fact]
    public async Task Says_that_a_deployment_was_rolled_back_and_nothing_is_left_to_take_back()
    {
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.Services.Add(Member());
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 2 });
        _daemon.Control.Tasks.AddRange([Records.Task(1, 1, TaskState.Running), Records.Task(2, 2, TaskState.Running)]);
        foreach (int number in (int[])[1, 2])
            _daemon.Control.StackRevisions.Add(new Revision { OwnerId = StackId, Number = number, Services = { Member().Spec } });
        Assert.Equal(
            "none: its changes were rolled back\ncreated\n",
            await _daemon.OkAsync("stack", "history", "--format", "{{.Changes}}", "app"));
        CliResult result = await _daemon.RunAsync("stack", "rollback", "app");
        Assert.Equal(0, result.ExitCode);
        Assert.StartsWith("nothing to roll back", result.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("converged", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_what_would_change_field_by_field()
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}}");
        ServiceSpec before = Member().Spec, after = before.Clone();
        after.Replicas = before.Replicas + 1;
        _daemon.Control.StackChanges.AddRange(
            [
                new StackChange { Action = StackAction.Created, Member = StackMember.Network, Name = "app_back" },
                new StackChange { Action = StackAction.Updated, Member = StackMember.Secret, Name = "app_key" },
                new StackChange { Action = StackAction.Updated, Member = StackMember.Service, Name = "app_web" },
                new StackChange { Action = StackAction.Removed, Member = StackMember.Service, Name = "app_db" },
            ]);
        NetworkSpec back = new() { Name = "app_back", Subnet = "10.9.0.0/24", Internal = true, Labels = { [StackLabel] = "app" } };
        _daemon.Control.StackFiles.AddRange([Secret(1), Secret(2)]);
        _daemon.Control.StackRevisions.AddRange(
            [
                new Revision { OwnerId = StackId, Number = 1, Services = { before }, FileIds = { Secret(1).Id } },
                new Revision { OwnerId = StackId, Number = 2, Services = { after }, Networks = { back }, FileIds = { Secret(2).Id } },
            ]);
        Assert.Equal(
            [
                "would create network app_back",
                "  IPAM.Config: + {\"Subnet\":\"10.9.0.0/24\"}",
                "  Internal: true",
                "would update secret app_key",
                "  Data: *** (revision 1) -> *** (revision 2)",
                "would update service app_web",
                $"  Mode.Replicated.Replicas: {before.Replicas} -> {after.Replicas}",
                "would remove service app_db",
            ],
            (await _daemon.OkAsync("stack", "deploy", "--dry-run", "-c", ComposeFile, "app")).Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.True(Assert.IsType<DeployStackRequest>(Assert.Single(_daemon.Control.Changes)).DryRun);
    }

    [Fact]
    public async Task Warns_in_a_dry_run_of_services_that_no_node_could_take()
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}}");
        _daemon.Control.StackWarnings.Add("service app_web: no node meets node.role == worker");
        CliResult result = await _daemon.RunAsync("stack", "deploy", "--dry-run", "-c", ComposeFile, "app");
        Assert.Equal((0, "warning: service app_web: no node meets node.role == worker\n"), (result.ExitCode, result.Error));
    }

    [Fact]
    public async Task Deploys_several_files_as_one_with_the_services_of_a_profile()
    {
        await File.WriteAllTextAsync(ComposeFile, "services: {web: {image: lab/web:1}, tools: {image: lab/web:1, profiles: [debug]}}");
        _daemon.Input = "services: {web: {image: lab/web:2}}";
        await _daemon.OkAsync("stack", "deploy", "-c", ComposeFile, "-c", "-", "--profile", "debug", "--detach", "app");
        StackSpec spec = Assert.IsType<DeployStackRequest>(Assert.Single(_daemon.Control.Changes)).Spec;
        Assert.Equal(["app_tools lab/web:1", "app_web lab/web:2"], spec.Services.Select(service => $"{service.Name} {service.Container.Image}"));
    }

    [Theory]
    [InlineData("no Compose file specified", "app")]
    [InlineData("no such file 'nope.yml'", "-c", "nope.yml", "app")]
    [InlineData("/dev/zero cannot be read: it is larger than 8 MiB", "-c", "/dev/zero", "app")]
    public async Task Refuses_in_one_line_before_anything_is_asked(string error, params string[] flags)
    {
        string line = await _daemon.FailAsync(["stack", "deploy", .. flags]);
        Assert.Contains(error, line, StringComparison.Ordinal);
        Assert.Equal(1, line.Count(c => c == '\n'));
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Shows_all_errors_of_the_file_with_their_places()
    {
        await File.WriteAllTextAsync(ComposeFile, "services:\n  web:\n    image: i\n    prots: []\n    tty: x\n    container_name: y\n");
        string[] lines = (await _daemon.FailAsync("stack", "deploy", "-c", ComposeFile, "app")).Split('\n');
        Assert.StartsWith($"warning: {ComposeFile}:6:5: services.web.container_name: ", lines[0], StringComparison.Ordinal);
        Assert.StartsWith($"{ComposeFile}:4:5: services.web.prots: ", lines[1], StringComparison.Ordinal);
        Assert.StartsWith($"{ComposeFile}:5:5: services.web.tty: ", lines[2], StringComparison.Ordinal);
        Assert.Equal($"cluster: {ComposeFile} has 2 errors: nothing was sent to the cluster", lines[3]);
    }

    [Fact]
    public async Task Lists_stacks_with_their_services_and_tasks()
    {
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.Services.AddRange([Member(), Other()]);
        _daemon.Control.Counts.AddRange([new ServiceCounts { Desired = 2, Running = 1 }, new ServiceCounts()]);
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        Assert.Equal("NAME      SERVICES\napp       1\n", await _daemon.OkAsync("stack", "ls"));
        Assert.Equal("app\n", await _daemon.OkAsync("stack", "ls", "-q"));
        Assert.Equal("app_web 1/2\n", await _daemon.OkAsync("stack", "services", "app", "--format", "{{.Name}} {{.Replicas}}"));
        Assert.Equal("app_web.1\n", await _daemon.OkAsync("stack", "ps", "app", "--format", "{{.Name}}"));
        Assert.Equal("app_web.1\n", await _daemon.OkAsync("stack", "ps", "app", "--format", "{{.Name}}", "--filter", $"label={StackLabel}=app"));
        Assert.Equal("", await _daemon.OkAsync("stack", "ps", "app", "--format", "{{.Name}}", "--filter", $"label={StackLabel}=other"));
        Assert.Equal("cluster: no such stack: db\n", await _daemon.FailAsync("stack", "ps", "db"));
    }

    [Fact]
    public async Task Has_removed_a_stack_when_it_returns()
    {
        _daemon.Control.Stacks.Add(new Stack { Id = StackId, Name = "app" });
        _daemon.Control.StackLingers = 2;
        Assert.Equal("app\n", await _daemon.OkAsync("stack", "rm", "app"));
        Assert.Equal(StackId, Assert.IsType<RemoveStackRequest>(_daemon.Control.Changes[^1]).StackId);
        Assert.Empty(_daemon.Control.Stacks);
        Assert.Equal("cluster: no such stack: app\n", await _daemon.FailAsync("stack", "rm", "app"));
    }

    private IEnumerable<string> WithFile(IEnumerable<string> arguments) =>
        arguments.Select(argument => argument == "stack.yml" ? ComposeFile : argument);

    private static StoredFile Secret(int revision) => new()
    {
        Id = $"00000000000000000000000s{revision}",
        Kind = FileKind.Secret,
        Name = "app_key",
        Earlier = revision - 1,
    };

    private static Service Member()
    {
        Service service = Records.Web();
        service.Spec.Name = "app_web";
        service.Spec.Labels[StackLabel] = "app";
        return service;
    }

    private static Service Other()
    {
        Service service = Member();
        service.Spec.Labels[StackLabel] = "other";
        return service;
    }
}
