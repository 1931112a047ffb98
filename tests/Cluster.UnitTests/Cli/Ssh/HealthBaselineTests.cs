using Cluster.Api.V1;
using Cluster.Client.CommandLine;
using Cluster.Client.Connection;
using Cluster.Client.Ssh;
using Cluster.Setup.Maintenance;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Cli.Ssh;

/// <summary>A first command has restarted w1, after which a service runs one of its two tasks.</summary>
public sealed class HealthBaselineTests : IAsyncLifetime
{
    private readonly CliContext _context = new() { RawOutput = TextWriter.Null, RawError = TextWriter.Null };
    private readonly ManagerPool _managers = new();
    private readonly ServiceCounts _counts = new() { Running = 2, Desired = 2 };
    private FakeDaemon _daemon = null!;
    private DaemonConnection _connection = null!;

    public async Task InitializeAsync()
    {
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Control.KeepsFiles = true;
        _daemon.Control.Services.Add(Records.Web());
        _daemon.Control.Counts.Add(_counts);
        _connection = new DaemonConnection(_context, _daemon.Socket);
        _managers.Add(_connection);
        await (await LoadAsync()).BeginAsync("w1", CancellationToken.None);
        _counts.Running = 1;
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
    }

    public async Task DisposeAsync()
    {
        _connection.Dispose();
        await _daemon.DisposeAsync();
    }

    [Fact]
    public async Task The_next_command_restarts_no_other_node_until_the_service_has_recovered()
    {
        HealthBaseline resumed = await LoadAsync();

        CliException refusal = await Assert.ThrowsAsync<CliException>(() =>
            resumed.BeginAsync("w2", CancellationToken.None)
        );
        Assert.Contains("service web has 1 running tasks, and had 2", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("--accept-degraded", refusal.Message, StringComparison.Ordinal);

        _counts.Running = 2;
        await resumed.BeginAsync("w2", CancellationToken.None);
        Assert.Equal("w2", (await LoadAsync()).UnfinishedNode);
    }

    [Fact]
    public async Task It_may_repeat_the_unfinished_node_and_then_expects_the_former_tasks()
    {
        HealthBaseline resumed = await LoadAsync();

        await resumed.BeginAsync("w1", CancellationToken.None);

        Assert.Equal(2, Assert.Single(resumed.Services).Running);
    }

    [Fact]
    public async Task It_continues_if_the_service_was_scaled_down()
    {
        _counts.Desired = 1;

        await (await LoadAsync()).WaitForEarlierAsync(CancellationToken.None);

        Assert.Empty(_daemon.Control.Files);
    }

    [Fact]
    public async Task It_continues_if_the_user_accepts_the_damage()
    {
        HealthBaseline resumed = await LoadAsync(acceptsDegraded: true);

        await resumed.BeginAsync("w2", CancellationToken.None);

        Assert.Equal(1, Assert.Single((await LoadAsync()).Services).Running);
    }

    private async Task<HealthBaseline> LoadAsync(bool acceptsDegraded = false)
    {
        RestartGuard guard = new(_context, _managers, TimeSpan.Zero) { AcceptsDegraded = acceptsDegraded };
        HealthBaseline baseline = new(_context, _managers, guard);
        await baseline.LoadAsync(CancellationToken.None);
        return baseline;
    }
}
