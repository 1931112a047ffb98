using System.CommandLine;
using System.Net.Sockets;
using Cluster.Api.V1;
using Cluster.Cli.CommandLine;
using Cluster.Cli.Completion;
using Cluster.Client.CommandLine;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class CompletionTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Counts.Add(new ServiceCounts());
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        _daemon.Control.Networks.Add(Records.Network("back"));
        _daemon.Control.Files.Add(Records.File(FileKind.Secret, "password"));
        _daemon.Control.Files.Add(Records.File(FileKind.Config, "site.conf"));
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData("cluster serv", "service")]
    [InlineData("cluster service ", "create")]
    [InlineData("cluster service ls --q", "--quiet")]
    [InlineData("cluster service rm w", "web")]
    [InlineData("cluster service scale w", "web=")]
    [InlineData("cluster node inspect ", "w1")]
    [InlineData("cluster node inspect s", "self")]
    [InlineData("cluster node update w", "w1")]
    [InlineData("cluster node ps w", "w1")]
    [InlineData("cluster network rm b", "back")]
    [InlineData("cluster secret inspect ", "password")]
    [InlineData("cluster config rm s", "site.conf")]
    [InlineData("cluster image save ", "docker.io/lab/web:1")]
    [InlineData("cluster help service cr", "create")]
    [InlineData("cluster service create -p 80 --net", "--network")]
    [InlineData("cluster service create --env A=b --mount type=volume --constraint a==b --repl", "--replicas")]
    [InlineData("cluster run --env A=b --net", "--network")]
    [InlineData("cluster run -p 80:80 ", "docker.io/lab/web:1")]
    [InlineData("cluster service create --network b", "back")]
    [InlineData("cluster service create --network=b", "--network=back")]
    [InlineData("cluster service create --secret ", "password")]
    [InlineData("cluster node update --availability ", "drain")]
    [InlineData("cluster service update --update-order=s", "--update-order=start-first")]
    [InlineData("cluster task exec ", "web.1")]
    [InlineData("cluster exec w", "web.1")]
    [InlineData("cluster logs w", "web")]
    public async Task Offers_what_can_stand_there(string line, string offered)
    {
        CliResult result = await CompleteAsync(_daemon.Socket, line, new Patience(Timeout.InfiniteTimeSpan));
        Assert.Contains(offered, result.Output.Split('\n'));
    }

    /// <summary>Not flags among names, nor the words of another system, nor what belongs to a program.</summary>
    [Theory]
    [InlineData("cluster service scale ", "--")]
    [InlineData("cluster service ls -", "/h")]
    [InlineData("cluster service ls -", "/?")]
    [InlineData("cluster run lab/web:1 --net", "--network")]
    [InlineData("cluster task exec web.1 ls --us", "--user")]
    [InlineData("cluster servcie ", "ls")]
    public async Task Offers_nothing_else(string line, string offered)
    {
        CliResult result = await CompleteAsync(_daemon.Socket, line, new Patience(Timeout.InfiniteTimeSpan));
        Assert.DoesNotContain(result.Output.Split('\n'), one => one.StartsWith(offered, StringComparison.Ordinal));
    }

    [Fact]
    public void Knows_values_of_flags_that_there_are()
    {
        RootCommand root = CliRoot.Create(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null });
        HashSet<string> flags = [.. AllOptions(root)];
        Assert.Empty(CompletionValues.Words.Keys.Where(name => name.StartsWith("--", StringComparison.Ordinal) && !flags.Contains(name)));
    }

    private static IEnumerable<string> AllOptions(Command command) =>
        [.. command.Options.Select(static option => option.Name), .. command.Subcommands.SelectMany(AllOptions)];

    [Fact]
    public async Task Offers_no_name_that_would_command_the_terminal()
    {
        _daemon.Control.Nodes.Add(Records.Node(Records.M1, "w2\nrm"));
        CliResult result = await CompleteAsync(_daemon.Socket, "cluster node inspect ", new Patience(Timeout.InfiniteTimeSpan));
        Assert.Contains("w1", result.Output.Split('\n'));
        Assert.DoesNotContain("rm", result.Output.Split('\n'));
    }

    [Fact]
    public async Task Waits_300_ms_for_a_daemon_that_does_not_answer()
    {
        string path = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "silent.sock");
        using Socket silent = Listen(path);
        Patience timeout = new(TimeSpan.Zero);

        CliResult result = await CompleteAsync(path, "cluster service rm ", timeout);
        Assert.DoesNotContain("web", result.Output, StringComparison.Ordinal);
        Assert.Empty(result.Error);
        Assert.Equal(TimeSpan.FromMilliseconds(300), timeout.Asked);
    }

    [Fact]
    public async Task The_help_of_every_command_asks_nobody()
    {
        string path = Path.Combine(Path.GetDirectoryName(_daemon.Socket)!, "silent.sock");
        using Socket silent = Listen(path);
        List<string[]> commands = [.. Commands(CliRoot.Create(new CliContext { RawOutput = TextWriter.Null, RawError = TextWriter.Null }), [])];
        Assert.Contains(commands, command => command is ["service", "rm"]);
        foreach (string[] command in commands)
        {
            CliResult help = await CliResult.OfAsync(["--socket", path, .. command, "--help"]);
            Assert.Equal((0, ""), (help.ExitCode, help.Error));
            Assert.False(silent.Poll(0, SelectMode.SelectRead), $"{string.Join(' ', command)} --help has called");
            if (command is ["service", "rm"]) Assert.Contains("rm [options] SERVICE...", help.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Offers_no_flag_that_is_not_built()
    {
        const string line = "cluster service create --";
        CliResult result = await CliResult.OfAsync(_ => null, $"[suggest:{line.Length}]", line);
        Assert.Contains("--replicas", result.Output.Split('\n'));
        Assert.DoesNotContain("--with-registry-auth", result.Output.Split('\n'));
    }

    [Fact]
    public async Task Offers_nothing_when_nobody_answers()
    {
        const string line = "cluster node inspect ";
        CliResult result = await CompleteAsync("/nowhere", line, TimeProvider.System);
        Assert.DoesNotContain("w1", result.Output, StringComparison.Ordinal);
        Assert.Empty(result.Error);
    }

    [Theory]
    [InlineData("bash", "complete -o default -F _cluster_complete cluster")]
    [InlineData("zsh", "compdef _cluster cluster")]
    [InlineData("fish", "complete -c cluster")]
    public async Task Prints_what_the_shell_runs(string shell, string text) =>
        Assert.Contains(text, await _daemon.OkAsync("completion", shell), StringComparison.Ordinal);

    [Fact]
    public async Task Refuses_a_shell_that_it_does_not_know() =>
        Assert.Contains("you can use bash, zsh and fish", await _daemon.FailAsync("completion", "tcsh"), StringComparison.Ordinal);

    private static Task<CliResult> CompleteAsync(string socket, string line, TimeProvider time) =>
        CliResult.OfAsync(name => name == "CLUSTER_SOCKET" ? socket : null, secret: null, [$"[suggest:{line.Length}]", line], time: time);

    /// <summary>Connections are taken, and nothing is answered.</summary>
    private static Socket Listen(string path)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(path));
        socket.Listen();
        return socket;
    }

    private static IEnumerable<string[]> Commands(Command command, string[] path) =>
        [path, .. command.Subcommands.SelectMany(verb => Commands(verb, [.. path, verb.Name]))];

    /// <summary>The machine's time, but whoever waits does so as long as the test wants.</summary>
    private sealed class Patience(TimeSpan wait) : TimeProvider
    {
        public TimeSpan Asked { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Asked = dueTime;
            return System.CreateTimer(callback, state, wait, period);
        }
    }
}
