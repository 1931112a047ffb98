using System.Runtime.InteropServices;
using Cluster.Model.Volumes;
using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of tasks. There may be a million, so any index added here costs for each of them.</summary>
internal static class TaskRows
{
    public static readonly KeyIndex<ServiceTaskKey, TaskRecord> ByService = new(static row => new(row.ServiceId, row.Id, row.Slot));

    /// <summary>Indexes the assigned tasks by node.</summary>
    public static readonly GroupIndex<NodeId, TaskId, TaskRecord> ByNode = new(static row => row.NodeId, static row => row.Id);

    /// <summary>Counts tasks by template and by whether they are over.</summary>
    public static readonly CountIndex<PairKey<TemplateId, bool>, TaskRecord> Uses = new(static row => new(row.Template, row.IsOver));

    public static readonly RowKind<TaskId, TaskRecord> Kind = new(Table.Tasks, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByService, ByNode, Uses],
    };
}

/// <summary>Orders tasks by service, slot and id.</summary>
[StructLayout(LayoutKind.Sequential, Pack = 8)]
internal readonly record struct ServiceTaskKey(ServiceId ServiceId, TaskId TaskId, int Slot) : IComparable<ServiceTaskKey>
{
    public int CompareTo(ServiceTaskKey other)
    {
        int order = ServiceId.CompareTo(other.ServiceId);
        if (order == 0) order = Slot.CompareTo(other.Slot);
        return order == 0 ? TaskId.CompareTo(other.TaskId) : order;
    }
}

internal static class TemplateRows
{
    public static readonly ReferenceIndex<PairKey<NetworkId, TemplateId>, TaskTemplate> ByNetwork = new(
        static row => row.Networks.Select(network => new PairKey<NetworkId, TemplateId>(network.Id, row.Id)));

    public static readonly ReferenceIndex<PairKey<SecretId, TemplateId>, TaskTemplate> BySecret = new(
        static row => row.Container.Secrets.Select(file => new PairKey<SecretId, TemplateId>(file.Id, row.Id)));

    public static readonly RowKind<TemplateId, TaskTemplate> Kind = new(Table.Templates, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByNetwork, BySecret],
    };
}

internal static class RestartHistoryRows
{
    public static readonly RowKind<SlotKey, RestartHistory> Kind = new(Table.RestartHistories, static row => row.Key);
}

internal static class PortClaimRows
{
    public static readonly RowKind<PortClaimKey, PortClaim> Kind =
        new(Table.PortClaims, static row => row.Key) { OwnerOf = static row => row.TaskId.Value };
}

/// <summary>
/// The table that records which node has each slot's data. It is written from <see cref="FeatureLevels.Second"/> on.
/// </summary>
internal static class VolumeClaimRows
{
    public static readonly KeyIndex<PairKey<NodeId, VolumeClaimKey>, VolumeClaim> ByNode = new(
        static row => row.NodeId.IsNone ? null : new(row.NodeId, row.Key));

    public static readonly KeyIndex<PairKey<NameKey, PairKey<NodeId, VolumeClaimKey>>, VolumeClaim> ByVolume = new(
        static row => row.NodeId.IsNone ? null : new(new(row.Key.Volume), new(row.NodeId, row.Key)));

    public static readonly RowKind<VolumeClaimKey, VolumeClaim> Kind =
        new(Table.VolumeClaims, static row => row.Key) { Indexes = [ByNode, ByVolume] };
}

/// <summary>The table of local volumes that have copies or are moving.</summary>
internal static class VolumeRows
{
    /// <summary>A volume that its home has deleted gets a key that no name equals.</summary>
    public static readonly KeyIndex<PairKey<NodeId, NameKey>, VolumeRecord> ByHome = new(
        static row => new(row.NodeId, new(row.IsDeleted ? $"/{row.Id}" : row.Name)), isUnique: true);

    public static readonly RowKind<VolumeId, VolumeRecord> Kind =
        new(Table.Volumes, static row => row.Id) { Indexes = [ByHome] };
}
