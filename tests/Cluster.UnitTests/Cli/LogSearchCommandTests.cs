using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class LogSearchCommandTests : IAsyncLifetime
{
    private const string GoneTask = "0123456789abcdefghijklmno";

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(Records.Web());
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Filters_the_lines_of_an_older_manager_itself()
    {
        LogLine late = FakeLogs.Line(GoneTask, "Error (2)");
        late.AtTicks += TimeSpan.TicksPerHour;
        _daemon.Logs.Batches.Add(
            new LogBatch { Lines = { FakeLogs.Line(GoneTask, "fine"), FakeLogs.Line(GoneTask, "Error (1)"), late } }
        );
        Assert.Equal(
            "Error (1)\n",
            await _daemon.OkAsync(
                "service",
                "logs",
                "--raw",
                "--grep",
                "error (",
                "-iF",
                "--until",
                "2022-09-28T22:30:00Z",
                "web"
            )
        );
    }

    [Theory]
    [InlineData("service")]
    [InlineData("stack")]
    public async Task Shows_the_logs_of_a_removed_one_and_what_may_be_missing(string kind)
    {
        _daemon.Logs.Searches = true;
        Assert.Contains("old", await _daemon.FailAsync(kind, "logs", "old"), StringComparison.Ordinal);

        _daemon.Logs.Batches.Add(
            new LogBatch
            {
                Searched = true,
                HasRetained = true,
                Sources =
                {
                    new TaskLogSource
                    {
                        TaskId = GoneTask,
                        ServiceName = "old_db",
                        Slot = 2,
                    },
                },
                Lines = { FakeLogs.Line(GoneTask, "hello") },
                Warnings = { "node w2 is down" },
            }
        );
        CliResult result = await _daemon.RunAsync(kind, "logs", "old");
        Assert.Equal(
            (0, "old_db.2.0123456789ab@w1    | hello\n", "cluster: node w2 is down\n"),
            (result.ExitCode, result.Output, result.Error)
        );
    }

    [Fact]
    public async Task Asks_for_earlier_services_of_a_name_only_on_request()
    {
        await _daemon.OkAsync("service", "logs", "web");
        Assert.Empty(_daemon.Logs.Asked!.Search.Names);
        await _daemon.OkAsync("service", "logs", "--removed", "web");
        Assert.Equal("web", Assert.Single(_daemon.Logs.Asked.Search.Names));
    }

    [Theory]
    [InlineData("--grep pattern '(' is not a regular expression", "--grep", "(")]
    [InlineData("need --grep", "-i")]
    [InlineData("--until 2h is earlier than --since 1h", "--since", "1h", "--until", "2h")]
    public async Task Explains_bad_flags(string error, params string[] flags) =>
        Assert.Contains(error, await _daemon.FailAsync(["service", "logs", .. flags, "web"]), StringComparison.Ordinal);
}
