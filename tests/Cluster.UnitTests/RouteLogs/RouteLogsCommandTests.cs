using System.Text.Json.Nodes;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using V1 = Cluster.Api.V1;

namespace Cluster.UnitTests.RouteLogs;

public sealed class RouteLogsCommandTests : IAsyncLifetime
{
    private static readonly V1.RouteLogEntry Entry = new()
    {
        AtTicks = 638_000_000_000_000_000,
        Node = "w1",
        NodeId = Records.W1,
        NextOffset = 70,
        Client = "192.0.2.7",
        Scheme = "https",
        Host = "a.org",
        Method = "GET",
        Path = "/a b",
        Protocol = "HTTP/2",
        Status = 400,
        Bytes = 16,
        DurationTicks = 12_340,
        UserAgent = "x\" \u001b[2J\n",
        Reason = "the URL is malformed",
    };

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Logs.RouteBatches.Add(new() { Entries = { Entry }, CaughtUp = true });
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Prints_what_a_visitor_sent_as_text()
    {
        Assert.Equal(
            """
            2022-09-28T22:13:20.000Z w1 192.0.2.7 400 GET https://a.org/a%20b HTTP/2 16B 1.2ms - - "x\" \u001b[2J\n" reason="the URL is malformed"

            """,
            await _daemon.OkAsync("route", "logs")
        );
        JsonNode json = JsonNode.Parse(await _daemon.OkAsync("route", "logs", "--format", "json"))!;
        Assert.Equal(
            (400, 1.234, Entry.UserAgent),
            ((int)json["Status"]!, (double)json["DurationMs"]!, (string)json["UserAgent"]!)
        );
    }

    [Fact]
    public async Task Resumes_after_the_loss_of_its_manager()
    {
        _daemon.Logs.RouteBatches.Add(new() { Entries = { new V1.RouteLogEntry(Entry) { Status = 502 } } });
        Assert.Equal(
            "400\n502\n",
            await _daemon.OkAsync(
                "route",
                "logs",
                "-f",
                "-n",
                "1",
                "--format",
                "{{.Status}}",
                "--status",
                "4xx,502",
                "a.org"
            )
        );
        V1.SubscribeRouteLogsRequest resumed = _daemon.Logs.AskedForRoutes!;
        Assert.Equal(
            (false, 70, "a.org"),
            (resumed.HasTail, (int)Assert.Single(resumed.Positions).Offset, resumed.Selection.Host)
        );
        Assert.Equal(["4xx", "502"], resumed.Selection.Statuses);
    }

    [Fact]
    public async Task Fails_if_a_node_could_not_be_read()
    {
        _daemon.Logs.RouteBatches[0] = new() { Incomplete = true, Warnings = { "node w2 does not respond" } };
        Assert.Contains("node w2 does not respond", await _daemon.FailAsync("route", "logs"));
    }

    [Theory]
    [InlineData("--status 50x", "status: '50x' is not a status such as")]
    [InlineData("--status 500-400", "status: '500-400'")]
    [InlineData("--tail 99999999999", "from 0 to 10000")]
    [InlineData("--since 1m --until 2m", "earlier than since")]
    [InlineData("--format yaml", "is not text, json or a template")]
    [InlineData("https://a.org/", "leave out the scheme")]
    public async Task Refuses_bad_input(string arguments, string error) =>
        Assert.Contains(error, await _daemon.FailAsync(["route", "logs", .. arguments.Split(' ')]));
}
