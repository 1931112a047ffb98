using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Releases;

/// <summary><c>stack deploy</c> ends with the leader's verdict on revision 2, although the service runs all the time.</summary>
public sealed class ReleaseWaiterTests : IAsyncLifetime
{
    private const string StackId = "00000000000000000000000k1";

    private readonly Service _web = Records.Web(1);
    private FakeDaemon _daemon = null!;

    public async Task InitializeAsync()
    {
        _web.Spec.Labels["com.docker.stack.namespace"] = "app";
        _daemon = await FakeDaemon.StartAsync();
        _daemon.Input = "services: {web: {image: 'web:2'}}";
        _daemon.Control.Nodes.Add(Records.Node(Records.W1, "w1"));
        _daemon.Control.Services.Add(_web);
        _daemon.Control.Counts.Add(new ServiceCounts { Desired = 1 });
        _daemon.Control.Tasks.Add(Records.Task(1, 1, TaskState.Running));
        _daemon.Control.StackRevision = new() { Number = 2 };
        _daemon.Control.BegunRelease = ReleaseOf(ReleaseState.Deploying);
    }

    public async Task DisposeAsync() => await _daemon.DisposeAsync();

    [Theory]
    [InlineData(ReleaseState.Succeeded, 0, "succeeded")]
    [InlineData(ReleaseState.Failed, 1, "failed: the reason")]
    [InlineData(ReleaseState.Superseded, 1, "was superseded: the reason")]
    public async Task Exits_with_the_verdict(ReleaseState verdict, int exitCode, string text)
    {
        Then(ReleaseOf(ReleaseState.Deploying));
        Then(ReleaseOf(verdict));

        await AssertDeployAsync(exitCode, $"revision 2 of stack app {text}");
    }

    [Fact]
    public async Task Does_not_take_the_success_of_a_later_rollback_for_its_own()
    {
        _daemon.Control.StackRevisions.Add(
            new()
            {
                OwnerId = StackId,
                Number = 2,
                Release = ReleaseOf(ReleaseState.Superseded),
            }
        );
        Then(ReleaseOf(ReleaseState.Succeeded), revision: 3);

        await AssertDeployAsync(1, "revision 2 of stack app was superseded");
    }

    [Fact]
    public async Task Keeps_waiting_during_a_pause_on_request()
    {
        _web.Update = new() { State = UpdateState.Paused, Message = "paused on request" };
        Then(ReleaseOf(ReleaseState.Deploying));
        Then(ReleaseOf(ReleaseState.Deploying));
        Then(ReleaseOf(ReleaseState.Succeeded));

        await AssertDeployAsync(0, "revision 2 of stack app succeeded");
    }

    [Fact]
    public async Task Prints_the_warnings_of_a_success()
    {
        Then(new(ReleaseOf(ReleaseState.Succeeded)) { Warnings = { "service worker is down" } });

        await AssertDeployAsync(0, "warning: service worker is down");
    }

    private static StackRelease ReleaseOf(ReleaseState state) =>
        new()
        {
            State = state,
            Reason = "the reason",
            Origin = ReleaseOrigin.Deployment,
            Targets =
            {
                new ReleaseTarget
                {
                    ServiceId = Records.ServiceId,
                    Name = "web",
                    Revision = 1,
                    Replicas = 1,
                },
            },
        };

    private void Then(StackRelease release, int revision = 2) =>
        _daemon.Control.StackReads.Enqueue(
            new()
            {
                Id = StackId,
                Name = "app",
                Revision = new() { Number = revision },
                Release = release,
            }
        );

    private async Task AssertDeployAsync(int exitCode, string text)
    {
        CliResult result = await _daemon.RunAsync("stack", "deploy", "--timeout", "1m", "-c", "-", "app");
        Assert.True(result.Error.Contains(text, StringComparison.Ordinal), result.Error);
        Assert.Equal(exitCode, result.ExitCode);
    }
}
