using Cluster.Agent.Tasks;
using Cluster.Agent.Volumes;
using Cluster.Model.Ids;
using Cluster.Model.Time;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

/// <summary>A node has the volumes data and wal of one task. Round N is taken at second N.</summary>
public sealed class ReplicationRoundsTests
{
    private static readonly ClusterTime Now = ClusterTime.FromUtc(DateTimeOffset.UnixEpoch.AddHours(1));

    private VolumeStateMachine _data = null!;
    private VolumeStateMachine _wal = null!;
    private ReplicationRounds _rounds = null!;

    [Fact]
    public void The_primary_takes_both_snapshots_together_once_a_replica_has_both_former_ones()
    {
        Start(VolumeDuty.Write, data: [1], wal: [1]);
        Advise(_data, newest: 1, wantsSnapshot: true);
        Advise(_wal, newest: 1);
        Assert.Empty(Advance());

        Advise(_wal, newest: 1, wantsSnapshot: true);

        AgentEffect.StartVolumeRound round = Assert.IsType<AgentEffect.StartVolumeRound>(Assert.Single(Advance()));
        Assert.Equal([NameOf(_data, 2), NameOf(_wal, 2)], round.Takes.Select(static take => take.Operation.Snapshot));
    }

    [Fact]
    public void The_final_round_waits_until_nothing_writes_to_either_volume()
    {
        Start(VolumeDuty.Write, data: [1], wal: [1]);
        _data.WantsFinalSnapshot = true;
        Assert.Empty(Advance());

        _wal.WantsFinalSnapshot = true;

        AgentEffect.StartVolumeRound round = Assert.IsType<AgentEffect.StartVolumeRound>(Assert.Single(Advance()));
        Assert.Equal([true, true], round.Takes.Select(static take => take.Operation.IsFinal));
    }

    [Fact]
    public void A_replica_offers_and_keeps_its_last_whole_round_and_waits_for_the_slower_volume()
    {
        Start(VolumeDuty.Follow, data: [1], wal: [1]);
        Advise(_data, newest: 2);
        Advise(_wal, newest: 2);
        Assert.Equal(2, Advance().Count);

        End(_wal, [1, 2]);
        Advise(_wal, newest: 3);
        Assert.Empty(Advance());
        Assert.Equal([1, 1], Offered());

        End(_data, [1, 2]);
        Assert.Equal([2, 2], Offered());
        Assert.Equal(new VolumeOperation(VolumeAction.Remove, "wal", NameOf(_wal, 1)), _wal.Begin(isInUse: false, Now));
    }

    [Fact]
    public void A_failover_is_offered_the_last_whole_round()
    {
        Start(VolumeDuty.Answer, data: [4, 5], wal: [4]);

        Assert.Equal([4, 4], Offered());
    }

    private static string NameOf(VolumeStateMachine volume, int round) =>
        new CopyStamp(1, round).NameFor(volume.Assignment.Id);

    private static void Advise(VolumeStateMachine volume, int newest, bool wantsSnapshot = false) =>
        volume.Advise(
            new(volume.Assignment.Id, 1)
            {
                Newest = new(1, newest),
                WantsSnapshot = wantsSnapshot,
                Needed = [new(1, newest)],
            }
        );

    private static void End(VolumeStateMachine volume, int[] rounds)
    {
        string name = volume.Assignment.Name;
        VolumeSnapshot[] snapshots =
        [
            .. rounds.Select(round => new VolumeSnapshot(
                name,
                NameOf(volume, round),
                DateTimeOffset.UnixEpoch.AddSeconds(round),
                1
            )),
        ];
        volume.End(
            error: null,
            new(Exists: volume.Assignment.Duty == VolumeDuty.Write, CanSnapshot: true, snapshots),
            isInUse: false,
            Now
        );
    }

    private void Start(VolumeDuty duty, int[] data, int[] wal)
    {
        VolumeAssignment first = new(new VolumeId(1), "data", 1, duty)
        {
            Group = new(1),
            Every = TimeSpan.FromSeconds(10),
            IsLeased = true,
        };
        _data = new(first);
        _wal = new(first with { Id = new(2), Name = "wal" });
        _rounds = Assert.Single(ReplicationRounds.Assign([_data, _wal]));
        foreach ((VolumeStateMachine volume, int[] rounds) in new[] { (_data, data), (_wal, wal) })
        {
            while (volume.Begin(isInUse: false, Now) is not null)
            {
                End(volume, rounds);
            }
        }
    }

    private List<AgentEffect> Advance()
    {
        Assert.Null(_data.Begin(isInUse: false, Now));
        Assert.Null(_wal.Begin(isInUse: false, Now));
        return [.. _rounds.Begin(Now)];
    }

    private long[] Offered() => [_data.Status().Copy!.Stamp.Number, _wal.Status().Copy!.Stamp.Number];
}
