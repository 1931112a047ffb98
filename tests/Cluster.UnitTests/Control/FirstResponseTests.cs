using Cluster.Control;
using Cluster.Control.Orchestrator;
using Cluster.Control.Scaling;
using Cluster.Model.Health;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Scaling;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Control;

/// <summary>A new service with routes has succeeded only when it has served a request.</summary>
public sealed class FirstResponseTests : UpdateTests
{
    private static readonly RouteSpec Route = new() { Host = "web.test" };

    public FirstResponseTests() => Scene.AddNode();

    private Rollout Outcome => Scene.State.RolloutOf(Service, new(Service.Revision.Number));

    [Theory]
    [InlineData(200)]
    [InlineData(302)]
    [InlineData(404)]
    public void Succeeds_with_the_first_response_below_500(int status)
    {
        Create();
        Pass(5, ProbeStatus.Unknown);
        Assert.Equal(RolloutStage.AwaitingResponse, Outcome.Stage);

        Pass(1, status);
        Assert.Equal(RolloutStage.Reached, Outcome.Stage);
        Assert.Null(ClusterLoad.WatchOf(Service));
    }

    [Theory]
    [InlineData(500, "status 500")]
    [InlineData(ProbeStatus.NoResponse, "no response")]
    public void Fails_after_a_minute_and_recovers_with_a_response(int status, string description)
    {
        Create();
        Pass(55, status);
        Assert.Equal(RolloutStage.AwaitingResponse, Outcome.Stage);

        Pass(10, status);
        Assert.Equal(RolloutStage.NoResponse, Outcome.Stage);
        Assert.EndsWith(
            $"failed the test requests for 1m0s with {description}",
            Outcome.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(1, Running());

        Pass(2, 200);
        Assert.Equal(RolloutStage.Reached, Outcome.Stage);
    }

    [Fact]
    public void A_served_visitor_outweighs_a_failing_root_page()
    {
        Create();
        Pass(2, 500, new RequestCounts(1, 0, [1]));
        Assert.Null(Service.FirstResponse);
    }

    [Fact]
    public void A_new_leader_keeps_the_failure_and_a_new_revision_is_checked_again()
    {
        Create();
        Pass(65, 500);
        Scene.Loops.Rebuild(Scene.State);
        Pass(30, ProbeStatus.Unknown);
        Assert.Equal(RolloutStage.NoResponse, Outcome.Stage);

        Scene.UpdateImage(Web, "lab/web:2");
        Pass(40, 500);
        Assert.Equal(RolloutStage.AwaitingResponse, Outcome.Stage);
        Pass(40, 500);
        Assert.Equal(RolloutStage.NoResponse, Outcome.Stage);
    }

    [Fact]
    public void The_update_monitor_extends_the_wait()
    {
        Create(static spec => spec with { Update = new UpdatePolicy { Monitor = TimeSpan.FromMinutes(3) } });
        Pass(170, 503);
        Assert.Equal(RolloutStage.AwaitingResponse, Outcome.Stage);
        Pass(20, 503);
        Assert.Equal(RolloutStage.NoResponse, Outcome.Stage);
    }

    [Fact]
    public void Succeeds_on_nodes_that_send_no_test_requests()
    {
        Create();
        Scene.AgentsObey();
        Scene.Advance(TimeSpan.FromSeconds(15));
        Assert.Equal(RolloutStage.Reached, Outcome.Stage);
    }

    [Fact]
    public void Does_not_hold_a_global_service_that_fits_no_node()
    {
        Placement nowhere = new() { Constraints = ["node.labels.edge==true"] };
        Create(spec => spec with { Mode = ServiceMode.Global, Placement = nowhere });
        Scene.Settle();
        Assert.Equal(RolloutStage.Reached, Outcome.Stage);
    }

    [Fact]
    public void Is_off_without_tasks_for_grpc_and_with_the_failure_action_continue()
    {
        UpdatePolicy continues = new() { FailureAction = UpdateFailureAction.Continue };
        Scene.AddService("idle", 0, static spec => spec with { Routes = [Route with { Host = "idle.test" }] });
        Scene.AddService("grpc", 1, static spec => spec with { Routes = [Route with { Scheme = RouteScheme.H2c }] });
        Scene.AddService("bold", 1, spec =>
            spec with
            {
                Routes = [Route with { Host = "bold.test" }],
                Update = continues,
            }
        );
        Assert.All(Scene.State.Services, static service => Assert.Null(service.FirstResponse));
    }

    private void Create(Func<ServiceSpec, ServiceSpec>? change = null) =>
        Web = Scene.AddService("web", 1, spec => (change?.Invoke(spec) ?? spec) with { Routes = [Route] });

    /// <summary>Lets time pass, with a report of the node's proxy every second.</summary>
    private void Pass(int seconds, int probe, RequestCounts requests = default)
    {
        for (int second = 0; second < seconds; second++)
        {
            Scene.AgentsObey();
            IEnumerable<TaskLoadReport> tasks = Scene
                .CurrentOf(Web)
                .Where(static task => task.Status.State == TaskState.Running)
                .Select(task => new TaskLoadReport(task.Id, null, requests, 0) { Probe = probe });
            LoadReport report = new([new ServiceLoadReport(Web, TimeSpan.FromSeconds(1), 0, [.. tasks])]);
            Scene.Loops.TakeLoad(Scene.State, Scene.State.Nodes.Single().Id, report, Scene.Now);
            Scene.Advance(TimeSpan.FromSeconds(1));
        }
    }
}
