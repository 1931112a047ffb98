namespace Cluster.Api.Codec;

/// <summary>Encodes networks and their attachments and addresses.</summary>
public static class NetworkCodec
{
    public static V1.NetworkSpec ToProto(this NetworkSpec model) => new()
    {
        Name = model.Name,
        Labels = { model.Labels.Items },
        Subnet = model.Subnet.ToString(),
        Ipv6 = model.IsDualStack,
        Ipv6Subnet = model.Ipv6Subnet.ToString(),
        Encrypted = model.IsEncrypted,
        Gateway = model.Gateway.ToString(),
        IpRange = model.IpRange.ToString(),
        Ipv6Gateway = model.Ipv6Gateway.ToString(),
        Ipv6Range = model.Ipv6Range.ToString(),
        AuxiliaryAddresses = { model.AuxiliaryAddresses.Select(ToProto) },
        Mtu = model.Mtu,
        Internal = model.IsInternal,
        Attachable = model.IsAttachable,
    };

    public static NetworkSpec ToModel(this V1.NetworkSpec proto) => new()
    {
        Name = proto.Name,
        Labels = FieldReader.Map(proto.Labels),
        Subnet = FieldReader.OptionalSubnet(proto.Subnet, "subnet"),
        IsDualStack = proto.Ipv6,
        Ipv6Subnet = FieldReader.OptionalSubnet(proto.Ipv6Subnet, "ipv6_subnet"),
        IsEncrypted = proto.Encrypted,
        Gateway = FieldReader.OptionalAddress(proto.Gateway, "gateway"),
        IpRange = FieldReader.OptionalSubnet(proto.IpRange, "ip_range"),
        Ipv6Gateway = FieldReader.OptionalAddress(proto.Ipv6Gateway, "ipv6_gateway"),
        Ipv6Range = FieldReader.OptionalSubnet(proto.Ipv6Range, "ipv6_range"),
        AuxiliaryAddresses = FieldReader.List(proto.AuxiliaryAddresses, "auxiliary_addresses", ToModel),
        Mtu = proto.Mtu,
        IsInternal = proto.Internal,
        IsAttachable = proto.Attachable,
    };

    public static V1.Network ToProto(this NetworkRecord model) => new()
    {
        Id = model.Id.ToString(),
        Meta = model.Meta.ToProto(),
        Spec = model.Spec.ToProto(),
        Vni = model.Vni,
        Subnet = model.Subnet.ToString(),
        Ingress = model.IsIngress,
        LastGiven = model.LastGiven.ToString(),
        Ipv6Subnet = model.Ipv6Subnet.ToString(),
    };

    public static NetworkRecord ToModel(this V1.Network proto) => new()
    {
        Id = FieldReader.RequiredId<NetworkId>(proto.Id, "id"),
        Meta = FieldReader.OrDefault(proto.Meta, "meta", MetaCodec.ToModel, default),
        Spec = FieldReader.Required(proto.Spec, "spec", ToModel),
        Vni = proto.Vni,
        Subnet = FieldReader.OptionalSubnet(proto.Subnet, "subnet"),
        IsIngress = proto.Ingress,
        LastGiven = FieldReader.OptionalAddress(proto.LastGiven, "last_given"),
        Ipv6Subnet = FieldReader.OptionalSubnet(proto.Ipv6Subnet, "ipv6_subnet"),
    };

    private static V1.AuxiliaryAddress ToProto(AuxiliaryAddress model) => new() { Name = model.Name, Address = model.Address.ToString() };

    private static AuxiliaryAddress ToModel(V1.AuxiliaryAddress proto) => new(proto.Name, FieldReader.OptionalAddress(proto.Address, "address"));

    public static V1.NetworkAttachment ToProto(this NetworkAttachment model) =>
        new() { Name = model.Name, Id = model.Id.ToString(), Aliases = { model.Aliases }, Ipv4Address = model.Address.ToString() };

    public static NetworkAttachment ToModel(this V1.NetworkAttachment proto) =>
        new(proto.Name, FieldReader.OptionalId<NetworkId>(proto.Id, "id"), FieldReader.Texts(proto.Aliases))
        {
            Address = FieldReader.OptionalAddress(proto.Ipv4Address, "ipv4_address"),
        };

    public static V1.ContainerAttachment ToProto(this ContainerAttachment model) => new()
    {
        Id = model.Id.ToString(),
        Name = model.Name,
        Networks = { model.Networks.Select(ToProto) },
        Request = model.Request,
        Addresses = { model.Addresses.Select(ToProto) },
        Obstacle = model.Obstacle,
    };

    public static ContainerAttachment ToModel(this V1.ContainerAttachment proto) => new()
    {
        Id = FieldReader.RequiredId<TaskId>(proto.Id, "id"),
        Name = proto.Name,
        Networks = FieldReader.List(proto.Networks, "networks", ToModel),
        Request = proto.Request,
        Addresses = FieldReader.List(proto.Addresses, "addresses", ToModel),
        Obstacle = proto.Obstacle,
    };

    public static V1.AttachedAddress ToProto(this AttachedAddress model) =>
        new() { NetworkId = model.NetworkId.ToString(), Address = model.Address.ToString() };

    public static AttachedAddress ToModel(this V1.AttachedAddress proto) =>
        new(FieldReader.RequiredId<NetworkId>(proto.NetworkId, "network_id"), FieldReader.OptionalAddress(proto.Address, "address"));
}
