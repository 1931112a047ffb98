using Cluster.Control.Api;
using Cluster.Control.Volumes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Cluster.Testing.Control;
using Xunit;
using static Cluster.UnitTests.Volumes.VolumeScene;

namespace Cluster.UnitTests.Volumes;

/// <summary>A task starts only on the data that its slot has claimed, unless a user says otherwise.</summary>
public sealed class VolumeIdentityTests
{
    private readonly VolumeScene _scene = new();

    [Fact]
    public void Tells_a_task_which_data_to_expect()
    {
        _scene.Restart();

        Assert.Equal([new ExpectedVolume("data", First)], _scene.Control.CurrentOf(_scene.Db)[0].Volumes);
    }

    [Fact]
    public void Waits_when_the_data_of_a_stopped_service_vanishes()
    {
        _scene.Scale(0);
        _scene.Report(_scene.A);
        _scene.Scale(1);

        Assert.Equal(
            "no suitable node (the data of volume data is missing on a; 'cluster volume backup restore data' restores "
                + "a backup; 'cluster service update --release-volumes db' starts without that data)",
            _scene.WhyWaiting()
        );

        _scene.Report(_scene.A, Live(First));
        Assert.Equal(_scene.A, _scene.RunningOn(_scene.Db));
    }

    [Theory]
    [InlineData(true, "a has only older data of volume data")]
    [InlineData(false, "a has a different volume named data")]
    public void Uses_older_or_different_data_only_after_adoption(bool isOlder, string reason)
    {
        VolumeIdentity found = isOlder ? Older : Other;
        _scene.Scale(0);
        _scene.Report(_scene.A, Live(found));
        _scene.Scale(1);
        Assert.Contains(reason, _scene.WhyWaiting(), StringComparison.Ordinal);
        Assert.Contains("'cluster volume adopt --node a data'", _scene.WhyWaiting(), StringComparison.Ordinal);

        Assert.Equal(["db"], _scene.Control.Do(tx => VolumeAdoption.Adopt(tx, "data", _scene.A, "")));
        _scene.Settle();

        Assert.Equal(_scene.A, _scene.RunningOn(_scene.Db));
        Assert.Equal(found, _scene.Claim.Identity);
        ExpectedVolume expected = Assert.Single(_scene.Control.CurrentOf(_scene.Db)[0].Volumes);
        Assert.InRange(expected.PendingGeneration, First.Generation + 1, long.MaxValue);
    }

    [Fact]
    public void Waits_when_a_new_machine_joins_under_the_old_name()
    {
        _scene.Remove(_scene.A);
        _scene.Join("a");

        Assert.Contains("is missing on a", _scene.WhyWaiting(), StringComparison.Ordinal);
    }

    [Fact]
    public void Starts_empty_on_the_same_node_after_a_release()
    {
        _scene.Remove(_scene.B);
        _scene.Remove(_scene.C);
        ServiceId reader = _scene.AddService("reader", "data");
        _scene.Control.Scale(reader, 0);
        _scene.Scale(0);
        _scene.Report(_scene.A);
        _scene.Scale(1);

        _scene.Release();
        _scene.Settle();

        Assert.Equal(_scene.A, _scene.RunningOn(_scene.Db));
        Assert.Empty(_scene.Control.CurrentOf(_scene.Db)[0].Volumes);
    }

    [Fact]
    public void Starts_empty_after_a_user_removed_the_volume()
    {
        _scene.Scale(0);
        _scene.Report(_scene.A, Removed(First));
        Assert.Empty(_scene.Control.State.VolumeClaims);

        _scene.Scale(1);
        Assert.Empty(_scene.Control.CurrentOf(_scene.Db)[0].Volumes);
    }

    [Fact]
    public void Follows_the_data_to_a_machine_that_rejoins_under_another_name()
    {
        _scene.Remove(_scene.A);
        NodeId again = _scene.Join("d", Live(First));

        Assert.Equal(again, _scene.RunningOn(_scene.Db));
    }

    [Fact]
    public void Does_not_follow_older_data_or_leave_a_node_that_is_only_down()
    {
        _scene.Control.SetState(_scene.A, NodeState.Down);
        _scene.Report(_scene.B, Live(First));
        Assert.Equal(_scene.A, _scene.Claim.NodeId);

        _scene.Report(_scene.B, Live(Older));
        _scene.Remove(_scene.A);
        Assert.Equal(_scene.A, _scene.Claim.NodeId);
        Assert.Empty(_scene.Control.State.Volumes);
    }

