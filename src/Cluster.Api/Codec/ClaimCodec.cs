using Cluster.Model.Members;
using Cluster.Model.Volumes;

namespace Cluster.Api.Codec;

/// <summary>
/// Encodes the allocation records (host ports, network addresses and ingress ports) and volume claims.
/// </summary>
internal static class ClaimCodec
{
    public static Storage.PortClaim ToProto(PortClaim claim)
    {
        Storage.PortClaim proto = KeyToProto(claim.Key);
        proto.TaskId = claim.TaskId.ToString();
        return proto;
    }

    public static PortClaim ToModel(Storage.PortClaim proto) => new(KeyToModel(proto), FieldReader.RequiredId<TaskId>(proto.TaskId, "task_id"));

    public static Storage.PortClaim KeyToProto(PortClaimKey key) =>
        new() { NodeId = key.NodeId.ToString(), Protocol = key.Protocol.ToProto(), Port = key.Port };

    public static PortClaimKey KeyToModel(Storage.PortClaim proto) =>
        new(FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"), proto.Protocol.ToModel("protocol"), proto.Port);

    public static Storage.AddressClaim ToProto(AddressClaim claim)
    {
        Storage.AddressClaim proto = KeyToProto(claim.Key);
        proto.Owner = FieldReader.ToBytes(claim.Owner);
        return proto;
    }

    public static AddressClaim ToModel(Storage.AddressClaim proto) => new(KeyToModel(proto), FieldReader.Number128(proto.Owner, "owner"));

    public static Storage.AddressClaim KeyToProto(AttachedAddress key) =>
        new() { NetworkId = key.NetworkId.ToString(), Address = key.Address.ToString() };

    public static AttachedAddress KeyToModel(Storage.AddressClaim proto) =>
        new(FieldReader.RequiredId<NetworkId>(proto.NetworkId, "network_id"), FieldReader.OptionalAddress(proto.Address, "address"));

    public static Storage.SlotAddress ToProto(SlotAddress reserved)
    {
        Storage.SlotAddress proto = KeyToProto(reserved.Key);
        proto.Address = reserved.Address.ToString();
        proto.Subnet = reserved.Subnet.ToString();
        return proto;
    }

    public static SlotAddress ToModel(Storage.SlotAddress proto) =>
        new(KeyToModel(proto), FieldReader.OptionalAddress(proto.Address, "address"), FieldReader.OptionalSubnet(proto.Subnet, "subnet"));

    public static Storage.SlotAddress KeyToProto(SlotAddressKey key) => new() { Network = key.Network, Service = key.Service, Slot = key.Slot };

    public static SlotAddressKey KeyToModel(Storage.SlotAddress proto) => new(proto.Network, proto.Service, proto.Slot);

    public static Storage.PublishedPort ToProto(PublishedPort port)
    {
        Storage.PublishedPort proto = KeyToProto(port.Key);
        proto.ServiceId = port.ServiceId.ToString();
        return proto;
    }

    public static PublishedPort ToModel(Storage.PublishedPort proto) =>
        new(KeyToModel(proto), FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"));

    public static Storage.PublishedPort KeyToProto(PublishedPortKey key) => new() { Protocol = key.Protocol.ToProto(), Port = key.Port };

    public static PublishedPortKey KeyToModel(Storage.PublishedPort proto) => new(proto.Protocol.ToModel("protocol"), proto.Port);

    public static Storage.VolumeClaim ToProto(VolumeClaim claim)
    {
        Storage.VolumeClaim proto = KeyToProto(claim.Key);
        proto.NodeId = claim.NodeId.ToString();
        proto.SinceTicks = claim.Since.Ticks;
        proto.FormerNode = claim.FormerNode;
        proto.MissingOn = claim.MissingOn;
        proto.Identity = claim.Identity.ToProto();
        proto.Unconfirmed = claim.IsUnconfirmed;
        proto.PendingGeneration = claim.PendingGeneration;
        return proto;
    }

    public static VolumeClaim ToModel(Storage.VolumeClaim proto) => new(
        KeyToModel(proto), FieldReader.OptionalId<NodeId>(proto.NodeId, "node_id"), FieldReader.Time(proto.SinceTicks, "since_ticks"),
        proto.FormerNode)
    {
        Identity = proto.Identity.ToModel(),
        IsUnconfirmed = proto.Unconfirmed,
        PendingGeneration = proto.PendingGeneration,
        MissingOn = proto.MissingOn,
    };

    public static Storage.VolumeClaim KeyToProto(VolumeClaimKey key) =>
        new() { Service = key.Service, Slot = key.Slot, Volume = key.Volume };

    public static VolumeClaimKey KeyToModel(Storage.VolumeClaim proto) => new(proto.Service, proto.Slot, proto.Volume);
}
