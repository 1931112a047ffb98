using Cluster.Model.Csi;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of cluster volumes. It is written from <see cref="FeatureLevels.Second"/> on.</summary>
internal static class CsiVolumeRows
{
    public static readonly KeyIndex<NameKey, CsiVolume> ByName = new(static row => new(row.Name), isUnique: true);

    public static readonly KeyIndex<PairKey<NameKey, CsiVolumeId>, CsiVolume> ByGroup = new(
        static row => row.Spec.Group.Length == 0 ? null : new(new(row.Spec.Group), row.Id));

    /// <summary>Indexes the volumes that have a call under way.</summary>
    public static readonly KeyIndex<CsiVolumeId, CsiVolume> Calling = new(static row => row.Call is null ? null : row.Id);

    public static readonly ReferenceIndex<PairKey<TaskId, CsiVolumeId>, CsiVolume> ByTask = new(
        static row => row.Users.Select(user => new PairKey<TaskId, CsiVolumeId>(user.TaskId, row.Id)).Distinct());

    /// <summary>Indexes volumes by the nodes that have them or wait for them.</summary>
    public static readonly ReferenceIndex<PairKey<NodeId, CsiVolumeId>, CsiVolume> ByNode = new(
        static row => row.Users.Select(static user => user.NodeId).Union(row.Attachments.Select(static one => one.NodeId))
            .Select(node => new PairKey<NodeId, CsiVolumeId>(node, row.Id)));

    public static readonly RowKind<CsiVolumeId, CsiVolume> Kind = new(Table.CsiVolumes, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByName, ByGroup, Calling, ByTask, ByNode],
    };
}
