using System.CommandLine;
using Cluster.Api.V1;
using Cluster.Cli.CommandLine;
using Cluster.Client.CommandLine;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class OtherCommandTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Shows_logs_with_who_printed_them()
    {
        _daemon.Logs.Batches.Add(new LogBatch
        {
            Lines = { FakeLogs.Line(_daemon.Control.Tasks[0].Id, "hello\n"), FakeLogs.Line(_daemon.Control.Tasks[0].Id, "oh", LogStream.Stderr) },
            Notes = { "node w2 is down" },
        });
        CliResult result = await _daemon.RunAsync("service", "logs", "--tail", "5", "--since", "10m", "web");
        Assert.Equal("web.1.000000000000@w1    | hello\n", result.Output);
        Assert.Equal("web.1.000000000000@w1    | oh\ncluster: node w2 is down\n", result.Error);
        Assert.Equal((Records.ServiceId, 5L, false), (_daemon.Logs.Asked!.ServiceId, _daemon.Logs.Asked.Tail, _daemon.Logs.Asked.Follow));
        Assert.True(_daemon.Logs.Asked.SinceTicks > 0);
    }

    [Fact]
    public async Task Goes_on_with_logs_when_the_manager_goes_away()
    {
        string task = _daemon.Control.Tasks[0].Id;
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(task, "one\n"), FakeLogs.Line(task, "two\n") } });
        _daemon.Logs.AfterBreak = new LogBatch { Lines = { FakeLogs.Line(task, "two\n") } };
        Assert.Equal("one\ntwo\ntwo\n", await _daemon.OkAsync("service", "logs", "--raw", "-f", "--tail", "2", "web"));
        TaskLogPosition position = Assert.Single(_daemon.Logs.Asked!.Positions);
        Assert.Equal((task, FakeLogs.Line(task, "").AtTicks, -1L), (position.TaskId, position.AtTicks, _daemon.Logs.Asked.Tail));

        _daemon.Logs.AfterBreak = new LogBatch();
        Assert.Contains("the manager stops", await _daemon.FailAsync("service", "logs", "--raw", "web"), StringComparison.Ordinal);
    }

    /// <summary>Whatever comes between its parts.</summary>
    [Fact]
    public async Task A_long_line_of_a_log_is_one_line()
    {
        string task = _daemon.Control.Tasks[0].Id;
        LogLine Part(string text, LogStream stream = LogStream.Stdout)
        {
            LogLine line = FakeLogs.Line(task, text, stream);
            line.GoesOn = true;
            return line;
        }

        _daemon.Logs.Batches.Add(new LogBatch
        {
            Lines =
            {
                Part("{a"), FakeLogs.Line(task, "err\n", LogStream.Stderr), FakeLogs.Line("other", "short\n"), Part("b"),
                FakeLogs.Line(task, "c}\n"), Part("no end"),
            },
        });
        CliResult result = await _daemon.RunAsync("service", "logs", "--raw", "web");
        Assert.Equal(("short\n{abc}\nno end", "err\n"), (result.Output, result.Error));
    }

    [Fact]
    public async Task Shows_logs_in_other_forms()
    {
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(_daemon.Control.Tasks[0].Id, "hello") } });
        Assert.Equal("hello\n", await _daemon.OkAsync("service", "logs", "--raw", "web"));
        Assert.Equal("web.1@w1    | hello\n", await _daemon.OkAsync("service", "logs", "--no-task-ids", "web"));
        Assert.Equal(
            $"{Records.ServiceId}.1@{Records.W1}    | hello\n", await _daemon.OkAsync("service", "logs", "--no-task-ids", "--no-resolve", "web"));
        Assert.Equal(
            $"{Records.ServiceId}.1.000000000000@{Records.W1}    | hello\n", await _daemon.OkAsync("service", "logs", "--no-resolve", "web"));
        Assert.Equal($"web.1.{_daemon.Control.Tasks[0].Id}@w1    | hello\n", await _daemon.OkAsync("service", "logs", "--no-trunc", "web"));
        Assert.False(_daemon.Logs.Asked!.Follow);
        await _daemon.OkAsync("service", "logs", "--follow", "web");
        Assert.True(_daemon.Logs.Asked!.Follow);
        Assert.Equal("2022-09-28T22:13:20.0000000Z hello\n", await _daemon.OkAsync("service", "logs", "--raw", "-t", "web"));
        Assert.Equal("hello\n", await _daemon.OkAsync("service", "logs", "--raw", _daemon.Control.Tasks[0].Id));
        Assert.Equal(_daemon.Control.Tasks[0].Id, _daemon.Logs.Asked!.TaskId);
        Assert.Contains("no service or task", await _daemon.FailAsync("service", "logs", "db"), StringComparison.Ordinal);
        Assert.Contains("--since 'soon'", await _daemon.FailAsync("service", "logs", "--since", "soon", "web"), StringComparison.Ordinal);
        Assert.Contains("--tail 'x'", await _daemon.FailAsync("service", "logs", "--tail", "x", "web"), StringComparison.Ordinal);
        Assert.Equal("hello\n", await _daemon.OkAsync("service", "logs", "--raw", "--details", "web"));
        _daemon.Logs.Batches[0].Lines[0].Details = "COLOUR=dark%20red,team=web";
        Assert.Equal("COLOUR=dark red,team=web hello\n", await _daemon.OkAsync("service", "logs", "--raw", "--details", "web"));
    }

    [Fact]
    public async Task Shows_what_containers_use()
    {
        TaskUsage usage = new()
        {
            TaskId = _daemon.Control.Tasks[0].Id, MemoryBytes = 32_000_000, MemoryLimitBytes = 64_000_000, ReceivedBytes = 1_500, Processes = 3,
        };
        _daemon.Usage.Nodes.Add(new NodeUsage { NodeId = Records.W1, Tasks = { usage } });
        _daemon.Usage.Nodes.Add(new NodeUsage { NodeId = "w2", Error = "it does not respond" });
        CliResult result = await _daemon.RunAsync(
            "service", "stats", "--no-stream", "--format", "{{.Name}} {{.Node}} {{.CPUPerc}} {{.MemUsage}} {{.MemPerc}} {{.NetIO}} {{.PIDs}}", "web");
        Assert.Equal("web.1 w1 50.0% 32MB / 64MB 50.0% 1.5kB / 0B 3\n", result.Output);
        Assert.Equal("node w2: it does not respond\n", result.Error);
    }

    [Fact]
    public async Task Shows_how_busy_the_cluster_is()
    {
        Cluster.Api.V1.Node manager = Records.Node(Records.M1, "m1", NodeRole.Manager, leader: true);
        manager.Description.Resources = new Resources { NanoCpus = 2_000_000_000, MemoryBytes = 8_000_000_000 };
        _daemon.Control.Nodes.Add(manager);
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 2, Running = 1 });
        _daemon.Managers.Described.Members[0].MatchIndex = 98;
        _daemon.Usage.Nodes.Add(new NodeUsage
        {
            NodeId = Records.M1,
            Machine = new MachineUsage { MemoryBytes = 1_500_000_000 },
            Tasks = { new TaskUsage { TaskId = _daemon.Control.Tasks[0].Id, MemoryBytes = 32_000_000 } },
        });
        Assert.Equal(
            """
            MANAGER   STATUS    LAG
            m1        Leader    2

            NODE      STATUS    CPU       MEM USAGE / TOTAL   TASKS
            m1        Ready     25.0%     1.5GB / 8GB         1
            w1        Ready     -         -                   -

            SERVICE   REPLICAS   CPU %     MEM USAGE   NET I/O PER SECOND
            web       1/2        50.0%     32MB        0B / 0B

            """,
            await _daemon.OkAsync("top", "--no-stream"));
    }

    [Fact]
    public async Task Shows_containers_of_this_machine_beside_the_services()
    {
        await _daemon.OkAsync("run", "-d", "--name", "beside", "lab/web:1");
        string[] lines = (await _daemon.OkAsync("top", "--no-stream")).Split('\n');
        string row = Assert.Single(lines, static line => line.StartsWith("container beside ", StringComparison.Ordinal));
        Assert.Contains("1.05MB", row, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Loads_images_in_pieces()
    {
        byte[] archive = new byte[(2 << 20) + 17];
        new Random(1).NextBytes(archive);
        string file = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "image.tar");
        await File.WriteAllBytesAsync(file, archive);
        Assert.Equal("Loaded image: lab/web:1\n", await _daemon.OkAsync("image", "load", "-i", file));
        Assert.True(archive.AsSpan().SequenceEqual(_daemon.Images.Loaded));
        Assert.Contains("no such file", await _daemon.FailAsync("image", "load", "-i", "/nope"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Does_not_wait_for_an_archive_that_does_not_come()
    {
        // The kernel refuses to read there, as a broken disk does.
        Assert.NotEmpty(await _daemon.FailAsync("image", "load", "-i", "/proc/self/mem"));
        _daemon.IsInputTerminal = true;
        Assert.Contains("use -i", await _daemon.FailAsync("image", "load"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Saves_images_in_a_file_that_is_whole_or_not_there()
    {
        string file = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "saved.tar");
        Assert.Equal("lab/web:1;lab/db;", await _daemon.OkAsync("image", "save", "lab/web:1", "lab/db"));
        Assert.Equal("", await _daemon.OkAsync("image", "save", "-o", file, "lab/web:1"));
        Assert.Equal("lab/web:1;", await File.ReadAllTextAsync(file));
        using (File.OpenHandle("/dev/null")) Assert.Equal("", await _daemon.OkAsync("image", "save", "-o", "/dev/null", "lab/web:1"));
        Assert.False(File.Exists("/dev/null.partial"));
        File.Delete(file);
        Assert.Contains("No such image", await _daemon.FailAsync("image", "save", "-o", file, "lab/none"), StringComparison.Ordinal);
        _daemon.Images.IsCutOff = true;
        Assert.Contains("a part has gone", await _daemon.FailAsync("image", "save", "-o", file, "lab/web:1"), StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(file)!, "saved.tar*"));
        _daemon.IsInputTerminal = true;
        Assert.Contains("cannot write an archive to a terminal", await _daemon.FailAsync("image", "save", "lab/web:1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shows_how_an_image_was_made()
    {
        Assert.Equal(
            "aaaaaaaaaaaa CMD run 0B\n<missing> COPY . /app 7B\n<missing>  100B\n",
            await _daemon.OkAsync("image", "history", "--format", "{{.ID}} {{.CreatedBy}} {{.Size}}", "lab/web:1"));
        Assert.StartsWith("IMAGE ", await _daemon.OkAsync("image", "history", "lab/web:1"), StringComparison.Ordinal);
        Assert.Equal("aaaaaaaaaaaa\n<missing>\n<missing>\n", await _daemon.OkAsync("image", "history", "-q", "lab/web:1"));
    }

    [Fact]
    public async Task Pulls_names_pushes_removes_and_prunes_images()
    {
        string digest = "sha256:" + new string('a', 64);
        Assert.Equal($"Digest: {digest}\nnginx:1\n", await _daemon.OkAsync("image", "pull", "nginx:1"));
        Assert.Equal("nginx:1\n", await _daemon.OkAsync("image", "pull", "-q", "nginx:1"));
        Assert.Contains("lab/none:1 cannot be pulled", await _daemon.FailAsync("image", "pull", "lab/none:1"), StringComparison.Ordinal);
        Assert.Equal("", await _daemon.OkAsync("image", "tag", "nginx:1", "registry.example.org/web:1"));
        Assert.Equal(("nginx:1", "registry.example.org/web:1"), _daemon.Images.Tagged);
        Assert.Equal($"Digest: {digest}\nregistry.example.org/web:1\n", await _daemon.OkAsync("image", "push", "registry.example.org/web:1"));
        Assert.Equal($"Untagged: a\nDeleted: {digest}\n", await _daemon.OkAsync("image", "rm", "a"));
        Assert.Equal("Deleted Images:\nnginx:1\n", await _daemon.OkAsync("image", "prune", "--force"));
        Assert.Equal($"Deleted Images:\nnginx:1\nlab/web:1\n{digest}\n", await _daemon.OkAsync("image", "prune", "--all", "--force"));
    }

    [Fact]
    public async Task Lists_images()
    {
        Assert.Equal(
            """
            REPOSITORY   TAG       IMAGE ID       CREATED       SIZE
            lab/web      1         aaaaaaaaaaaa   3 hours ago   1.42MB

            """,
            await _daemon.OkAsync("image", "ls"));
        Assert.Contains("   DIGEST  ", await _daemon.OkAsync("image", "ls", "--digests"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Filters_images()
    {
        await _daemon.OkAsync(
            "image", "ls", "-f", "reference=lab/*", "-f", "dangling=false", "-f", "label=a=b", "-f", "label!=c", "-f", "before=nginx",
            "-f", "since=db", "-f", "until=1970-01-02T00:00:00Z");
        Assert.Equal(
            new ImageFilter
            {
                References = { "lab/*" }, Labels = { "a=b" }, WithoutLabels = { "c" }, Dangling = false, Before = { "nginx" }, Since = { "db" },
                UntilTicks = DateTime.UnixEpoch.AddDays(1).Ticks,
            },
            _daemon.Images.Filter);
        await _daemon.OkAsync("image", "prune", "-f", "--filter", "label=a");
        Assert.Equal(new ImageFilter { Labels = { "a" } }, _daemon.Images.Filter);
        Assert.Contains("unknown key 'reference'", await _daemon.FailAsync("image", "prune", "--filter", "reference=a"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shows_an_image_without_a_name()
    {
        _daemon.Images.References[0] = FakeImages.Digest;
        Assert.Equal("<none>:<none> aaaaaaaaaaaa\n", await _daemon.OkAsync("image", "ls", "--format", "{{.Repository}}:{{.Tag}} {{.ID}}"));
    }

    [Theory]
    [InlineData("a machine pulls its own platform from a registry", "image", "pull", "--platform", "linux/arm64", "nginx:1")]
    [InlineData("use a separate command for each tag", "image", "push", "--all-tags", "lab/web")]
    [InlineData("a command ends when its client exits", "task", "exec", "-d", "web.1", "sh")]
    [InlineData("a command has the privileges of its container", "task", "exec", "--privileged", "web.1", "sh")]
    public async Task Says_why_a_flag_of_dockers_is_refused(string reason, params string[] command) =>
        Assert.Contains(reason, await _daemon.FailAsync(command), StringComparison.Ordinal);

    [Fact]
    public async Task Shows_what_is_owned_for_scripts()
    {
        Assert.Equal(
            "{\"tasks\":[\"t1\",\"t2\"],\"container_namespace\":\"cluster\"}\n", await _daemon.OkAsync("debug", "owned", "--format", "json"));
        Assert.Equal("t1\nt2\n", await _daemon.OkAsync("debug", "owned"));
    }

    [Fact]
    public async Task Shows_versions() => Assert.Equal("9.9\n", await _daemon.OkAsync("version", "--format", "{{.Server.Version}}"));

    [Fact]
    public async Task Says_what_to_do_when_no_daemon_runs()
    {
        CliResult result = await CliResult.OfAsync("--socket", "/nonexistent/d.sock", "service", "ls");
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith(
            "cluster: clusterd is not running on this machine: nothing listens at /nonexistent/d.sock; start it",
            result.Error,
            StringComparison.Ordinal);
        Assert.Equal(1, result.Error.Count(c => c == '\n'));
    }

    [Fact]
    public async Task A_socket_without_a_listener_means_a_stopped_daemon_also_in_a_backup_job()
    {
        string socket = Path.GetTempFileName();
        try
        {
            using StringWriter output = new(), error = new();
            CliContext context = new()
            {
                RawOutput = output,
                RawError = error,
                Environment = name => name == "CLUSTER_SOCKET" ? socket : null,
                IsDaemonInstalled = static () => false,
            };
            Assert.Equal(1, await CliProgram.RunAsync(["node", "ls"], context, CancellationToken.None));
            Assert.StartsWith("cluster: clusterd is not running on this machine", error.ToString(), StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(socket);
        }
    }

    [Theory]
    [InlineData(false, "'cluster context create NAME --identity FILE' gives access to a remote cluster")]
    [InlineData(true, "'cluster context use shop' selects a remote cluster")]
    public async Task Names_contexts_on_a_machine_that_is_no_node(bool hasContext, string way)
    {
        string home = Directory.CreateTempSubdirectory("cli-").FullName;
        try
        {
            string contexts = Directory.CreateDirectory(Path.Combine(home, "cluster", "contexts")).FullName;
            if (hasContext) await File.WriteAllTextAsync(Path.Combine(contexts, "shop.pem"), "");
            using StringWriter output = new(), error = new();
            CliContext context = new()
            {
                RawOutput = output,
                RawError = error,
                Environment = name => name switch { "XDG_CONFIG_HOME" => home, "CLUSTER_SOCKET" => Path.Combine(home, "d.sock"), _ => null },
                IsDaemonInstalled = static () => false,
            };
            Assert.Equal(1, await CliProgram.RunAsync(["node", "ls"], context, CancellationToken.None));
            Assert.StartsWith($"cluster: this machine is not a node (it has no clusterd): {way}", error.ToString(), StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(home, recursive: true);
        }
    }

    [Fact]
    public async Task Takes_an_empty_variable_for_none()
    {
        CliResult result = await CliResult.OfAsync(
            name => name switch { "CLUSTER_SOCKET" or "CLUSTER_CONTEXT" => "", "HOME" => "/nonexistent", _ => null }, "service", "ls");
        Assert.DoesNotContain("context", result.Error, StringComparison.Ordinal);
        Assert.Contains("/run/cluster/clusterd.sock", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("service")]
    [InlineData("node")]
    [InlineData("")]
    public async Task Shows_what_can_follow_a_noun(string noun)
    {
        CliResult result = await CliResult.OfAsync(noun.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        Assert.Contains(noun == "" ? "Setup commands:" : "Commands:", result.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("service update --replica 2 web", "unknown flag --replica: did you mean --replicas?")]
    [InlineData("service update --env A=b web", "unknown flag --env: did you mean --env-add?")]
    [InlineData("service update --wrong 2 web", "unknown flag --wrong;")]
    public async Task Names_the_flag_that_is_unknown_and_not_its_value(string line, string expected) =>
        Assert.Contains(expected, await _daemon.FailAsync(line.Split(' ')), StringComparison.Ordinal);

    [Theory]
    [InlineData("service lss", "unknown command 'lss': did you mean ls?; see 'cluster service --help'")]
    [InlineData("servcie ls", "unknown command 'servcie': did you mean service?; see 'cluster --help'")]
    [InlineData("service paint", "unknown command 'paint'; see 'cluster service --help'")]
    [InlineData("service create --replcas 2 web", "unknown flag --replcas: did you mean --replicas?; see 'cluster service create --help'")]
    public async Task Names_what_was_meant_by_a_typing_mistake(string line, string answer) =>
        Assert.Equal($"cluster: {answer}\n", await _daemon.FailAsync(line.Split(' ')));

    [Theory]
    [InlineData("swarm init --advertise-addr eth0", "unknown command 'swarm init': use 'cluster node init'")]
    [InlineData("swarm", "unknown command 'swarm': use 'cluster node'")]
    [InlineData("compose up -d", "unknown command 'compose up': use 'cluster stack deploy'")]
    [InlineData("build .", "unknown command 'build': use 'cluster image build'")]
    [InlineData("push nginx", "unknown command 'push': use 'cluster image push'")]
    [InlineData("pull nginx", "unknown command 'pull': use 'cluster image pull'")]
    [InlineData("history nginx", "unknown command 'history': use 'cluster image history'")]
    [InlineData("service exec web", "unknown command 'exec'")]
    public async Task Says_what_dockers_words_are_here(string line, string answer) =>
        Assert.StartsWith($"cluster: {answer}", await _daemon.FailAsync(line.Split(' ')), StringComparison.Ordinal);

    [Fact]
    public void Names_only_commands_that_there_are()
    {
        RootCommand root = CliRoot.Create(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null });
        foreach ((string word, string command) in DockerWords.Commands)
        {
            string[] words = command.Split(' ')[1..];
            Assert.Equal((command, 0), (command, root.Parse([.. words, "--help"]).UnmatchedTokens.Count));
            Assert.DoesNotContain(root.Subcommands, noun => noun.Name == word);
        }
    }
}
