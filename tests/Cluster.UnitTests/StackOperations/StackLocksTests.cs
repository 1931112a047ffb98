using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Control.StackOperations;
using Cluster.Control.StackSnapshots;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Problems;
using Cluster.Model.States;
using Cluster.Store;
using Cluster.Testing.Control;
using Cluster.UnitTests.Releases;
using Cluster.UnitTests.Volumes;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.StackOperations;

/// <summary>A database at revision 2, with a snapshot of revision 1. The tests take the leader's steps.</summary>
public sealed class StackLocksTests
{
    private readonly ReleaseScene _scene = new();
    private readonly NodeRecord _home;

    public StackLocksTests()
    {
        _scene.Apply(Order(1));
        _scene.Run();
        _home = Control.State.GetNode(Control.State.VolumeClaims.Single().NodeId)!;
        _scene.Apply(
            Order(2) with
            {
                Snapshot = new("of-1", 1, [new("app_data", _home.Name, VolumeScene.First.IdText)]),
            }
        );
        _scene.Run();
    }

    private ControlScene Control => _scene.Control;

    private StackRecord Stack => _scene.Stack;

    [Theory]
    [InlineData(StackOperation.Snapshot)]
    [InlineData(StackOperation.DataRollback)]
    public void An_operation_excludes_all_changes_but_the_removal(StackOperation operation)
    {
        StackRecord locked = operation == StackOperation.Snapshot ? Lock(_scene.NextRequest()) : Begin();
        ServiceRecord db = _scene.Service("db");

        AssertLocked(tx => Order(3).Apply(tx, Control.Ids));
        AssertLocked(tx => StackCommands.Rollback(tx, Stack.Id, 0, Control.Ids));
        AssertLocked(tx => StackLocks.TakeForSnapshot(tx, Stack.Id, _scene.NextRequest()));
        AssertLocked(tx =>
            new ServiceOrders(tx, null, Control.Ids).Update(db.Id, db.Meta.Version, db.Spec with { ForceUpdate = 1 })
        );
        AssertLocked(tx => new ServiceOrders(tx, null, Control.Ids).Create(FileOf(Entry("web:1")).Services[0]));
        Assert.Null(StackLocks.Check(Control.State, locked));

        Control.Do(tx => StackCommands.Remove(tx, Stack.Id));
        Assert.NotNull(StackLocks.Check(Control.State, locked));
    }

    [Fact]
    public void The_request_of_a_snapshot_may_repeat_it_and_deploy()
    {
        DeployOrder order = Order(3);
        Lock(order.Request);
        AssertLocked(RunRollback);

        Lock(order.Request);
        _scene.Apply(order);
        AssertRuns("db:3");
    }

