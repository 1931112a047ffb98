using Cluster.Model.Volumes;

namespace Cluster.Api.Codec;

/// <summary>
/// Encodes a node's inventory within its description. The released lists are always written, and the complete list of
/// volumes only if they cannot express it.
/// </summary>
public static class InventoryCodec
{
    public static V1.NodeDescription With(this V1.NodeDescription proto, NodeInventory inventory)
    {
        ReleasedVolumeLists released = ReleasedVolumeLists.Of(inventory);
        proto.Volumes.Add(released.Names);
        proto.SharedVolumes.Add(released.Shares);
        proto.HeldVolumes.Add(released.Held.Select(VolumeIdentityCodec.ToProto));
        proto.HasMoreVolumes = released.HasMore;
        if (released.ToInventory().Volumes != inventory.Volumes)
        {
            proto.AllVolumes = new V1.HeldVolumes
            {
                Volumes = { inventory.Volumes.Select(VolumeIdentityCodec.ToProto) },
                Incomplete = inventory.IsIncomplete,
            };
        }

        proto.TaskData.Add(inventory.TaskData.Select(ToProto));
        proto.HostPaths.Add(inventory.Paths.Select(ToProto));
        return proto;
    }

    public static NodeInventory InventoryOf(V1.NodeDescription proto) =>
        VolumesOf(proto) with
        {
            TaskData = FieldReader.List(proto.TaskData, "task_data", ToModel),
            Paths = FieldReader.List(proto.HostPaths, "host_paths", ToModel),
        };

    /// <summary>Replaces the reported volumes of the nodes that have just listed theirs, because a report may be on its way.</summary>
    public static IEnumerable<NodeRecord> Refresh(IEnumerable<NodeRecord> nodes, IEnumerable<V1.NodeVolumes> listed)
    {
        ILookup<string, V1.NodeVolumes> answers = listed
            .Where(static one => one.Error.Length == 0)
            .ToLookup(static one => one.NodeId);
        return nodes.Select(node =>
            answers[node.Id.ToString()].FirstOrDefault() is { } answer ? Refresh(node, answer) : node
        );
    }

    public static V1.WatchedPath ToProto(WatchedPath model) =>
        new() { Path = model.Path, HomeNodeIds = { model.Homes.Select(static node => node.ToString()) } };

    public static WatchedPath ToModel(V1.WatchedPath proto) =>
        new(
            proto.Path,
            [.. proto.HomeNodeIds.Select(static id => FieldReader.RequiredId<NodeId>(id, "home_node_ids"))]
        );

    private static NodeRecord Refresh(NodeRecord node, V1.NodeVolumes answer)
    {
        IEnumerable<HeldVolume> volumes = answer.Volumes.Select(volume =>
            volume.Storage is null
                ? node.Description.Inventory.Live(volume.Name) ?? new HeldVolume(volume.Name, default)
                : new HeldVolume(volume.Name, default, HeldVolumeKind.Share)
        );
        NodeInventory inventory = node.Description.Inventory with { Volumes = [.. volumes] };
        return node with { Description = node.Description with { Inventory = inventory } };
    }

    private static NodeInventory VolumesOf(V1.NodeDescription proto)
    {
        if (proto.AllVolumes is { } all)
        {
            return new NodeInventory
            {
                Volumes = FieldReader.List(all.Volumes, "all_volumes", VolumeIdentityCodec.ToModel),
                IsIncomplete = all.Incomplete,
            };
        }

        return new ReleasedVolumeLists(
            FieldReader.Texts(proto.Volumes),
            FieldReader.Texts(proto.SharedVolumes),
            FieldReader.List(proto.HeldVolumes, "held_volumes", VolumeIdentityCodec.ToModel),
            proto.HasMoreVolumes
        ).ToInventory();
    }

    private static V1.TaskData ToProto(TaskData model) =>
        new()
        {
            Kind = (V1.TaskDataKind)model.Kind,
            TaskId = model.TaskId.ToString(),
            Service = model.Service,
            Slot = model.Slot,
            Target = model.Target,
            Name = model.Name,
        };

    private static TaskData ToModel(V1.TaskData proto) =>
        new(
            Known((TaskDataKind)proto.Kind, "kind"),
            FieldReader.RequiredId<TaskId>(proto.TaskId, "task_id"),
            proto.Service,
            proto.Slot,
            proto.Target,
            proto.Name
        );

    private static V1.HostPath ToProto(HostPath model) =>
        new()
        {
            Path = model.Path,
            State = (V1.HostPathState)model.State,
            Remote = model.IsRemote,
        };

    private static HostPath ToModel(V1.HostPath proto) =>
        new(proto.Path, Known((HostPathState)proto.State, "state")) { IsRemote = proto.Remote };

    internal static T Known<T>(T value, string field)
        where T : struct, Enum =>
        Enum.IsDefined(value) ? value : throw new CodecException(field, $"{value} is not known to this version");
}
