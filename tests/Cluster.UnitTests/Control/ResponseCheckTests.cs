using Cluster.Control;
using Cluster.Control.Api;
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

/// <summary>Updates of a site with few visitors or none: a version that serves nothing fails, and a good one passes.</summary>
public sealed class ResponseCheckTests : UpdateTests
{
    private const string OldImage = "lab/web:1";
    private const string NewImage = "lab/web:2";
    private const string TooLittle = "too little traffic for a verdict: ";

    private static readonly UpdatePolicy RollsBack = new() { FailureAction = UpdateFailureAction.Rollback };

    private Responses _old = new(Visitor: 200, Probe: 200);
    private Responses _new = new(Visitor: 500, Probe: 500);

    /// <summary>Each task gets one request in this many seconds. 0 means none.</summary>
    private int _secondsPerVisit;

    private UpdateStatus Update => Service.Update!;

    [Theory]
    [InlineData(UpdateStrategy.Rolling, 500, 2, "5xx or no response")]
    [InlineData(UpdateStrategy.Canary, 500, 2, "5xx or no response")]
    [InlineData(UpdateStrategy.BlueGreen, 500, 2, "5xx or no response")]
    [InlineData(UpdateStrategy.Rolling, 404, 2, "status 4xx")]
    [InlineData(UpdateStrategy.Canary, 404, 2, "status 4xx")]
    [InlineData(UpdateStrategy.BlueGreen, 404, 2, "status 4xx")]
    [InlineData(UpdateStrategy.Rolling, 500, 0, "test requests for 20s with status 500")]
    [InlineData(UpdateStrategy.Canary, 500, 0, "test requests for 20s with status 500")]
    [InlineData(UpdateStrategy.BlueGreen, 500, 0, "test requests for 20s with status 500")]
    [InlineData(UpdateStrategy.Rolling, ProbeStatus.NoResponse, 0, "test requests for 1m0s with no response")]
    public void A_version_that_serves_nothing_is_rolled_back(
        UpdateStrategy strategy,
        int status,
        int secondsPerVisit,
        string reason
    )
    {
        _new = new Responses(status, status);
        _secondsPerVisit = secondsPerVisit;
        TimeSpan? noPause = strategy == UpdateStrategy.Rolling ? null : TimeSpan.Zero;
        Begin(1, RollsBack with { Strategy = strategy, Pause = noPause });
        Pass(90);
        Assert.Equal(UpdateState.RollbackCompleted, Update.State);
        Assert.Contains(reason, Update.Message, StringComparison.Ordinal);
        Assert.Equal(Update.Message, Scene.State.RevisionsOf(Web.Value).Last().Outcome);
    }

    [Fact]
    public void A_rolling_update_pauses_after_one_task_and_again_when_it_is_resumed()
    {
        Begin(3, new UpdatePolicy());
        Pass(40);
        Assert.Equal(UpdateState.Paused, Update.State);
        Assert.Single(New());
        Assert.Equal(Update.Message, RevisionHistory.Of(Scene.State, Service).Last().Outcome);
        Assert.Equal(RolloutStage.UpdateFailed, Scene.State.RolloutOf(Service, new(Service.Revision.Number)).Stage);

        Scene.Update(Web, static spec => spec);
        Pass(40);
        Assert.Equal(UpdateState.Paused, Update.State);
        Assert.Single(New());
    }

    [Fact]
    public void A_new_leader_and_a_second_bad_update_still_know_the_old_response()
    {
        Begin(1, new UpdatePolicy());
        Pass(10);
        Scene.Loops.Rebuild(Scene.State);
        Pass(40);
        Assert.Equal(UpdateState.Paused, Update.State);

        Scene.UpdateImage(Web, "lab/web:3");
        Pass(40);
        Assert.Equal(UpdateState.Paused, Update.State);
    }

    [Fact]
    public void An_api_without_a_root_page_is_judged_by_its_visitors()
    {
        _old = new Responses(Visitor: 200, Probe: 404);
        _new = new Responses(Visitor: 404, Probe: 404);
        _secondsPerVisit = 1;
        Begin(1, RollsBack);
        Pass(40);
        Assert.Equal(UpdateState.RollbackCompleted, Update.State);
    }

    [Theory]
    [InlineData(200, 200, 200, 0)]
    [InlineData(500, 500, 200, 0)] // the root page has always failed
    [InlineData(200, 404, 200, 0)] // the root page was removed
    [InlineData(200, 401, 401, 2)] // the site has got a login
    [InlineData(200, 500, 200, 2)] // visitors are served
    [InlineData(ProbeStatus.Unknown, ProbeStatus.Unknown, 200, 0)] // the nodes run an older version
    public void A_version_that_may_be_good_completes_with_a_warning(
        int oldProbe,
        int newProbe,
        int newVisitor,
        int secondsPerVisit
    )
    {
        _old = new Responses(Visitor: 200, oldProbe);
        _new = new Responses(newVisitor, newProbe);
        _secondsPerVisit = secondsPerVisit;
        Begin(2, RollsBack);
        Pass(60);
        Assert.Equal(UpdateState.Completed, Update.State);
        Assert.StartsWith(TooLittle, Update.Warning, StringComparison.Ordinal);
        Assert.Equal(Update.Warning, RevisionHistory.Of(Scene.State, Service).Last().Outcome);
        Assert.Equal(RolloutStage.Reached, Scene.State.RolloutOf(Service, new(Service.Revision.Number)).Stage);
    }

