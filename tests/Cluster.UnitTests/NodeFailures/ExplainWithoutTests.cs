using Cluster.Api.V1;
using Cluster.Cli.NodeFailures;
using Cluster.Rpc;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.Manager;
using Cluster.UnitTests.Node.Lifecycle;
using Cluster.UnitTests.Scopes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.NodeFailures;

/// <summary>The command and its calls, with real managers that run no containers.</summary>
public sealed class ExplainWithoutTests
{
    [Fact]
    public async Task Reports_an_outage_with_exit_code_2_and_an_error_with_1()
    {
        await using NodeDaemon daemon = await NodeDaemon.StartAsync();
        await daemon.InitAsync();
        await AddJobsAsync(await TwoStacks.DeployAsync(daemon.Control));

        CliResult text = await ExplainAsync("--without", "self");
        Assert.Equal((2, ""), (text.ExitCode, text.Error));
        Assert.Contains("quorum: lost, with 0 of 1 managers (1 needed)", text.Output, StringComparison.Ordinal);
        Assert.Contains("service canary_job: stops", text.Output, StringComparison.Ordinal);

        const string Names = "--format={{.Outage}}{{range .Services}} {{.Name}}{{end}}";
        Assert.Equal("true staging_job\n", (await ExplainAsync("--without", "self", "staging", Names)).Output);
        Assert.Equal("true canary_job\n", (await ExplainAsync("canary_job", "--without", "self", Names)).Output);
        Assert.Equal(
            new(1, "", "cluster: no such node: w-9\n"),
            await ExplainAsync("--without", "self", "--without", "w-9")
        );

        Task<CliResult> ExplainAsync(params string[] flags) =>
            CliResult.OfAsync(["--socket", daemon.Socket, "explain", .. flags]);
    }

    [Theory]
    [InlineData("explain --without w1", "runs an older version")]
    [InlineData("explain --without w1 --nodes", "--nodes cannot be combined with --without")]
    [InlineData("explain --format yaml web", "is not text, json or a template")]
    [InlineData("explain", "name a SERVICE")]
    public async Task Says_why_it_refuses(string command, string error)
    {
        await using FakeDaemon daemon = await FakeDaemon.StartAsync();
        Assert.Contains(error, await daemon.FailAsync(command.Split(' ')), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_scoped_reader_sees_only_its_stacks_also_through_a_follower()
    {
        await using ScopedManager leader = await ScopedManager.StartAsync();
        await using RunningManager follower = await leader.Manager.AddAsync();
        await AddJobsAsync(leader.Stacks);
        await using RpcChannel channel = follower.Connect(await leader.Stacks.IssueAsync(UserRole.Reader));
        Forecasts.ForecastsClient scoped = new(channel);
        ForecastFailureRequest request = new() { Nodes = { leader.Manager.Node.Id.ToString() } };

        Assert.Equal("staging_job", Assert.Single((await scoped.ForecastFailureAsync(request)).Services).Name);
        ListFailurePointsResponse own = await scoped.ListFailurePointsAsync(new());
        Assert.Equal("staging_job", Assert.Single(own.Points[0].Services).Name);
        ListFailurePointsResponse all = await new Forecasts.ForecastsClient(leader.Root).ListFailurePointsAsync(new());
        Assert.Equal(2, all.Points[0].Services.Count);

        request.Stack = TwoStacks.Foreign;
        await ScopedManager.AssertDeniedAsync(
            scoped.ForecastFailureAsync(request),
            "no such stack",
            StatusCode.NotFound
        );
    }

    [Theory]
    [InlineData("fails-over", "replica", "fails over to w2, and loses 7s of writes (replicated every 10s)")]
    [InlineData(
        "unavailable",
        "backup",
        "unavailable; if the node does not return, loses 7s of writes (since the last backup)"
    )]
    public void Says_how_much_a_volume_loses(string effect, string source, string text)
    {
        VolumeForecast volume = new()
        {
            Name = "data",
            Node = "w1",
            Target = "w2",
            Effect = effect,
            Source = source,
            LostSeconds = 7,
            IntervalSeconds = 10,
        };
        Assert.Contains($"volume data on w1: {text}", ForecastText.Of(new() { Quorum = new(), Volumes = { volume } }));
    }

    /// <summary>Scheduled jobs need no agent to be affected: they do not start without quorum.</summary>
    private static async Task AddJobsAsync(TwoStacks stacks)
    {
        foreach (string stack in (string[])[TwoStacks.Own, TwoStacks.Foreign])
        {
            ServiceSpec job = TwoStacks.ServiceOf(stack, "job");
            job.Mode = ServiceMode.ReplicatedJob;
            job.Schedule = new() { Cron = "0 0 1 1 *" };
            await stacks.Root.CreateServiceAsync(new() { RequestId = TwoStacks.NextRequest, Spec = job });
        }
    }
}
