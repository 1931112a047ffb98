using Cluster.Control.Volumes;
using Cluster.Model.States;
using Cluster.Model.Volumes;
using Xunit;
using static Cluster.UnitTests.Volumes.VolumeScene;

namespace Cluster.UnitTests.Volumes;

/// <summary>A cluster that is recovered from an older state finds out where the newest data is before it acts.</summary>
public sealed class VolumeRecoveryTests
{
    private readonly VolumeScene _scene = new();

    [Fact]
    public void Starts_on_a_plain_volume_once_the_other_nodes_have_reported_or_are_down()
    {
        _scene.Recover();
        _scene.Restart();
        Assert.Contains("volume data waits for a, which may have newer", _scene.WhyWaiting(), StringComparison.Ordinal);

        _scene.Report(_scene.A, Live(First));
        _scene.Report(_scene.C);
        Assert.Contains("volume data waits for b,", _scene.WhyWaiting(), StringComparison.Ordinal);

        _scene.Control.SetState(_scene.B, NodeState.Down);
        _scene.Settle();

        Assert.Equal(_scene.A, _scene.RunningOn(_scene.Db));
    }

    [Fact]
    public void Follows_a_moved_volume_although_its_former_node_has_gone_back_too()
    {
        _scene.Recover();
        _scene.Restart();
        _scene.Report(_scene.A, Live(First));
        _scene.Report(_scene.C);
        _scene.Report(_scene.B, Live(Newer));

        Assert.Equal(_scene.B, _scene.RunningOn(_scene.Db));
    }

    [Fact]
    public void Follows_a_volume_that_moved_after_the_backup()
    {
        _scene.Recover();
        _scene.Restart();
        _scene.Report(_scene.A);
        _scene.Report(_scene.C);
        _scene.Report(_scene.B, Live(Newer));

        Assert.Equal(_scene.B, _scene.RunningOn(_scene.Db));
        Assert.Equal((Newer, false), (_scene.Claim.Identity, _scene.Claim.IsUnconfirmed));
    }

    [Fact]
    public void Hears_all_nodes_before_it_trusts_a_primary_that_may_have_failed_over()
    {
        _scene.Replicate();
        _scene.Recover();
        _scene.Restart();
        _scene.Report(_scene.A, Live(First));
        _scene.Report(_scene.C);
        Assert.Contains("'cluster node rm b'", _scene.WhyWaiting(), StringComparison.Ordinal);
        Assert.Equal(VolumeDuty.Hold, VolumeDuties.Of(_scene.Record, _scene.A)!.Duty);
        Assert.Equal(VolumeDuty.Answer, VolumeDuties.Of(_scene.Record, _scene.B)!.Duty);

        _scene.Report(_scene.B, Live(Newer));

        Assert.Equal(_scene.B, _scene.RunningOn(_scene.Db));
        Assert.Equal(VolumeDuty.Retire, VolumeDuties.Of(_scene.Record, _scene.A)!.Duty);
    }

    [Fact]
    public void Creates_no_volume_for_a_task_of_the_backup_whose_data_has_left()
    {
        _scene.Control.Change(static tx =>
            tx.Put(tx.Cluster! with { Spec = new() { VolumeCopies = new(2, default) } })
        );
        _scene.Settle();
        _scene.Recover();

        _scene.Report(_scene.A);
        _scene.Report(_scene.C);
        _scene.Report(_scene.B, Live(Newer));

        Assert.Equal(_scene.B, _scene.Record.NodeId);
    }

    [Fact]
    public void Does_not_start_on_a_primary_that_is_older_than_a_replica()
    {
        _scene.Replicate();
        _scene.Recover();
        _scene.Restart();
        _scene.Report(_scene.A, Live(First));
        _scene.Report(_scene.C, Replica(Newer));
        _scene.Remove(_scene.B);

        Assert.Contains("a has only older data", _scene.WhyWaiting(), StringComparison.Ordinal);
        Assert.Equal(Newer, VolumeDuties.Of(_scene.Record, _scene.A)!.Identity);
        Assert.NotNull(_scene.Record.FindHolder(_scene.C));
    }

    [Fact]
    public void Keeps_waiting_for_a_volume_that_was_removed_after_the_backup()
    {
        _scene.Recover();
        _scene.Restart();
        _scene.Report(_scene.A, Removed(First));
        _scene.Report(_scene.B);
        _scene.Report(_scene.C);

        Assert.Contains("is missing on a", _scene.WhyWaiting(), StringComparison.Ordinal);
    }

    [Fact]
    public void Drops_a_move_that_was_under_way_and_raises_the_epoch()
    {
        _scene.Control.Do(tx => VolumeCommands.Move(tx, "data", default, _scene.B));
        _scene.Settle();
        VolumeRecord moving = _scene.Record;
        Assert.NotNull(moving.Move);

        _scene.Recover();

        Assert.Equal((null, VolumePhase.Settled), (_scene.Record.Move, _scene.Record.Phase));
        Assert.True(_scene.Record.WantedNode.IsNone);
        Assert.True(_scene.Record.Epoch > moving.Epoch);
    }
}
