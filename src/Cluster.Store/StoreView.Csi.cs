using Cluster.Model.Csi;
using Cluster.Store.Kinds;

namespace Cluster.Store;

/// <summary>Queries for cluster volumes.</summary>
public abstract partial class StoreView
{
    private static readonly CsiVolumeId LastCsiVolume = new(UInt128.MaxValue);

    public IEnumerable<CsiVolume> CsiVolumes => Rows(CsiVolumeRows.Kind).All;

    /// <summary>The volumes that have a call under way.</summary>
    public IEnumerable<CsiVolume> CallingCsiVolumes => Index(CsiVolumeRows.Calling).All;

    public CsiVolume? GetCsiVolume(CsiVolumeId id) => Rows(CsiVolumeRows.Kind).Get(id);

    public CsiVolume? FindCsiVolumeByName(string name) => Index(CsiVolumeRows.ByName).Get(new(name));

    public IEnumerable<CsiVolume> CsiVolumesOfGroup(string group) =>
        Index(CsiVolumeRows.ByGroup).Range(new(new(group), default), new(new(group), LastCsiVolume));

    public IEnumerable<CsiVolume> CsiVolumesOfTask(TaskId id) =>
        Index(CsiVolumeRows.ByTask).Range(new(id, default), new(id, LastCsiVolume));

    /// <summary>The volumes that the node has, or that its tasks wait for.</summary>
    public IEnumerable<CsiVolume> CsiVolumesOfNode(NodeId id) =>
        Index(CsiVolumeRows.ByNode).Range(new(id, default), new(id, LastCsiVolume));
}
