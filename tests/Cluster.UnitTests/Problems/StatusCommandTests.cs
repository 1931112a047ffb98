using System.Text.Json.Nodes;
using Cluster.Api.Codec;
using Cluster.Api.V1;
using Cluster.Model.Time;
using Cluster.UnitTests.Cli.Dashboard;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Problems;

/// <summary><c>status</c>, <c>explain</c> and the dashboard's server show the list that a manager gives them.</summary>
public sealed class StatusCommandTests : IAsyncLifetime
{
    private readonly GetStatusResponse _status = new()
    {
        Managers =
        {
            new ManagerSummary
            {
                Name = "m1",
                Leader = true,
                Voter = true,
                Reachable = true,
            },
            new ManagerSummary
            {
                Name = "m2",
                Voter = true,
                Reachable = false,
            },
        },
        SpareManagers = 0,
        Nodes = new()
        {
            Total = 4,
            Ready = 2,
            Drained = 1,
        },
        Services =
        {
            new ServiceTotals
            {
                Services = 2,
                Complete = 1,
                TasksWanted = 5,
                TasksRunning = 4,
            },
        },
    };

    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Status.Answer = _status;
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Folds_consequences_under_their_cause()
    {
        _status.Problems.Add([Samples.NodeDown.ToProto(), Samples.Consequence.ToProto(), Samples.Expected.ToProto()]);
        IEnumerable<string> lines = Cluster.Cli.Problems.StatusText.Of(new(_status), ClusterTime.FromUtc(Samples.Now));
        Assert.Equal(
            """
            Managers: m1 (leader), m2 (unreachable); none may fail
            Nodes:    2 of 4 ready, 1 drained
            Services: 1 of 2 have all their tasks; 4 of 5 tasks running

            CRITICAL  node w1 is down (for 5 minutes)
                      it sends no heartbeats
                      - service web runs 1 of 2 tasks
                      next: cluster node ps w1

            EXPECTED  node w2 is down (a problem if it lasts 10 minutes more)
                      it sends no heartbeats
                      next: cluster node ps w2

            1 problem needs attention.
            """,
            string.Join('\n', lines)
        );

        CliResult result = await _daemon.RunAsync("status", "--format", "json");
        JsonNode json = JsonNode.Parse(result.Output)!;
        Assert.Equal((1, "critical"), (result.ExitCode, (string?)json["Status"]));
        Assert.Equal(Samples.NodeDown.Id, (string?)json["Problems"]![1]!["CausedBy"]);
    }

    [Fact]
    public async Task Succeeds_only_if_all_is_known_to_be_well()
    {
        Assert.EndsWith("\nNo problems.\n", await _daemon.OkAsync("status"), StringComparison.Ordinal);
        _status.Problems.Add(Samples.Expected.ToProto());
        Assert.Equal("ok\n", await _daemon.OkAsync("status", "--format", "{{.Status}}"));

        _status.Unknowns.Add("no metrics of w3");
        CliResult result = await _daemon.RunAsync("status");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("UNKNOWN   no metrics of w3\n", result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("No problems", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_that_an_older_manager_has_no_list()
    {
        _daemon.Status.Answer = null;
        Assert.Contains("older version", await _daemon.FailAsync("status"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Explain_names_the_problem_of_a_service_and_its_cause()
    {
        _daemon.Control.Services.Add(Records.Web(1));
        _status.Problems.Add([Samples.NodeDown.ToProto(), Samples.Consequence.ToProto()]);
        Assert.Contains(
            "  problem: service web runs 1 of 2 tasks, because node w1 is down\n    next: cluster node ps w1\n",
            await _daemon.OkAsync("explain", "web"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_dashboard_streams_the_list()
    {
        _status.Problems.Add(Samples.NodeDown.ToProto());
        await using RunningDashboard dashboard = await RunningDashboard.StartAsync(_daemon);
        using StreamReader live = new(await dashboard.Browser.GetStreamAsync(new Uri("live", UriKind.Relative)));
        JsonNode status = await RunningDashboard.ReadEventAsync(live, "status");
        Assert.Equal("node w1 is down", (string?)status["problems"]![0]!["summary"]);

        _daemon.Status.Answer = null;
        status = await RunningDashboard.ReadEventAsync(live, "status");
        Assert.Contains("older version", (string?)status["unknowns"]![0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_dashboard_streams_the_health_of_services_that_change()
    {
        _daemon.Control.Services.Add(Records.Web(1));
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 1 });
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Rejected, error: "no such image"));
        await using RunningDashboard dashboard = await RunningDashboard.StartAsync(_daemon);
        using StreamReader live = new(await dashboard.Browser.GetStreamAsync(new Uri("live", UriKind.Relative)));
        JsonNode health = (await RunningDashboard.ReadEventAsync(live, "state"))["health"]![0]!;
        Assert.Equal(
            ("notrunning", "no such image"),
            ((string?)health["condition"], (string?)health["faults"]![0]!["detail"])
        );

        _daemon.Watch.Send(
            new WatchBatch
            {
                Version = 10,
                Events =
                {
                    new WatchEvent { Deleted = true, Task = _daemon.Control.Tasks[0] },
                },
            }
        );
        Assert.Equal("starting", (string?)(await RunningDashboard.ReadEventAsync(live, "health"))[0]!["condition"]);
    }
}
