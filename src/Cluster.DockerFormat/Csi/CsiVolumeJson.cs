using Cluster.Model.Csi;
using Cluster.Model.Specs;

namespace Cluster.DockerFormat.Csi;

/// <summary>A cluster volume as <c>inspect</c> shows it: Docker's shape, with status, tasks and snapshots added.</summary>
public static class CsiVolumeJson
{
    public static JsonObject Of(CsiVolume volume) => new()
    {
        ["Name"] = volume.Name,
        ["Driver"] = volume.Spec.Driver,
        ["Scope"] = "global",
        ["Mountpoint"] = "",
        ["Labels"] = JsonText.Of(volume.Spec.Labels.Items),
        ["Options"] = JsonText.Of(volume.Spec.Options.Items),
        ["CreatedAt"] = JsonText.Of(volume.Meta.CreatedAt),
        ["ClusterVolume"] = new JsonObject
        {
            ["ID"] = volume.Id.ToString(),
            ["Version"] = new JsonObject { ["Index"] = volume.SpecVersion },
            ["CreatedAt"] = JsonText.Of(volume.Meta.CreatedAt),
            ["UpdatedAt"] = JsonText.Of(volume.Meta.UpdatedAt),
            ["Spec"] = Of(volume.Spec),
            ["Info"] = volume.Info is { } info ? Of(info) : null,
            ["PublishStatus"] = new JsonArray([.. volume.Attachments.Select(Of)]),
            ["Status"] = volume.Status,
            ["Tasks"] = JsonText.Of(volume.Users.Select(static user => user.TaskId.ToString()).Distinct()),
            ["Snapshots"] = new JsonArray([.. volume.Snapshots.Select(Of)]),
        },
    };

    /// <summary>An entry of a node's <c>CSIInfo</c>.</summary>
    public static JsonObject Of(CsiDriver driver) => new()
    {
        ["PluginName"] = driver.Name,
        ["NodeID"] = driver.NodeHandle,
        ["MaxVolumesPerNode"] = driver.MaxVolumes,
        ["AccessibleTopology"] = TopologyOf(driver.Topology),
        ["Version"] = driver.Version,
        ["Capabilities"] = JsonText.Of(
            Enum.GetValues<CsiFeatures>().Where(one => one != CsiFeatures.None && driver.Has(one)).Select(static one => one.ToString())),
    };

    private static JsonObject Of(CsiVolumeSpec spec) => new()
    {
        ["Group"] = spec.Group,
        ["AccessMode"] = new JsonObject
        {
            ["Scope"] = spec.Scope,
            ["Sharing"] = spec.Sharing.Word(),
            [spec.IsBlock ? "BlockVolume" : "MountVolume"] =
                spec.IsBlock ? new JsonObject() : new JsonObject { ["FsType"] = spec.FsType, ["MountFlags"] = JsonText.Of(spec.MountFlags) },
        },
        ["AccessibilityRequirements"] = new JsonObject { ["Requisite"] = Of(spec.Requisite), ["Preferred"] = Of(spec.Preferred) },
        ["CapacityRange"] = new JsonObject { ["RequiredBytes"] = spec.RequiredBytes, ["LimitBytes"] = spec.LimitBytes },
        ["Secrets"] = new JsonArray([.. spec.Secrets.Items.Select(static one => new JsonObject { ["Key"] = one.Key, ["Secret"] = one.Value })]),
        ["Availability"] = spec.Availability.Word(),
    };

    private static JsonObject Of(CsiVolumeInfo info) => new()
    {
        ["CapacityBytes"] = info.CapacityBytes,
        ["VolumeContext"] = JsonText.Of(info.Context.Items),
        ["VolumeID"] = info.Handle,
        ["AccessibleTopology"] = Of(info.Accessible),
    };

    private static JsonObject Of(CsiAttachment attachment) => new()
    {
        ["NodeID"] = attachment.NodeId.ToString(),
        ["State"] = attachment.State switch
        {
            CsiAttachmentState.Mounted => "published",
            CsiAttachmentState.Unmounting => "pending-node-unpublish",
            CsiAttachmentState.Detaching => "pending-controller-unpublish",
            _ => "pending-publish",
        },
        ["PublishContext"] = JsonText.Of(attachment.Context.Items),
        ["Message"] = attachment.Problem.Message,
    };

    private static JsonObject Of(CsiSnapshot snapshot) => new()
    {
        ["Name"] = snapshot.Name,
        ["CreatedAt"] = JsonText.Of(snapshot.CreatedAt),
        ["SnapshotID"] = snapshot.Handle,
        ["SizeBytes"] = snapshot.SizeBytes,
        ["Options"] = JsonText.Of(snapshot.Parameters.Items),
        ["Ready"] = snapshot.IsReady,
        ["Message"] = snapshot.Problem.Message,
    };

    private static JsonArray Of(ValueList<Labels> places) => new([.. places.Select(TopologyOf)]);

    private static JsonObject TopologyOf(Labels place) => new() { ["Segments"] = JsonText.Of(place.Items) };
}
