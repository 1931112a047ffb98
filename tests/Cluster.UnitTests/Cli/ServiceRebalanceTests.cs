using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli;

public sealed class ServiceRebalanceTests : IAsyncLifetime
{
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Moves.Add(new TaskMove
        {
            ServiceId = Records.ServiceId, Service = "web", Slot = 2, FromNode = "m1", ToNode = "w1", Reason = "m1 has 2 tasks of web, w1 has 0",
        });
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Fact]
    public async Task Says_without_a_change_which_task_would_go_where_and_why()
    {
        string[] lines = (await _daemon.OkAsync("service", "rebalance", "--dry-run")).Split('\n');
        Assert.Matches("^TASK +FROM +TO +WHY$", lines[0]);
        Assert.Matches("^web.2 +m1 +w1 +m1 has 2 tasks of web, w1 has 0$", lines[1]);
        Assert.Empty(_daemon.Control.Changes);
    }

    [Fact]
    public async Task Moves_the_tasks_of_the_services_that_are_named()
    {
        Assert.Equal("web.2 w1\n", await _daemon.OkAsync("service", "rebalance", "--detach", "--format", "{{.Name}} {{.To}}", "web"));
        Assert.Equal(["web"], Assert.IsType<RebalanceRequest>(Assert.Single(_daemon.Control.Changes)).Services);
    }

    [Fact]
    public async Task Changes_nothing_when_all_tasks_are_in_their_places()
    {
        _daemon.Control.Moves.Clear();
        CliResult result = await _daemon.RunAsync("service", "rebalance");
        Assert.Equal((0, "", "Nothing to move: tasks are where the scheduler would put them now.\n"), (result.ExitCode, result.Output, result.Error));
        Assert.Empty(_daemon.Control.Changes);
    }
}
