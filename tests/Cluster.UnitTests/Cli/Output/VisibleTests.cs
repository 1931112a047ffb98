using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.Client.Output;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Output;

/// <summary>
/// Machines, containers and other people choose names, errors and labels: whoever lists them sees what is in them, and the terminal obeys none of it.
/// </summary>
public sealed class VisibleTests : IAsyncLifetime
{
    /// <summary>Clears the screen, in both forms, turns the direction, and begins another line.</summary>
    private const string Evil = "x\e[2J\u009b2J\u202e\r\nw9\tReady";

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, Evil));
        Service web = Records.Web(replicas: 1);
        web.Spec.Labels["about"] = Evil;
        _daemon.Control.Services.Add(web);
        _daemon.Control.Counts.Add(new ServiceCounts());
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Rejected, error: Evil));
        WatchEvent joined = new() { Node = _daemon.Control.Nodes[0] };
        _daemon.Watch.Send(new WatchBatch { Version = 2, ClusterTimeTicks = Records.Ago(default), Events = { joined } });
        _daemon.Watch.End();
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData("node ls")]
    [InlineData("node ls --format {{.Hostname}}")]
    [InlineData($"node inspect --pretty {Records.W1}")]
    [InlineData("service ps --no-trunc web")]
    [InlineData("service inspect --pretty web")]
    [InlineData("events")]
    [InlineData("events --format {{.Actor}}")]
    public async Task Shows_what_would_command_a_terminal(string line)
    {
        string output = await _daemon.OkAsync(line.Split(' '));
        Assert.DoesNotContain(output, c => (char.IsControl(c) && c is not ('\n' or '\t')) || c == '\u202e');
        Assert.Contains(@"x\u001b[2J\u009b2J\u202e", output, StringComparison.Ordinal);
        Assert.DoesNotContain("\nw9", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keeps_json_as_it_is_meant()
    {
        string output = await _daemon.OkAsync("service", "inspect", "web");
        Assert.DoesNotContain(output, c => (char.IsControl(c) && c != '\n') || c == '\u202e');
        Assert.Equal(Evil, (string?)JsonNode.Parse(output)![0]!["Spec"]!["Labels"]!["about"]);
    }

    [Fact]
    public async Task Keeps_lines_where_one_value_is_asked_for()
    {
        string label = await _daemon.OkAsync("service", "inspect", "--format", "{{index .Spec.Labels \"about\"}}", "web");
        Assert.Equal("x\\u001b[2J\\u009b2J\\u202e\\u000d\nw9\tReady\n", label);
    }

    [Fact]
    public async Task Sends_what_containers_print_as_it_is_but_not_who_printed_it()
    {
        LogLine line = FakeLogs.Line(_daemon.Control.Tasks[0].Id, "\e[1mbold\n");
        _daemon.Logs.Batches.Add(new LogBatch { Lines = { line }, Notes = { $"node {Evil} is down" } });
        CliResult result = await _daemon.RunAsync("service", "logs", "web");
        Assert.Equal(@"web.1.000000000000@x\u001b[2J\u009b2J\u202e\u000d\nw9\tReady    | " + "\e[1mbold\n", result.Output);
        Assert.Equal(@"cluster: node x\u001b[2J\u009b2J\u202e\u000d\nw9\tReady is down" + "\n", result.Error);
    }

    [Theory]
    [InlineData("plain, größer, 東京 🙂", "plain, größer, 東京 🙂")]
    [InlineData("a\tb\n", @"a\tb\n")]
    [InlineData("\0\u007f\u2066", @"\u0000\u007f\u2066")]
    public void Shows_a_value_within_its_line(string value, string shown) => Assert.Equal(shown, Visible.Value(value));
}
