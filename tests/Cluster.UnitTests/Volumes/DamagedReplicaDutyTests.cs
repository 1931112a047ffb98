using Cluster.Agent.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>What a node does about a replica in which a check has found damage.</summary>
public sealed class DamagedReplicaDutyTests
{
    private static readonly VolumeId Id = new(7);
    private static readonly CopyStamp Stamp = new(1, 4);
    private static readonly ClusterTime Now = ClusterTime.FromUtc(DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(true, VolumeAction.Fetch)]
    [InlineData(false, VolumeAction.Restore)]
    public void The_target_repairs_its_replica_before_it_restores_it(bool isDamaged, VolumeAction expected)
    {
        VolumeStateMachine machine = new(new VolumeAssignment(Id, "db", 2, VolumeDuty.Arrive) { Snapshot = Stamp });
        List(machine, isDamaged);

        Assert.Equal(expected, machine.Begin(isInUse: false, Now)?.Action);
    }

    [Fact]
    public void A_failover_is_offered_no_damaged_replica_until_a_user_accepts_it()
    {
        VolumeStateMachine machine = new(new VolumeAssignment(Id, "db", 2, VolumeDuty.Answer));
        List(machine, isDamaged: true);
        Assert.Null(machine.Begin(isInUse: false, Now));
        Assert.True(machine.Status().IsDone);
        Assert.Null(machine.Status().Copy);
        Assert.Contains("its replica is damaged", machine.Status().Error, StringComparison.Ordinal);

        machine.Advise(new VolumeAdvice(Id, 2));
        List(machine, isDamaged: false);
        Assert.Equal(Stamp, machine.Status().Copy?.Stamp);
    }

    private static void List(VolumeStateMachine machine, bool isDamaged)
    {
        Assert.Equal(VolumeAction.List, machine.Begin(isInUse: false, Now)?.Action);
        VolumeSnapshot replica = new("db", Stamp.NameFor(Id), DateTimeOffset.UnixEpoch, 1) { IsDamaged = isDamaged };
        machine.End(null, new VolumeListing(Exists: false, CanSnapshot: true, [replica]), isInUse: false, Now);
    }
}
