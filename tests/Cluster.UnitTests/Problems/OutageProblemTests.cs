using Cluster.Model.Health;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Cluster.UnitTests.Causes;
using Cluster.UnitTests.Releases;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Problems;

/// <summary>An outage is critical within a minute, and a deployment that works sends no alert.</summary>
public sealed class OutageProblemTests
{
    private readonly ReleaseScene _scene = new();

    private ControlScene Control => _scene.Control;

    [Fact]
    public void An_update_whose_only_task_does_not_become_healthy_is_critical()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Apply(_scene.Order(Entry("web:2", "healthcheck: {test: typo, start_period: 10m}")));
        _scene.Problems.AgentsObey = false;
        Control.Settle();
        Control.Report(TaskOf("web:2"), TaskState.Ready);
        Control.Settle();
        Control.Report(TaskOf("web:1"), TaskState.Shutdown);
        Control.Settle();
        Control.Report(TaskOf("web:2"), TaskCause.AwaitingHealth, TaskState.Starting);

        AssertCriticalWithinAMinute(ProblemKinds.MissingReplicas);
        Assert.Equal(UpdateState.Updating, _scene.Service("web").Update!.State);
    }

    [Fact]
    public void A_service_whose_only_task_stops_being_ready_is_critical()
    {
        _scene.Deploy(Entry("web:1"));
        Control.Report(TaskOf("web:1"), TaskCause.NotReady);

        AssertCriticalWithinAMinute(ProblemKinds.MissingReplicas);
    }

    [Fact]
    public void Requests_that_fail_during_an_update_are_critical()
    {
        const string Site =
            "x-cluster-routes: [web.test], deploy: {replicas: 2, update_config: {delay: 1h, failure_action: continue}}";
        _scene.Deploy(Entry("web:1", Site));
        _scene.Deploy(Entry("web:2", Site));
        _scene.Problems.Requests = static _ => new("app_web", 10, 10);

        AssertCriticalWithinAMinute(ProblemKinds.FailingRequests);
        Assert.Equal(UpdateState.Updating, _scene.Service("web").Update!.State);
    }

    [Fact]
    public void A_migration_that_was_rolled_back_is_not_reported_again_during_the_next()
    {
        _scene.Problems.Crash = task =>
            _scene.ImageOf(task) switch
            {
                "migrate:1" => "",
                "migrate:2" => Exit,
                _ => null,
            };
        Migrate(1);
        Migrate(2);
        _scene.Rollback();
        _scene.Run(120);
        _scene.Problems.AssertAlerts("+job-failed app_migrate", "-job-failed app_migrate");

        Migrate(3);
        _scene.Run(120);
        Assert.True(TaskOf("migrate:3").IsReady);
        _scene.Problems.AssertAlerts();
    }

    private TaskRecord TaskOf(string image) => Control.State.Tasks.Single(task => _scene.ImageOf(task) == image);

    private void Migrate(int version) =>
        _scene.Deploy(
            Entry($"migrate:{version}", "deploy: {mode: replicated-job, restart_policy: {condition: none}}"),
            Entry($"web:{version}", "depends_on: {migrate: {condition: service_completed_successfully}}")
        );

    private void AssertCriticalWithinAMinute(string kind)
    {
        _scene.Run(60);
        _scene.Problems.AssertAlerts($"+{kind} app_web");
        Assert.Equal(ProblemSeverity.Critical, _scene.Problems.Single(kind).Severity);
    }
}
