using Cluster.Agent.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>A node works only on the data that the managers mean.</summary>
public sealed class VolumeStateMachineTests
{
    private static readonly VolumeIdentity Own = new(Id: 7, Generation: 20);
    private static readonly VolumeIdentity Other = new(Id: 8, Generation: 20);
    private static readonly ClusterTime Now = ClusterTime.FromUtc(DateTimeOffset.UnixEpoch);
    private static readonly CopyStamp Sealed = new(Epoch: 2, Number: 0);

    private static readonly VolumeAssignment Assignment = new(new VolumeId(1), "db", 2, VolumeDuty.Write)
    {
        Every = TimeSpan.FromSeconds(10),
        Identity = Own,
    };

    [Theory]
    [InlineData(VolumeDuty.Write)]
    [InlineData(VolumeDuty.Clean)]
    [InlineData(VolumeDuty.Hold)]
    [InlineData(VolumeDuty.Seal)]
    [InlineData(VolumeDuty.Return)]
    [InlineData(VolumeDuty.Prepare)]
    public void A_primary_without_its_data_says_so_and_does_nothing(VolumeDuty duty)
    {
        foreach (VolumeIdentity found in (VolumeIdentity[])[default, Other, Own with { Generation = 19 }])
        {
            VolumeStateMachine machine = Listed(Assignment with { Duty = duty, Snapshot = Sealed }, Listing(found));

            Assert.Null(machine.Begin(isInUse: false, Now));
            Assert.True(machine.Status().IsMissing);
            Assert.Equal(duty == VolumeDuty.Return, machine.Status().IsDone);
            Assert.Equal(duty is VolumeDuty.Seal or VolumeDuty.Prepare, machine.Status().Error.Length > 0);
        }
    }

    [Fact]
    public void A_removal_spares_another_volume_of_the_name()
    {
        VolumeAssignment removal = Assignment with { Duty = VolumeDuty.Delete };

        Assert.Null(Listed(removal, Listing(Other)).Begin(isInUse: false, Now));
        Assert.Equal(
            new VolumeOperation(VolumeAction.Retire, "db") { Identity = Own },
            Listed(removal, Listing(Own)).Begin(isInUse: false, Now)
        );
    }

    [Fact]
    public void A_sealed_volume_is_not_missing()
    {
        VolumeAssignment seal = Assignment with { Duty = VolumeDuty.Seal, Snapshot = Sealed };
        VolumeStateMachine machine = Listed(seal, Listing(default, Snapshot(Own)));

        Assert.Null(machine.Begin(isInUse: false, Now));
        Assert.True(machine.Status() is { IsDone: true, IsMissing: false });
    }

    [Fact]
    public void A_generation_that_was_raised_after_the_listing_is_no_loss()
    {
        VolumeStateMachine machine = Listed(Assignment, Listing(Own));

        machine.Assign(Assignment with { Identity = Own.Next(0) });
        Assert.False(machine.Status().IsMissing);
        Assert.Equal(VolumeAction.List, machine.Begin(isInUse: true, Now)?.Action);

        machine.End(error: null, Listing(Own), isInUse: true, Now);
        Assert.True(machine.Status().IsMissing);
    }

    [Fact]
    public void A_volume_that_was_created_after_the_listing_is_not_missing()
    {
        VolumeStateMachine machine = Listed(Assignment with { Identity = default }, Listing(default));

        machine.Assign(Assignment with { MustExist = true });
        Assert.False(machine.Status().IsMissing);
        Assert.Equal(VolumeAction.List, machine.Begin(isInUse: false, Now)?.Action);

        machine.End(error: null, Listing(default), isInUse: false, Now);
        Assert.True(machine.Status().IsMissing);
    }

    [Fact]
    public void A_new_epoch_needs_a_new_final_snapshot()
    {
        VolumeStateMachine machine = Listed(Assignment, Listing(Own));
        machine.WantsFinalSnapshot = true;
        Assert.True(machine.Begin(isInUse: false, Now)?.IsFinal);
        machine.End(error: null, Listing(Own), isInUse: false, Now);
        Assert.Equal(Assignment.Epoch, machine.FinalSnapshot.Epoch);

        machine.Assign(Assignment with { Epoch = Assignment.Epoch + 1 });

        Assert.True(machine.FinalSnapshot.IsNone);
    }

    [Theory]
    [InlineData(VolumeDuty.Arrive, 500)]
    [InlineData(VolumeDuty.Return, 0)]
    public void Only_an_arrival_leads_to_a_new_generation(VolumeDuty duty, long nextGeneration)
    {
        VolumeAssignment restore = Assignment with { Duty = duty, Snapshot = Sealed, NextGeneration = 500 };

        VolumeOperation? operation = Listed(restore, Listing(default, Snapshot(Own))).Begin(isInUse: false, Now);
        Assert.NotNull(operation);
        Assert.Equal(VolumeAction.Restore, operation.Action);
        Assert.Equal(Own, operation.Identity);
        Assert.Equal(nextGeneration, operation.NextGeneration);
    }

    [Fact]
    public void A_replica_of_another_volume_is_not_offered_for_a_failover()
    {
        VolumeAssignment answer = Assignment with { Duty = VolumeDuty.Answer };

        Assert.Null(Listed(answer, Listing(default, Snapshot(Other))).Status().Copy);
        Assert.NotNull(Listed(answer, Listing(default, Snapshot(Own))).Status().Copy);
        Assert.NotNull(Listed(answer, Listing(default, Snapshot(default))).Status().Copy);
    }

    private static VolumeStateMachine Listed(VolumeAssignment assignment, VolumeListing listing)
    {
        VolumeStateMachine machine = new(assignment);
        Assert.Equal(VolumeAction.List, machine.Begin(isInUse: false, Now)?.Action);
        machine.End(error: null, listing, isInUse: false, Now);
        return machine;
    }

    private static VolumeListing Listing(VolumeIdentity found, params VolumeSnapshot[] snapshots) =>
        new(Exists: !found.IsNone, CanSnapshot: true, snapshots) { Identity = found };

    private static VolumeSnapshot Snapshot(VolumeIdentity identity) =>
        new("db", Sealed.NameFor(Assignment.Id), DateTimeOffset.UnixEpoch, 1) { Identity = identity };
}
