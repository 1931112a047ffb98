namespace Cluster.Api.Codec;

/// <summary>Encodes the specs of standalone containers. Absent fields mean the model's defaults.</summary>
public static class StandaloneSpecCodec
{
    public static V1.LocalContainerSpec ToProto(this StandaloneSpec model) => new()
    {
        Name = model.Name,
        Container = model.Container.ToProto(),
        Resources = model.Resources == new ResourceRequirements() ? null : (model.Resources with { Cgroup = CgroupLimits.None }).ToProto(),
        LogDriver = model.LogDriver?.ToProto(),
        Network = model.Network.ToProto(),
        Ports = { model.Ports.Select(ToProto) },
        Restart = model.Restart.ToProto(),
        RestartAttempts = model.RestartAttempts,
        RemoveAtEnd = model.IsRemovedAtEnd,
        Networks = { model.Networks.Select(static network => network.ToProto()) },
        Links = { model.Links.Select(static link => new V1.LocalLink { Container = link.Container, Alias = link.Alias }) },
        ExposedPorts = { model.ExposedPorts },
        PublishAll = model.PublishesAll,
        NetworkOf = model.NetworkOf,
        ProcessesOf = model.ProcessesOf,
        DomainName = model.DomainName,
        Bridge = (V1.BridgeConnection)model.Bridge,
        AllowsMissingLinks = model.AllowsMissingLinks,
        VolumesFrom = { model.VolumesFrom },
        Cgroup = model.Resources.Cgroup == CgroupLimits.None ? null : model.Resources.Cgroup.ToProto(),
        Addresses = { model.Addresses.Select(static own => new V1.WantedAddress { Network = own.Network, Address = own.Address.ToString() }) },
        Interactive = model.IsInteractive,
        InteractiveOnce = model.IsInteractiveOnce,
        Attached = model.IsAttached,
        HostUts = model.HasHostUts,
        PrivateCgroups = model.HasPrivateCgroups,
        DeviceRules = { model.DeviceRules },
        SentTmpfs = { model.SentTmpfs },
        SentBinds = { model.SentBinds },
        SentPorts = { model.SentPorts },
        SentNotes = { model.SentNotes.Items },
        SentMountTargets = { model.SentMountTargets },
    };

    public static StandaloneSpec ToModel(this V1.LocalContainerSpec proto) => new()
    {
        Name = proto.Name,
        Container = FieldReader.Required(proto.Container, "container", ContainerCodec.ToModel),
        Resources = FieldReader.OrDefault(proto.Resources, "resources", PolicyCodec.ToModel, new ResourceRequirements()) with
        {
            Cgroup = FieldReader.OrDefault(proto.Cgroup, "cgroup", CgroupCodec.ToModel, CgroupLimits.None),
        },
        LogDriver = FieldReader.OrDefault<V1.LogDriver, LogDriver?>(proto.LogDriver, "log_driver", PolicyCodec.ToModel, null),
        Network = proto.Network.ToModel("network"),
        Ports = FieldReader.List(proto.Ports, "ports", ToModel),
        Restart = proto.Restart.ToModel(),
        RestartAttempts = proto.RestartAttempts,
        IsRemovedAtEnd = proto.RemoveAtEnd,
        Networks = FieldReader.List(proto.Networks, "networks", NetworkCodec.ToModel),
        Links = proto.Links.Select(static link => new LocalLink(link.Container, link.Alias)).ToValueList(),
        ExposedPorts = FieldReader.Texts(proto.ExposedPorts),
        PublishesAll = proto.PublishAll,
        NetworkOf = proto.NetworkOf,
        ProcessesOf = proto.ProcessesOf,
        DomainName = proto.DomainName,
        Bridge = Enum.IsDefined(proto.Bridge) ? (BridgeConnection)proto.Bridge : BridgeConnection.Unchanged,
        AllowsMissingLinks = proto.AllowsMissingLinks,
        VolumesFrom = FieldReader.Texts(proto.VolumesFrom),
        Addresses = FieldReader.List(
            proto.Addresses, "addresses", static own => new WantedAddress(own.Network, FieldReader.OptionalAddress(own.Address, "address"))),
        IsInteractive = proto.Interactive,
        IsInteractiveOnce = proto.InteractiveOnce,
        IsAttached = proto.Attached,
        HasHostUts = proto.HostUts,
        HasPrivateCgroups = proto.PrivateCgroups,
        DeviceRules = FieldReader.Texts(proto.DeviceRules),
        SentTmpfs = FieldReader.Texts(proto.SentTmpfs),
        SentBinds = FieldReader.Texts(proto.SentBinds),
        SentPorts = FieldReader.Texts(proto.SentPorts),
        SentNotes = FieldReader.Map(proto.SentNotes),
        SentMountTargets = FieldReader.Texts(proto.SentMountTargets),
    };

    public static V1.LocalRestart ToProto(this LocalRestart model) => model switch
    {
        LocalRestart.Never => V1.LocalRestart.Unspecified,
        LocalRestart.OnFailure => V1.LocalRestart.OnFailure,
        LocalRestart.Always => V1.LocalRestart.Always,
        LocalRestart.UnlessStopped => V1.LocalRestart.UnlessStopped,
        _ => throw new ArgumentOutOfRangeException(nameof(model), model, "unknown value"),
    };

    public static LocalRestart ToModel(this V1.LocalRestart proto) => proto switch
    {
        V1.LocalRestart.Unspecified => LocalRestart.Never,
        V1.LocalRestart.OnFailure => LocalRestart.OnFailure,
        V1.LocalRestart.Always => LocalRestart.Always,
        V1.LocalRestart.UnlessStopped => LocalRestart.UnlessStopped,
        _ => throw new CodecException("restart", $"{(int)proto} is not a known value"),
    };

    public static V1.LocalPort ToProto(this LocalPort model) => new()
    {
        Protocol = model.Protocol.ToProto(),
        TargetPort = model.TargetPort,
        PublishedPort = model.PublishedPort,
        Address = model.Address.ToString(),
        FirstPort = model.Range?.First ?? 0,
        LastPort = model.Range?.Last ?? 0,
    };

    public static LocalPort ToModel(this V1.LocalPort proto) => new(
        proto.Protocol.ToModel("protocol"), proto.TargetPort, proto.PublishedPort,
            FieldReader.OptionalAddress(proto.Address, "address"))
    {
        Range = proto.LastPort == 0 ? null : (proto.FirstPort, proto.LastPort),
    };
}