    [Fact]
    public void Does_not_follow_a_volume_that_an_unfinished_failover_has_left()
    {
        _scene.Control.SetState(_scene.A, NodeState.Down);
        _scene.Report(_scene.B, Live(First) with { IsUnused = true });
        _scene.Remove(_scene.A);

        Assert.Equal(_scene.A, _scene.Claim.NodeId);
        Assert.Contains("'cluster volume adopt --node b data'", _scene.WhyWaiting(), StringComparison.Ordinal);
    }

    [Fact]
    public void Learns_the_identity_of_a_replicated_volume_before_its_first_replica()
    {
        _scene.Control.Do(static tx => VolumeCommands.Update(tx, "data", default, 2, null));
        _scene.Control.Change(tx =>
        {
            tx.Put(_scene.Claim with { Identity = default });
            tx.Put(_scene.Record with { Identity = default });
        });
        _scene.Settle();

        Assert.Equal((First, First), (_scene.Claim.Identity, _scene.Record.Identity));
    }

    [Fact]
    public void Expects_no_data_of_an_agent_that_cannot_identify_it()
    {
        ControlScene old = new();
        old.AddNode("a");
        ServiceId db = old.AddService("db", 1, static spec => WithVolumes(spec, "data"));
        old.AgentsObey();
        Assert.Single(old.State.VolumeClaims);

        old.Scale(db, 0);
        old.AgentsObey();
        old.Scale(db, 1);
        old.AgentsObey();

        Assert.Empty(Assert.Single(old.CurrentOf(db)).Volumes);
    }