    [Fact]
    public void An_abandoned_snapshot_is_given_up_and_reported()
    {
        Lock(_scene.NextRequest());
        Recover();

        AssertRuns("db:2");
        Assert.StartsWith(
            "nothing was deployed",
            _scene.Problems.Single(ProblemKinds.DeployFailed).Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_rollback_stops_saves_and_restores_without_an_alert()
    {
        Begin();
        Assert.Equal(RollbackWork.Wait, DataRollbackSteps.Next(Control.State, Stack).Value);
        Complete(RollbackWork.Save);
        _scene.Run(120);
        Complete(RollbackWork.Restore);

        AssertRuns("db:1");
        Assert.Equal("Succeeded Succeeded Succeeded", _scene.History);
        _scene.Problems.AssertAlerts();
    }

    [Fact]
    public void A_failure_before_restoring_starts_the_stack_as_it_was()
    {
        Begin();
        _scene.Run();
        Control.Do(tx => StackLocks.Fail(tx, Stack, "disk full"));

        AssertRuns("db:2");
        _scene.Run(120);
        _scene.Problems.AssertAlerts("+deploy-failed app");
    }

    [Fact]
    public void A_failure_while_restoring_keeps_the_stack_stopped_and_is_critical_until_a_retry_succeeds()
    {
        Begin();
        Complete(RollbackWork.Save);
        Control.Do(tx => StackLocks.Fail(tx, Stack, "disk full"));
        _scene.Run();

        ProblemRecord problem = _scene.Problems.Single(ProblemKinds.DeployFailed);
        Assert.Equal((ProblemSeverity.Critical, true), (problem.Severity, problem.IsRoot));
        Assert.EndsWith("disk full", problem.Reason, StringComparison.Ordinal);

        Complete(RollbackWork.Restore);
        AssertRuns("db:1");
        Assert.Empty(Stack.OperationFailure);
    }

    [Fact]
    public void An_abort_before_restoring_takes_effect_at_once()
    {
        Begin();
        Abort();
        AssertRuns("db:2");
    }

    [Fact]
    public void An_abort_while_restoring_shuts_out_the_rollback_and_brings_the_data_back()
    {
        StackRecord former = Begin();
        Complete(RollbackWork.Save);
        Abort();

        Control.Refuses(tx => DataRollbackSteps.Complete(tx, former, RollbackWork.Restore, Control.Ids));
        Assert.False(Control.Do(tx => StackLocks.Fail(tx, former, "late")));
        Complete(RollbackWork.Undo);
        AssertRuns("db:2");
    }

    [Fact]
    public void The_leader_finishes_the_rollback_of_an_older_client_that_is_gone()
    {
        Control.Do(tx => new DataRollbackCommands(tx, Stack, "client", Control.Ids).Begin(1, 2));
        Recover();

        Complete(RollbackWork.Save);
        Complete(RollbackWork.Restore);
        AssertRuns("db:1");
    }

    [Fact]
    public void A_rollback_in_a_restored_backup_waits_for_a_user()
    {
        StackRecord locked = Begin();
        Complete(RollbackWork.Save);
        NodeRecord restored = _home with
        {
            Id = new(Control.Ids.Next()),
            Spec = new() { Name = "restored" },
            Certificate = new([9], [], NodeRole.Manager),
        };

        Control.Change(tx => RecoveryCommands.KeepOneManager(tx, restored));

        Assert.NotNull(StackLocks.Check(Control.State, locked));
        Assert.False(StackLocks.MayBeAbandoned(Control.State, Stack));
        Assert.Contains("resumes it", StackLocks.Refuse(Stack)!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_drain_moves_the_volume_only_after_the_rollback()
    {
        foreach (NodeId id in _scene.Problems.Nodes)
        {
            Control.SetNode(id, static node =>
                node with
                {
                    Description = node.Description with { CopiesVolumes = true },
                }
            );
        }

        Begin();
        Control.Drain(_home.Id);
        Complete(RollbackWork.Save);
        Assert.DoesNotContain(Control.State.Volumes, static volume => volume.Move is not null);

        Complete(RollbackWork.Restore);
        _scene.Run();
        Assert.NotNull(Assert.Single(Control.State.Volumes).Move);
    }

    [Theory]
    [InlineData(RollbackWork.Restore, "db:1")]
    [InlineData(RollbackWork.Undo, "db:2")]
    public void After_a_restore_the_volumes_are_saved_again_before_they_are_replaced(RollbackWork work, string image)
    {
        Begin();
        Control.Do<bool>(static tx =>
        {
            StackLocks.SuspendAfterRestore(tx);
            return true;
        });
        Control.Do(tx =>
            work == RollbackWork.Undo
                ? DataRollbackSteps.Abort(tx, Stack, _scene.NextRequest(), Control.Ids)
                : RunRollback(tx)
        );
        Assert.StartsWith("after-restore-", Stack.DataRollback!.SetAsideAs, StringComparison.Ordinal);

        // The data may be that of either revision, so a failure must not start the stack.
        Control.Do(tx => StackLocks.Fail(tx, Stack, "the disk is full"));
        Complete(RollbackWork.Save);
        Complete(work);
        AssertRuns(image);
    }

    [Fact]
    public void The_leader_does_not_finish_what_a_client_may_be_undoing()
    {
        Begin();
        Complete(RollbackWork.Save);
        Control.Do(tx => new DataRollbackCommands(tx, Stack, "client", Control.Ids).TakeOver());
        _scene.Run();

        Assert.False(StackLocks.MayBeAbandoned(Control.State, Stack));
        Assert.Equal(ProblemSeverity.Critical, _scene.Problems.Single(ProblemKinds.DeployFailed).Severity);
    }

    private DeployOrder Order(int version) => _scene.Order(Entry($"db:{version}", "volumes: ['data:/data']"));

    private StackRecord Lock(RequestId request) => Control.Do(tx => StackLocks.TakeForSnapshot(tx, Stack.Id, request));

    private Result<StackDeployment> RunRollback(WorkingTransaction tx) =>
        DataRollbackSteps.Run(tx, Stack, revision: 1, current: 2, _scene.NextRequest(), Control.Ids);

    private StackRecord Begin() => Control.Do(RunRollback).Stack;

    private void Abort() => Control.Do(tx => DataRollbackSteps.Abort(tx, Stack, _scene.NextRequest(), Control.Ids));

    private void Recover()
    {
        Assert.True(StackLocks.MayBeAbandoned(Control.State, Stack));
        Assert.True(Control.Do(tx => StackLocks.Recover(tx, Stack, Control.Ids)));
    }

    private void Complete(RollbackWork work)
    {
        _scene.Run();
        Assert.Empty(Control.CurrentOf(_scene.Service("db").Id));
        Assert.Equal(work, DataRollbackSteps.Next(Control.State, Stack).Value);
        Control.Do(tx => DataRollbackSteps.Complete(tx, Stack, work, Control.Ids));
    }

    private void AssertLocked<T>(Func<WorkingTransaction, Result<T>> command) =>
        Assert.Equal(ErrorReasons.StackLocked, Control.Refuses(command).Reason);

    private void AssertRuns(string image)
    {
        _scene.Run();
        Assert.False(Stack.IsLocked);
        Assert.Equal(image, _scene.ImageOf(Assert.Single(Control.State.Tasks, static task => task.IsReady)));
    }
}
