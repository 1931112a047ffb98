using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Insight;

/// <summary>Figures, timelines and the shell on the command line and in <c>cluster dashboard</c>.</summary>
public sealed class InsightClientTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Tasks.AddRange([Records.Task(1, 1, TaskState.Running), Records.Task(2, 2, TaskState.Running)]);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Service_ps_shows_the_timelines_of_the_filtered_tasks()
    {
        Assert.Equal(
            """
            ID             NAME      NODE      STEP        TIME                       AFTER     TOOK      DETAIL
            000000000000   web.2     w1        created     2026-03-01T12:00:00.000Z   0ms       20ms
                                               preparing   2026-03-01T12:00:00.020Z   20ms      1.50s
                                               healthy     2026-03-01T12:00:01.520Z   1.52s

            """,
            await _daemon.OkAsync("service", "ps", "--timeline", "--filter", "name=web.2", "web"));
        Assert.StartsWith(
            "web.1 created\nweb.1 preparing\n",
            await _daemon.OkAsync("service", "ps", "--timeline", "--format", "{{.Name}} {{.Step}}", "web"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stats_and_top_show_the_past()
    {
        CliResult stats = await _daemon.RunAsync("service", "stats", "--since", "24h", "web");
        Assert.Matches(@"\n2026-03-01 12:01 UTC +25.0% +2MB +0B / 1.5kB +0B / 0B +12.5 +0\n$", stats.Output);
        Assert.EndsWith("older version: w9\n", stats.Error, StringComparison.Ordinal);
        Assert.Equal(("web", 86400), (_daemon.Insight.Asked!.Service, _daemon.Insight.Asked.Seconds));
        await _daemon.OkAsync("top", "--since", "10m", "--node", "w1");
        Assert.Equal(("w1", ""), (_daemon.Insight.Asked.Node, _daemon.Insight.Asked.Service));
    }

    [Theory]
    [InlineData("top --since 25h", "nodes keep metrics for 24h")]
    [InlineData("top --since 2999-01-01", "is not in the past")]
    [InlineData("top --node w1", "--node needs --since")]
    [InlineData("service stats --since 1h", "--since needs a SERVICE")]
    [InlineData("service ps --timeline -q web", "cannot be used with --timeline")]
    public async Task Wrong_flags_are_explained(string command, string error) =>
        Assert.Contains(error, await _daemon.FailAsync(command.Split(' ')), StringComparison.Ordinal);

    [Fact]
    public async Task The_page_gets_figures_with_their_gaps()
    {
        await using RunningDashboard dashboard = await RunningDashboard.StartAsync(_daemon);
        Assert.Equal(
            """{"silent":["w9"],"notAsked":0,"from":1772366400000,"step":60000,"points":"""
                + """[null,{"cpus":0.25,"memory":2000000,"sent":1500,"requests":12.5},null]}""",
            await dashboard.Browser.GetStringAsync("figures?task=abc&seconds=3600"));
        Assert.Equal("abc", _daemon.Insight.Asked!.Task);
    }

    [Fact]
    public async Task A_shell_runs_only_after_a_post_with_its_key_and_ends_when_the_page_closes_it()
    {
        await using RunningDashboard dashboard = await RunningDashboard.StartAsync(_daemon);
        using StreamReader events = new(await dashboard.Browser.GetStreamAsync("shell"));
        string key = (string)(await RunningDashboard.ReadEventAsync(events, "key"))["key"]!;
        Assert.Equal(404, await PostAsync("""{"task":"web.1","columns":80,"rows":24}""", "guessed"));
        Assert.Equal(400, await PostAsync("""{"task":"web.1"}""", key));
        Assert.Equal(400, await PostAsync("""{"data":"not base64!"}""", key));
        Assert.Null(_daemon.Exec.Asked);

        Assert.Equal(200, await PostAsync("""{"task":"web.1","columns":100,"rows":30}""", key));
        Assert.Equal("in web.1\n", await OutputAsync());
        Assert.Equal(("sh", 100u, true),
            (_daemon.Exec.Asked!.Command[0], _daemon.Exec.Asked.Terminal.Columns, _daemon.Exec.Asked.Interactive));
        Assert.Equal(200, await PostAsync("""{"data":"bHM="}""", key));
        Assert.Equal("LS", await OutputAsync());

        Assert.Equal(200, await PostAsync("""{"close":true}""", key));
        using CancellationTokenSource patience = new(TimeSpan.FromMinutes(1));
        await events.ReadToEndAsync(patience.Token);
        Assert.Equal(404, await PostAsync("""{"data":"bHM="}""", key));

        async Task<int> PostAsync(string json, string with)
        {
            JsonObject given = JsonNode.Parse(json)!.AsObject();
            given["key"] = with;
            return (await dashboard.PostAsync("shell", given)).Status;
        }

        async Task<string> OutputAsync() => Encoding.UTF8.GetString(
            Convert.FromBase64String((string)(await RunningDashboard.ReadEventAsync(events, "output"))["data"]!));
    }
}