    [Fact]
    public void Refuses_to_adopt_a_stale_copy_of_the_data_of_another_service()
    {
        _scene.Control.SetState(_scene.A, NodeState.Down);
        _scene.Control.Change(tx =>
            tx.Put(new VolumeClaim(new("other", 1, "data"), _scene.C, tx.Now) { Identity = Other })
        );
        _scene.Report(_scene.B, Live(Older));

        ClusterError error = _scene.Control.Refuses(tx => VolumeAdoption.Adopt(tx, "data", _scene.B, "c"));

        Assert.Contains("stale copy of a volume that other tasks use", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Replaces_no_replica_while_the_primary_lacks_the_data()
    {
        _scene.Replicate();
        _scene.Report(_scene.A, Live(Older));

        _scene.Control.Drain(_scene.B);
        _scene.Settle();
        Assert.Equal([_scene.B], _scene.Record.Holders.Select(static holder => holder.NodeId));

        _scene.Report(_scene.A, Live(First));
        Assert.NotNull(_scene.Record.FindHolder(_scene.C));
    }

    [Theory]
    [InlineData("is down")]
    [InlineData("has no data")]
    [InlineData("has older data")]
    public void Keeps_a_leaving_replica_while_the_primary(string trouble)
    {
        _scene.Replicate();
        _scene.Control.Do(static transaction => VolumeCommands.Update(transaction, "data", default, 1, null));
        _scene.Settle();
        Assert.Equal(VolumeDuty.Drop, VolumeDuties.Of(_scene.Record, _scene.B)!.Duty);

        if (trouble == "is down")
        {
            _scene.Control.SetState(_scene.A, NodeState.Down);
            _scene.Settle();
        }
        else
        {
            _scene.Report(_scene.A, trouble == "has no data" ? [] : [Live(Older)]);
        }

        Assert.Equal(VolumeDuty.Follow, VolumeDuties.Of(_scene.Record, _scene.B)!.Duty);

        _scene.Report(_scene.A, Live(First));
        Assert.Equal(VolumeDuty.Drop, VolumeDuties.Of(_scene.Record, _scene.B)!.Duty);
    }

    [Fact]
    public void Begins_a_new_epoch_when_the_primary_is_behind_a_replica()
    {
        _scene.Replicate();
        VolumeRecord before = _scene.Record;
        VolumeSupervisor supervisor = new();
        VolumeStatus replica = new(before.Id, before.Epoch, VolumeDuty.Follow) { Newest = new(before.Epoch, 7) };
        VolumeStatus primary = replica with { Duty = VolumeDuty.Write };
        _scene.Control.Do(tx => supervisor.Take(tx, _scene.B, [replica]));
        _scene.Control.Do(tx => supervisor.Take(tx, _scene.A, [primary]));
        Assert.Equal(before.Epoch, _scene.Record.Epoch);

        _scene.Control.Do(tx => supervisor.Take(tx, _scene.A, [primary with { Newest = new(before.Epoch, 3) }]));

        Assert.Equal(before.Epoch + 1, _scene.Record.Epoch);
    }

    [Fact]
    public void Keeps_the_claims_with_a_failover_when_the_primary_rejoins_meanwhile()
    {
        LosePrimary();
        VolumeHolder answered = _scene.Record.FindHolder(_scene.B)! with { Answered = _scene.Record.Epoch };
        _scene.Control.Change(tx => tx.Put(_scene.Record.With(answered)));
        _scene.Settle();
        Assert.Equal(VolumePhase.Arriving, _scene.Record.Phase);

        NodeId again = _scene.Join("a", Live(First));
        Assert.Equal((_scene.A, _scene.A), (_scene.Record.NodeId, _scene.Claim.NodeId));

        _scene.Control.SetState(_scene.B, NodeState.Down);
        _scene.Settle();
        Assert.Equal((again, again), (_scene.Record.NodeId, _scene.Claim.NodeId));
    }

    [Fact]
    public void Prefers_the_rejoined_volume_to_a_replica_that_is_yet_to_be_chosen()
    {
        LosePrimary();

        NodeId again = _scene.Join("d", Live(First));

        Assert.Equal(again, _scene.RunningOn(_scene.Db));
    }

    [Fact]
    public void Does_not_tell_a_primary_that_a_failing_replica_has_its_final_snapshot()
    {
        _scene.Replicate();
        VolumeRecord volume = _scene.Record;
        VolumeSupervisor supervisor = new();
        VolumeStatus failing = new(volume.Id, volume.Epoch, VolumeDuty.Follow) { Error = "the node is not reached" };
        CopyStamp last = new(volume.Epoch, 3);
        VolumeStatus primary = new(volume.Id, volume.Epoch, VolumeDuty.Write) { Newest = last, FinalSnapshot = last };
        _scene.Control.Do(tx => supervisor.Take(tx, _scene.B, [failing]));

        VolumeAdvice advice = Assert.Single(_scene.Control.Do(tx => supervisor.Take(tx, _scene.A, [primary])));

        Assert.False(advice.WantsSnapshot);
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(7, false)]
    public void Tells_a_primary_only_of_a_replica_with_exactly_its_final_snapshot(int number, bool isReplicated)
    {
        _scene.Replicate();
        _scene.Control.Change(tx => tx.Put(_scene.Record.Enter(VolumePhase.Settled, tx.Now)));
        VolumeRecord volume = _scene.Record;
        VolumeSupervisor supervisor = new();
        CopyStamp last = new(volume.Epoch - 1, 3);
        VolumeStatus replica = new(volume.Id, volume.Epoch, VolumeDuty.Follow) { Newest = new(last.Epoch, number) };
        VolumeStatus primary = new(volume.Id, volume.Epoch, VolumeDuty.Write) { Newest = last, FinalSnapshot = last };
        _scene.Control.Do(tx => supervisor.Take(tx, _scene.B, [replica]));

        VolumeAdvice advice = Assert.Single(_scene.Control.Do(tx => supervisor.Take(tx, _scene.A, [primary])));

        Assert.Equal(isReplicated, advice.WantsSnapshot);
    }

    [Fact]
    public void Names_a_way_out_when_the_node_that_should_return_a_volume_is_gone()
    {
        _scene.Replicate();
        _scene.Remove(_scene.A);
        _scene.Control.Change(tx =>
        {
            tx.Put(_scene.Record with { Phase = VolumePhase.Returning, LostAt = tx.Now });
            tx.Put(new VolumeClaim(new("db", 1, "plain"), _scene.A, tx.Now, "a"));
            ServiceRecord service = tx.GetService(_scene.Db)!;
            Assert.True(
                ServiceCommands
                    .Update(tx, _scene.Db, service.Meta.Version, WithVolumes(service.Spec, "data", "plain"))
                    .IsOk
            );
        });
        _scene.Settle();

        Assert.Equal(VolumePhase.Returning, _scene.Record.Phase);
        Assert.Contains(_scene.Control.CurrentOf(_scene.Db), static task =>
            task.Status.Error.Contains("--release-volumes db", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Turns_a_stale_volume_into_a_snapshot_and_gives_it_to_no_task()
    {
        _scene.Remove(_scene.B);
        _scene.Remove(_scene.C);
        _scene.Control.Update(_scene.Db, static spec => spec with { Placement = new() { MaxReplicasPerNode = 1 } });
        NodeId rejoined = _scene.Join("d", Live(Older));

        VolumeAssignment duty = VolumeDuties.Of(_scene.Record, rejoined)!;
        Assert.Equal(VolumeDuty.Retire, duty.Duty);
        Assert.StartsWith("lost-", duty.KeepAs, StringComparison.Ordinal);
        _scene.Scale(2);
        Assert.DoesNotContain(_scene.Control.CurrentOf(_scene.Db), task => task.NodeId == rejoined);
    }

    [Fact]
    public void Makes_the_snapshot_that_a_failover_promised_for_a_removed_node()
    {
        _scene.Replicate();
        VolumeLoss loss = new(_scene.C, "c", _scene.Control.Now, _scene.Control.Now, "lost-1");
        _scene.Control.Change(tx => tx.Put(_scene.Record with { Loss = loss }));
        _scene.Remove(_scene.C);

        NodeId rejoined = _scene.Join("c", Live(Older));

        Assert.Equal("lost-1", VolumeDuties.Of(_scene.Record, rejoined)!.KeepAs);
        Assert.Equal(rejoined, _scene.Record.Loss!.NodeId);
    }

    [Fact]
    public void Returns_a_task_to_the_scheduler_when_its_data_vanishes_before_it_starts()
    {
        _scene.Control.Update(_scene.Db, static spec =>
            spec with
            {
                Restart = new() { Condition = RestartCondition.None },
            }
        );
        _scene.Scale(0);
        _scene.Control.Scale(_scene.Db, 1);
        _scene.Control.Settle();
        Assert.Equal(TaskState.Assigned, _scene.Control.CurrentOf(_scene.Db)[0].Status.State);

        _scene.Report(_scene.A);

        Assert.Contains("is missing on a", _scene.WhyWaiting(), StringComparison.Ordinal);
    }

    [Fact]
    public void Goes_to_a_restored_volume_that_replaces_its_mount()
    {
        _scene.Report(_scene.A, Live(First), Live(Other, "restored"));

        _scene.Control.Update(_scene.Db, static spec => WithVolumes(spec, "restored"));
        _scene.Settle();

        Assert.Equal(_scene.A, _scene.RunningOn(_scene.Db));
    }

    [Fact]
    public void Waits_when_a_newly_mounted_volume_is_not_with_its_other_data()
    {
        _scene.Report(_scene.B, Live(Other, "restored"));

        _scene.Control.Update(_scene.Db, static spec => WithVolumes(spec, "data", "restored"));
        _scene.Settle();

        TaskRecord next = Assert.Single(_scene.Control.CurrentOf(_scene.Db), static task => task.NodeId.IsNone);
        Assert.Contains("data on a, restored on b", next.Status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Keeps_the_replicas_of_the_former_data_when_another_volume_is_adopted()
    {
        _scene.Replicate();
        VolumeId former = _scene.Record.Id;
        _scene.Scale(0);
        _scene.Report(_scene.C, Live(Other));

        _scene.Control.Do(tx => VolumeAdoption.Adopt(tx, "data", _scene.C, ""));

        Assert.NotEqual(former, _scene.Record.Id);
        Assert.Equal((_scene.C, 2), (_scene.Record.NodeId, _scene.Record.Policy.Copies));
    }

    [Fact]
    public void Refuses_adoption_while_the_service_runs_on_its_data()
    {
        _scene.Report(_scene.B, Live(Other));

        ClusterError error = _scene.Control.Refuses(tx => VolumeAdoption.Adopt(tx, "data", _scene.B, ""));

        Assert.Contains("service db still uses its volume on a", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Stores_no_identity_at_the_second_feature_level()
    {
        ControlScene old = new(featureLevel: FeatureLevels.Second);
        NodeId node = old.AddNode("a");
        NodeDescription description = new()
        {
            IdentifiesVolumes = true,
            Inventory = new() { Volumes = [Live(First)] },
        };
        old.Do(tx => Cluster.Control.Dispatcher.NodeStatusUpdates.MarkReady(tx, node, description, "10.0.0.1"));
        old.AddService("db", 1, static spec => WithVolumes(spec, "data"));
        old.AgentsObey();
        Assert.True(Assert.Single(old.State.VolumeClaims).Identity.IsNone);

        old.RaiseTo(FeatureLevels.Third);
        old.Do(tx => Cluster.Control.Dispatcher.NodeStatusUpdates.MarkReady(tx, node, description, "10.0.0.1"));
        old.Settle();

        Assert.Equal(First, Assert.Single(old.State.VolumeClaims).Identity);
    }

    private void LosePrimary()
    {
        _scene.Replicate();
        _scene.Remove(_scene.A);
        _scene.Control.Change(tx => tx.Put(_scene.Record with { LostAt = tx.Now }));
        _scene.Settle();
        Assert.Equal(VolumePhase.Asking, _scene.Record.Phase);
    }
}