    [Fact]
    public void A_scanner_does_not_fail_an_update()
    {
        _old = new Responses(Visitor: 404, Probe: 200);
        _new = _old;
        _secondsPerVisit = 1;
        Begin(1, RollsBack);
        Pass(40);
        Assert.Equal(UpdateState.Completed, Update.State);
    }

    [Fact]
    public void A_slow_start_holds_the_update_and_does_not_fail_it()
    {
        _new = new Responses(Visitor: 503, Probe: 503);
        Begin(2, RollsBack);
        Pass(45);
        Assert.Single(New());
        _new = _old;
        Pass(20);
        Assert.Equal(UpdateState.Completed, Update.State);
    }

    [Fact]
    public void An_outage_of_both_versions_is_not_rolled_back_and_not_completed()
    {
        _old = _new;
        _secondsPerVisit = 1;
        Begin(2, RollsBack);
        Pass(60);
        Assert.Equal(UpdateState.Paused, Update.State);
        Assert.EndsWith("the old ones are not known to do better", Update.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Enough_traffic_leaves_no_warning()
    {
        _new = _old;
        _secondsPerVisit = 1;
        Begin(2, new UpdatePolicy { Delay = TimeSpan.FromMinutes(1) });
        Pass(90);
        Assert.Equal(UpdateState.Completed, Update.State);
        Assert.Empty(Update.Warning);
    }

    [Fact]
    public void The_failure_action_continue_sends_no_test_requests()
    {
        Begin(1, new UpdatePolicy { FailureAction = UpdateFailureAction.Continue });
        Assert.Null(ClusterLoad.WatchOf(Service));
        Pass(10);
        Assert.Equal(UpdateState.Completed, Update.State);
    }

    [Theory]
    [InlineData(500, UpdateState.RollbackCompleted)]
    [InlineData(200, UpdateState.Completed)]
    public void A_service_at_zero_starts_one_task_to_find_out(int status, UpdateState expected)
    {
        _new = new Responses(status, status);
        BeginAtZero(RollsBack);
        Pass(40);
        Assert.Equal(expected, Update.State);
        Assert.Equal(1, Running());
        Pass((int)ScalingPolicy.DefaultIdleTime.TotalSeconds + 10);
        Assert.Equal(0, Service.Spec.Replicas);
    }

    [Fact]
    public void A_canary_at_zero_that_cannot_start_is_rolled_back()
    {
        BeginAtZero(RollsBack with { Strategy = UpdateStrategy.Canary });
        Refuse(NewImage);
        Assert.Equal(UpdateState.RollbackCompleted, Update.State);
        Assert.Equal(OldImage, Service.Spec.Container.Image);
    }

    private void Begin(int replicas, UpdatePolicy policy, ScalingPolicy? scaling = null)
    {
        Start(replicas, policy, spec =>
            spec with
            {
                Routes = [new RouteSpec { Host = "web.test" }],
                Scaling = scaling,
            }
        );
        Scene.UpdateImage(Web, NewImage);
    }

    private void BeginAtZero(UpdatePolicy policy) => Begin(0, policy, new ScalingPolicy { Min = 0, Max = 3 });

    /// <summary>Lets time pass, with a report of the node's proxy every second.</summary>
    private void Pass(int seconds)
    {
        for (int second = 0; second < seconds; second++)
        {
            Scene.AgentsObey();
            bool hasVisit = _secondsPerVisit > 0 && second % _secondsPerVisit == 0;
            IEnumerable<TaskLoadReport> tasks = Scene
                .CurrentOf(Web)
                .Where(task => task.Status.State == TaskState.Running && TaskTraffic.Of(Service, task).TakesRequests)
                .Select(task => ReportOf(task, hasVisit));
            LoadReport report = new([new ServiceLoadReport(Web, TimeSpan.FromSeconds(1), 0, [.. tasks])]);
            Scene.Loops.TakeLoad(Scene.State, Scene.State.Nodes.Single().Id, report, Scene.Now);
            Scene.Advance(TimeSpan.FromSeconds(1));
            ControlInvariants.Check(Scene.State);
        }
    }

    private TaskLoadReport ReportOf(TaskRecord task, bool hasVisit)
    {
        Responses responses = Scene.State.GetTemplate(task.Template)!.Container.Image == OldImage ? _old : _new;
        RequestCounts visit = new(1, ProbeStatus.IsFailure(responses.Visitor) ? 1 : 0, [1])
        {
            Refused = ProbeStatus.IsClientError(responses.Visitor) ? 1 : 0,
        };
        bool isProbed = ClusterLoad.WatchOf(Service) is { WantsProbes: true };
        return new TaskLoadReport(task.Id, null, hasVisit ? visit : default, 0)
        {
            Probe = isProbed ? responses.Probe : ProbeStatus.Unknown,
        };
    }

    /// <summary>The statuses with which a version responds.</summary>
    private sealed record Responses(int Visitor, int Probe);
}
