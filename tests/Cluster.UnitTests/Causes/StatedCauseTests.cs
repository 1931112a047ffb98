using Cluster.Control.Api;
using Cluster.Model.Health;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.UnitTests.Releases;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Causes;

/// <summary>Decisions stay the same when messages are reworded.</summary>
public sealed class StatedCauseTests
{
    private readonly ReleaseScene _scene = new();

    private ServiceRecord Web => _scene.Service("web");

    [Theory]
    [InlineData(TaskCause.Fenced, null)]
    [InlineData(TaskCause.Other, "+crash-loop app_web")]
    [InlineData(TaskCause.OutOfMemory, "+out-of-memory app_web")]
    public void The_cause_of_repeated_exits_decides_the_alert(TaskCause cause, string? alert)
    {
        _scene.Deploy(Entry("web:1"));
        EndTasks(cause);

        _scene.Problems.AssertAlerts(alert is null ? [] : [alert]);
    }

    [Fact]
    public void Fencing_uses_up_no_restart_attempts()
    {
        _scene.Deploy(Entry("web:1", "deploy: {restart_policy: {max_attempts: 1}}"));
        EndTasks(TaskCause.Fenced);

        Assert.True(Assert.Single(_scene.Control.CurrentOf(Web.Id)).IsReady);
    }

    [Fact]
    public void A_pause_on_request_is_no_failure()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Apply(_scene.Order(Entry("web:2")));
        _scene.Control.Do(tx => UpdateCommands.Pause(tx, Web.Id));
        Reword();

        Assert.Equal(ReleaseState.Deploying, _scene.Release.State);
        _scene.Problems.AssertAlerts();
    }

    [Fact]
    public void An_automatic_rollback_stays_a_problem()
    {
        _scene.Deploy(Entry("web:1"));
        _scene.Deploy(Entry("web:bad", "deploy: {update_config: {failure_action: rollback}}"));
        Reword();

        _scene.Problems.AssertAlerts("+deploy-failed app_web");
    }

    private void EndTasks(TaskCause cause)
    {
        for (int exit = 0; exit < 4; exit++)
        {
            _scene.Control.Report(_scene.Control.CurrentOf(Web.Id).Single(), cause, TaskState.Failed);
            _scene.Run();
        }
    }

    private void Reword()
    {
        _scene.Control.Change(tx => tx.Put(Web with { Update = Web.Update! with { Message = "reworded" } }));
        _scene.Run(180);
    }
}
