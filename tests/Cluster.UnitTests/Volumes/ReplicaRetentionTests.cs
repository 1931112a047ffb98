using Cluster.Agent.Volumes;
using Cluster.Model.Specs;
using Cluster.Model.Volumes;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class ReplicaRetentionTests
{
    private static readonly VolumeCopy Oldest = Snapshot(1);
    private static readonly VolumeCopy Middle = Snapshot(2);
    private static readonly VolumeCopy Newest = Snapshot(3);
    private static readonly VolumeCopy[] All = [Oldest, Middle, Newest];

    [Fact]
    public void Prunes_nothing_until_the_leader_says_what_is_needed() =>
        Assert.Null(ReplicaRetention.FindPrunable(All, Newest, needed: null));

    [Fact]
    public void Prunes_the_oldest_snapshot_first() =>
        Assert.Equal(Oldest, ReplicaRetention.FindPrunable(All, Newest, Needed()));

    [Fact]
    public void Keeps_what_another_node_continues_from() =>
        Assert.Equal(Middle, ReplicaRetention.FindPrunable(All, Newest, Needed(Oldest.Stamp)));

    [Fact]
    public void Keeps_the_newest_snapshot_and_the_newest_complete_one() =>
        Assert.Null(ReplicaRetention.FindPrunable([Oldest, Newest], newestComplete: Oldest, Needed()));

    private static VolumeCopy Snapshot(long number) => new(new CopyStamp(Epoch: 1, number), TakenAt: default);

    private static ValueList<CopyStamp> Needed(params CopyStamp[] stamps) => stamps.ToValueList();
}
