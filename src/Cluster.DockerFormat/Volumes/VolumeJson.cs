using Cluster.Api.V1;
using Cluster.Model.Time;
using Labels = Cluster.Model.Specs.Labels;
using LocalVolumeOptions = Cluster.Model.Volumes.LocalVolumeOptions;

namespace Cluster.DockerFormat.Volumes;

/// <summary>A volume of a node as <c>inspect</c> shows it, in the shape of Docker's API.</summary>
public static class VolumeJson
{
    public const string Driver = "local";

    public static JsonObject Of(Volume volume) => new()
    {
        ["Name"] = volume.Name,
        ["Driver"] = Driver,
        ["Scope"] = "local",
        ["Mountpoint"] = volume.Path,
        ["Labels"] = JsonText.Of(Labels.From(volume.Labels).Items),
        ["Options"] = JsonText.Of(new LocalVolumeOptions(Labels.From(volume.Labels), volume.Storage?.ToModel()).Pairs()),
        ["CreatedAt"] = JsonText.Of(new ClusterTime(volume.CreatedAtTicks)),
        ["SizeBytes"] = volume.SizeBytes,
        ["Containers"] = JsonText.Of(volume.Containers),
    };
}
