using System.Formats.Tar;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

/// <summary>What fingers type that know Docker.</summary>
public sealed class DockerHabitTests : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("habits-");
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Counts.Add(new ServiceCounts());
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
    }

    public async Task DisposeAsync()
    {
        await _daemon.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Help_is_a_command_too()
    {
        Assert.Equal(await _daemon.OkAsync("service", "create", "--help"), await _daemon.OkAsync("help", "service", "create"));
        Assert.Equal(await _daemon.OkAsync("--help"), await _daemon.OkAsync("help"));
        Assert.Contains("unknown command 'servcie'", await _daemon.FailAsync("help", "servcie"), StringComparison.Ordinal);
        Assert.Contains("unknown command 'servcie'", await _daemon.FailAsync("servcie", "--help"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backup", "restore", "--age-key-file <", "age-keygen")]
    [InlineData("context", "create", "--identity <", "written by")]
    [InlineData("context", "create", "--host <", "in the file")]
    public async Task Help_lists_a_flag_once_with_the_meaning_that_it_has_there(string noun, string verb, string flag, string meaning)
    {
        string[] lines = (await _daemon.OkAsync(noun, verb, "--help")).Split('\n');
        Assert.Contains(meaning, Assert.Single(lines, line => line.Contains(flag, StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(999)]
    public async Task Flags_after_the_image_are_the_containers_however_many_come_before(int count)
    {
        string[] flags = [.. Enumerable.Range(0, count).SelectMany(static i => (string[])["--env", $"A{i}=b"])];
        await _daemon.OkAsync(["service", "create", "--detach", .. flags, "lab/web:1", "-dt", "--env", "--", "x"]);
        ContainerSpec container = Assert.IsType<CreateServiceRequest>(_daemon.Control.Changes[^1]).Spec.Container;
        Assert.Equal(["-dt", "--env", "--", "x"], container.Args);
        Assert.Equal(count, container.Env.Count);
    }

    [Fact]
    public async Task Logs_and_exec_take_services_and_tasks()
    {
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { FakeLogs.Line(_daemon.Control.Tasks[0].Id, "hello\n") } });
        Assert.Contains("hello", await _daemon.OkAsync("logs", "web"), StringComparison.Ordinal);
        await _daemon.OkAsync("exec", "web", "ls");
        Assert.Equal("web.1", _daemon.Exec.Asked!.TaskId);
        await _daemon.OkAsync("exec", "web.1", "ls");
        Assert.Equal("web.1", _daemon.Exec.Asked.TaskId);
        await _daemon.OkAsync("top", "web.1");
        Assert.True(_daemon.Exec.Asked.ListProcesses);
        _daemon.Control.Tasks.Add(Records.Task(2, 2, TaskState.Running));
        string several = await _daemon.FailAsync("exec", "web", "ls");
        Assert.Contains("web is a service with 2 tasks: name one of them, such as web.1", several, StringComparison.Ordinal);
    }

    /// <summary>With this clock, the two seconds that a mere hint may take are over before a call begins.</summary>
    [Fact]
    public async Task Exec_finds_a_service_though_the_manager_is_slow()
    {
        _daemon.Time = new Manager.SetClock { Ahead = TimeSpan.FromSeconds(-3) };
        await _daemon.OkAsync("exec", "web", "ls");
        Assert.Equal("web.1", _daemon.Exec.Asked!.TaskId);
    }

    [Theory]
    [InlineData("web is a service: 'cluster service rm web' removes it", "rm", "web")]
    [InlineData("web is a service: 'cluster service scale web=0' stops its tasks", "stop", "web")]
    [InlineData("web is a service: 'cluster service inspect web' shows it", "inspect", "web")]
    [InlineData("No such container: nothing", "rm", "nothing")]
    public async Task Names_the_command_that_was_meant(string answer, params string[] arguments) =>
        Assert.Contains(answer, await _daemon.FailAsync(arguments), StringComparison.Ordinal);

    [Fact]
    public async Task Creates_now_and_starts_later()
    {
        string id = (await _daemon.OkAsync("create", "--name", "later", "--entrypoint", "exit 3", "lab/web:1")).Trim();
        Assert.Equal("created\n", await _daemon.OkAsync("inspect", "-f", "{{.State.Status}}", id));
        Assert.Equal(3, (await _daemon.RunAsync("start", "-a", "later")).ExitCode);
        _daemon.Input = "hello";
        await _daemon.OkAsync("create", "-i", "--name", "shouts", "--entrypoint", "shout", "lab/web:1");
        Assert.Equal("HELLO", await _daemon.OkAsync("start", "-ai", "shouts"));
    }

    [Fact]
    public async Task Shows_ports_sizes_and_use()
    {
        await _daemon.OkAsync("run", "-d", "--name", "web2", "-p", "127.0.0.1:8080:80", "lab/web:1");
        Assert.Equal("80/tcp -> 127.0.0.1:8080\n", await _daemon.OkAsync("port", "web2"));
        Assert.Equal("127.0.0.1:8080\n", await _daemon.OkAsync("port", "web2", "80"));
        Assert.Contains("no port 81/tcp of web2 is published", await _daemon.FailAsync("port", "web2", "81"), StringComparison.Ordinal);
        Assert.Contains("2kB (virtual 4MB)", await _daemon.OkAsync("ps", "-s"), StringComparison.Ordinal);
        Assert.Equal("2kB (virtual 4MB)\n", await _daemon.OkAsync("ps", "--format", "{{.Size}}"));
        Assert.Contains("\"SizeRw\": 2000", await _daemon.OkAsync("inspect", "-s", "web2"), StringComparison.Ordinal);
        Assert.StartsWith("web2 ", await _daemon.OkAsync("stats", "--no-stream", "--format", "{{.Name}} {{.PIDs}}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pauses_and_removes_what_does_not_run()
    {
        await _daemon.OkAsync("run", "-d", "--name", "runs", "lab/web:1");
        await _daemon.OkAsync("create", "--name", "made", "lab/web:1");
        Assert.Equal("runs\n", await _daemon.OkAsync("pause", "runs"));
        Assert.Equal("paused\n", await _daemon.OkAsync("inspect", "-f", "{{.State.Status}}", "runs"));
        await _daemon.OkAsync("unpause", "runs");
        Assert.StartsWith("Deleted Containers:\n", await _daemon.OkAsync("container", "prune", "-f"), StringComparison.Ordinal);
        Assert.Equal("runs\n", await _daemon.OkAsync("ps", "-a", "--format", "{{.Names}}"));
    }

    [Fact]
    public async Task Prunes_all_kinds_at_once()
    {
        await _daemon.OkAsync("create", "--name", "made", "lab/web:1");
        string shown = await _daemon.OkAsync("system", "prune", "-f");
        Assert.Contains("Deleted Containers:", shown, StringComparison.Ordinal);
        Assert.Contains("Deleted Images:", shown, StringComparison.Ordinal);
        Assert.Equal("", await _daemon.OkAsync("ps", "-aq"));
        Assert.Contains("nothing was removed", await _daemon.FailAsync("system", "prune"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Prunes_nothing_here_when_a_cluster_elsewhere_is_meant()
    {
        await _daemon.OkAsync("create", "--name", "made", "lab/web:1");
        CliResult result = await CliResult.OfAsync(
            name => name == "CLUSTER_SOCKET" ? _daemon.Socket : null, "--identity", "/nonexistent", "system", "prune", "-f");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("a remote cluster", result.Error, StringComparison.Ordinal);
        Assert.Equal("made\n", await _daemon.OkAsync("ps", "-a", "--format", "{{.Names}}"));
    }

    [Fact]
    public async Task Follows_a_drained_node_to_its_new_name()
    {
        _daemon.Control.Tasks.Clear();
        CliResult result = await _daemon.RunAsync("node", "update", "--name", "old", "--availability", "drain", "--wait", "w1");
        Assert.Equal((0, "w1\n", "old is drained\n"), (result.ExitCode, result.Output, result.Error));
    }

    [Fact]
    public async Task Waits_until_a_drained_node_is_empty()
    {
        _daemon.Control.Tasks.Clear();
        CliResult result = await _daemon.RunAsync("node", "update", "--availability", "drain", "--wait", "w1");
        Assert.Equal((0, "w1\n", "w1 is drained\n"), (result.ExitCode, result.Output, result.Error));
        Assert.Contains("requires --availability drain", await _daemon.FailAsync("node", "update", "--wait", "w1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lists_the_tasks_of_all_services() =>
        Assert.Equal("web.1\n", await _daemon.OkAsync("task", "ls", "--format", "{{.Name}}"));

    [Theory]
    [InlineData("web:/etc/hosts", "web", "/etc/hosts")]
    [InlineData("./a:b", "", "./a:b")]
    [InlineData("/a:b", "", "/a:b")]
    [InlineData("file", "", "file")]
    public void Tells_paths_from_containers(string text, string container, string path)
    {
        Cluster.Cli.Containers.Copying.CopyPlace place = Cluster.Cli.Containers.Copying.CopyPlace.Parse(text);
        Assert.Equal((container, path), (place.Container, place.Path));
    }

    [Fact]
    public async Task What_is_copied_comes_to_its_place_with_links_and_hidden_files()
    {
        string source = Path.Combine(_directory.FullName, "source"), target = Path.Combine(_directory.FullName, "target");
        Directory.CreateDirectory(Path.Combine(source, ".hidden"));
        await File.WriteAllTextAsync(Path.Combine(source, ".hidden", "key"), "secret");
        File.CreateSymbolicLink(Path.Combine(source, "link"), "/etc");
        using MemoryStream archive = new();
        await Cluster.Cli.Containers.Copying.LocalArchive.WriteAsync(source, "source", archive, keepsOwners: false, CancellationToken.None);
        archive.Position = 0;
        await new Cluster.Cli.Containers.Copying.ArchiveReceiver(target, skipped: 1, keepsOwners: false).UnpackAsync(archive, CancellationToken.None);
        Assert.Equal("secret", await File.ReadAllTextAsync(Path.Combine(target, ".hidden", "key")));
        Assert.Equal("/etc", new FileInfo(Path.Combine(target, "link")).LinkTarget);
    }

    [Fact]
    public async Task No_archive_writes_through_its_own_links()
    {
        string outside = Path.Combine(_directory.FullName, "outside"), target = Path.Combine(_directory.FullName, "target");
        Directory.CreateDirectory(outside);
        using MemoryStream archive = new();
        await using (TarWriter writer = new(archive, leaveOpen: true))
        {
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.Directory, "d/"));
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.SymbolicLink, "d/link") { LinkName = outside });
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.Directory, "d/link/"));
            await writer.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, "d/link/file") { DataStream = new MemoryStream([1]) });
        }

        archive.Position = 0;
        Cluster.Cli.Containers.Copying.ArchiveReceiver receiver = new(target, skipped: 1, keepsOwners: false);
        await Assert.ThrowsAnyAsync<Exception>(() => receiver.UnpackAsync(archive, CancellationToken.None));
        Assert.Empty(Directory.EnumerateFileSystemEntries(outside));
    }
}
