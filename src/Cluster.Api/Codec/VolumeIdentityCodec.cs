using Cluster.Model.Volumes;

namespace Cluster.Api.Codec;

/// <summary>Encodes the identities of volumes, as nodes report them and tasks expect them.</summary>
public static class VolumeIdentityCodec
{
    public static V1.VolumeIdentity? ToProto(this VolumeIdentity model) =>
        model.IsNone ? null : new() { Id = model.IdText, Generation = model.Generation };

    public static VolumeIdentity ToModel(this V1.VolumeIdentity? proto) =>
        proto is null ? default : new(FieldReader.RequiredId<VolumeId>(proto.Id, "id").Value, proto.Generation);

    public static V1.HeldVolume ToProto(HeldVolume model) =>
        new()
        {
            Name = model.Name,
            Identity = model.Identity.ToProto(),
            Kind = (V1.HeldVolumeKind)model.Kind,
            Snapshot = model.Snapshot,
            IsUnused = model.IsUnused,
        };

    public static HeldVolume ToModel(V1.HeldVolume proto)
    {
        HeldVolumeKind kind = InventoryCodec.Known((HeldVolumeKind)proto.Kind, "kind");
        return new(proto.Name, proto.Identity.ToModel(), kind) { Snapshot = proto.Snapshot, IsUnused = proto.IsUnused };
    }

    public static V1.ExpectedVolume ToProto(ExpectedVolume model) =>
        new()
        {
            Name = model.Name,
            Identity = model.Identity.ToProto(),
            PendingGeneration = model.PendingGeneration,
        };

    public static ExpectedVolume ToModel(V1.ExpectedVolume proto) =>
        new(proto.Name, proto.Identity.ToModel()) { PendingGeneration = proto.PendingGeneration };
}
