using Cluster.Agent.Volumes;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Agent;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>What the agent of a primary does when its machine shuts down.</summary>
public sealed class FinalSyncTests
{
    private readonly PrimaryScenario _primary = new();

    private FinalSyncOutcome Outcome => Assert.Single(_primary.Results).Outcome;

    [Fact]
    public void Takes_a_snapshot_after_the_task_has_stopped_and_waits_until_a_replica_has_it()
    {
        Assert.True(_primary.Runs(1));
        Assert.True(_primary.Node.Agent.Core.NeedsFinalSync);
        _primary.SnapshotsAfterStop.Clear();
        _primary.ReplicaFetches = false;

        _primary.ShutDown();
        _primary.Node.Run(30);

        Assert.False(_primary.Runs(1));
        Assert.True(_primary.Runs(2));
        string final = _primary.Reported!.FinalSnapshot.NameFor(PrimaryScenario.Duty.Id);
        Assert.Equal(final, Assert.Single(_primary.SnapshotsAfterStop));
        Assert.Empty(_primary.Results);

        _primary.ReplicaFetches = true;
        _primary.Node.Run(3);
        Assert.Equal(FinalSyncOutcome.Replicated, Outcome);
    }

    [Fact]
    public void Starts_no_task_on_the_volume_until_the_leader_knows_that_the_snapshot_is_no_longer_final()
    {
        _primary.ShutDown();
        _primary.Node.AssignAndRun(PrimaryScenario.TaskWithVolume(3));
        Assert.Equal(FinalSyncOutcome.Replicated, Outcome);
        Assert.False(_primary.Runs(3));

        _primary.LeaderAnswers = false;
        _primary.Node.RestartAgent();
        _primary.Node.Run(10);
        Assert.False(_primary.Runs(3));

        _primary.LeaderAnswers = true;
        _primary.Node.RestartAgent();
        _primary.Node.Run(5);
        Assert.True(_primary.Reported!.FinalSnapshot.IsNone);
        Assert.True(_primary.Runs(3));
    }

    [Fact]
    public void Reports_the_end_of_the_task_only_after_the_reboot()
    {
        _primary.ShutDown();
        _primary.Node.Run(5);
        Assert.Equal(TaskState.Running, _primary.Node.Reported(1));

        _primary.Node.RestartAgent();
        _primary.Node.Run(5);
        Assert.Equal(TaskState.Failed, _primary.Node.Reported(1));
        Assert.Equal("stopped because the machine shut down", _primary.Node.Status(1).Error);
    }

    [Fact]
    public void Lets_a_move_that_is_stopping_the_tasks_finish()
    {
        _primary.Node.Manager.Put(AssignmentItem.Of(PrimaryScenario.Duty with { Epoch = 2, Duty = VolumeDuty.Hold }));
        _primary.Node.Run(1);
        _primary.ShutDown();
        _primary.Node.Run(3);
        _primary.Node.Manager.Desire(AssignmentBuilder.Id(1), TaskState.Shutdown);
        _primary.Node.Run(3);

        Assert.Equal(TaskState.Failed, _primary.Node.Reported(1));
        Assert.Empty(_primary.Results);
    }

    [Fact]
    public void Gives_up_a_minute_after_the_grace_period()
    {
        _primary.ReplicaFetches = false;
        _primary.ShutDown();
        _primary.Node.Run(69);
        Assert.Empty(_primary.Results);

        _primary.Node.Run(2);
        Assert.Equal(FinalSyncOutcome.TimedOut, Outcome);
    }

    [Fact]
    public void Gives_up_soon_when_the_managers_shut_down_too()
    {
        _primary.Node.Manager.Cut();
        _primary.ShutDown();
        _primary.Node.Run(14);
        Assert.Empty(_primary.Results);

        _primary.Node.Run(2);
        Assert.Equal(FinalSyncOutcome.NoManagers, Outcome);
        Assert.False(_primary.Runs(1));
    }

    [Fact]
    public void Does_not_wait_for_a_replica_that_is_down()
    {
        _primary.IsReplicaDown = true;
        _primary.ShutDown();
        _primary.Node.Run(3);
        Assert.Equal(FinalSyncOutcome.NoReplica, Outcome);
    }

    [Fact]
    public void Does_not_count_an_older_snapshot_when_the_final_one_fails()
    {
        _primary.IsDiskFull = true;
        _primary.ShutDown();
        _primary.Node.Run(10);
        Assert.Equal(FinalSyncOutcome.NoSnapshot, Outcome);
        Assert.True(_primary.Reported!.FinalSnapshot.IsNone);
    }

    [Fact]
    public void Replicates_a_volume_of_a_standalone_container_without_calling_that_final()
    {
        _primary.SnapshotsAfterStop.Clear();
        _primary.ShutDown(PrimaryScenario.Volume);
        _primary.Node.Run(5);
        Assert.Equal(FinalSyncOutcome.StillInUse, Outcome);
        Assert.Single(_primary.SnapshotsAfterStop);
        Assert.True(_primary.Reported!.FinalSnapshot.IsNone);
    }
}
