using Cluster.Model.Volumes;

namespace Cluster.Api.Codec;

/// <summary>
/// Encodes container specs. Strings that are null in the model are empty on the wire, and vice versa.
/// </summary>
public static class ContainerCodec
{
    public static V1.ContainerSpec ToProto(this ContainerSpec model)
    {
        V1.ContainerSpec proto = new()
        {
            Image = model.Image,
            Command = { model.Command },
            Args = { model.Args },
            EntrypointCleared = model.IsEntrypointCleared,
            Env = { model.Env },
            Hostname = model.Hostname ?? "",
            WorkingDirectory = model.WorkingDirectory ?? "",
            User = model.User ?? "",
            Groups = { model.Groups },
            Labels = { model.Labels.Items },
            Mounts = { model.Mounts.Select(ToProto) },
            ReadOnlyRoot = model.ReadOnlyRoot,
            Tty = model.Tty,
            OpenStdin = model.OpenStdin,
            OneOff = model.OneOff is { } origin ? OriginToProto(origin) : null,
            StopSignal = model.StopSignal ?? "",
            CapabilityAdd = { model.CapabilityAdd },
            CapabilityDrop = { model.CapabilityDrop },
            Hosts = { model.Hosts },
            DnsServers = { model.Dns.Servers },
            DnsSearch = { model.Dns.Search },
            DnsOptions = { model.Dns.Options },
            Sysctls = { model.Sysctls.Items },
            Ulimits = { model.Ulimits.Select(u => new V1.Ulimit { Name = u.Name, Soft = u.Soft, Hard = u.Hard }) },
            OomScoreAdj = model.OomScoreAdj,
            Files = { model.Secrets.Select(SecretCodec.ToProto) },
            HealthCheck = model.HealthCheck?.ToProto(),
            Readiness = model.Readiness?.ToProto(),
            PrimaryCheck = model.PrimaryCheck?.ToProto(),
            Privileges = model.Privileges == new Privileges() ? null : model.Privileges.ToProto(),
        };
        if (model.Init is { } init) proto.Init = init;
        if (model.StopGracePeriod is { } grace) proto.StopGracePeriodTicks = grace.Ticks;
        if (model.DrainPeriod is { } drain) proto.DrainPeriodTicks = drain.Ticks;
        return proto;
    }

    public static ContainerSpec ToModel(this V1.ContainerSpec proto) => new()
    {
        Image = proto.Image,
        Command = FieldReader.Texts(proto.Command),
        Args = FieldReader.Texts(proto.Args),
        IsEntrypointCleared = proto.EntrypointCleared,
        Env = FieldReader.Texts(proto.Env),
        Hostname = FieldReader.TextOrNull(proto.Hostname),
        WorkingDirectory = FieldReader.TextOrNull(proto.WorkingDirectory),
        User = FieldReader.TextOrNull(proto.User),
        Groups = FieldReader.Texts(proto.Groups),
        Labels = FieldReader.Map(proto.Labels),
        Mounts = FieldReader.List(proto.Mounts, "mounts", ToModel),
        ReadOnlyRoot = proto.ReadOnlyRoot,
        Init = proto.HasInit ? proto.Init : null,
        Tty = proto.Tty,
        OpenStdin = proto.OpenStdin,
        OneOff = proto.OneOff is { } origin ? OriginToModel(origin) : null,
        StopSignal = FieldReader.TextOrNull(proto.StopSignal),
        StopGracePeriod = proto.HasStopGracePeriodTicks ? TimeSpan.FromTicks(proto.StopGracePeriodTicks) : null,
        DrainPeriod = proto.HasDrainPeriodTicks ? TimeSpan.FromTicks(proto.DrainPeriodTicks) : null,
        CapabilityAdd = FieldReader.Texts(proto.CapabilityAdd),
        CapabilityDrop = FieldReader.Texts(proto.CapabilityDrop),
        Hosts = FieldReader.Texts(proto.Hosts),
        Dns = new DnsSpec
        {
            Servers = FieldReader.Texts(proto.DnsServers),
            Search = FieldReader.Texts(proto.DnsSearch),
            Options = FieldReader.Texts(proto.DnsOptions),
        },
        Sysctls = FieldReader.Map(proto.Sysctls),
        Ulimits = FieldReader.List(proto.Ulimits, "ulimits", u => new Ulimit(u.Name, u.Soft, u.Hard)),
        OomScoreAdj = proto.OomScoreAdj,
        Secrets = FieldReader.List(proto.Files, "files", SecretCodec.ToModel),
        HealthCheck = FieldReader.OrDefault<V1.HealthCheck, HealthCheck?>(proto.HealthCheck, "health_check", HealthCheckCodec.ToModel, null),
        Readiness = proto.Readiness?.ToModel(),
        PrimaryCheck = proto.PrimaryCheck?.ToModel(),
        Privileges = FieldReader.OrDefault(proto.Privileges, "privileges", ToModel, new Privileges()),
    };

    public static V1.Privileges ToProto(this Privileges model) => new()
    {
        All = model.HasAll,
        NoNewPrivileges = model.NoNewPrivileges,
        Unconfined = model.IsUnconfined,
        HostProcesses = model.HasHostProcesses,
        HostIpc = model.HasHostIpc,
        Devices = { model.Devices },
        SeccompProfile = model.SeccompProfile,
        AppArmorProfile = model.AppArmorProfile == Privileges.NoAppArmorProfile ? "" : model.AppArmorProfile,
        AppArmorUnconfined = model.AppArmorProfile == Privileges.NoAppArmorProfile,
    };

    public static Privileges ToModel(this V1.Privileges proto) => new()
    {
        HasAll = proto.All,
        NoNewPrivileges = proto.NoNewPrivileges,
        IsUnconfined = proto.Unconfined,
        HasHostProcesses = proto.HostProcesses,
        HasHostIpc = proto.HostIpc,
        Devices = FieldReader.Texts(proto.Devices),
        SeccompProfile = proto.SeccompProfile,
        AppArmorProfile = proto is { AppArmorUnconfined: true, AppArmorProfile: "" } ? Privileges.NoAppArmorProfile : proto.AppArmorProfile,
    };

    public static V1.Mount ToProto(this Mount model)
    {
        V1.Mount proto = new()
        {
            Type = model.Type.ToProto(),
            Source = model.Source,
            Target = model.Target,
            ReadOnly = model.ReadOnly,
            Propagation = model.Propagation ?? "",
            NoCopy = model.NoCopy,
            TmpfsSizeBytes = model.TmpfsSizeBytes,
            TmpfsOptions = { model.TmpfsOptions },
            Storage = model.Storage?.ToProto(),
            VolumeLabels = { model.VolumeLabels.Items },
            Subpath = model.Subpath,
            CreatesSource = model.CreatesSource,
            External = model.IsExternal,
            Data = (V1.DataUse)model.Data,
        };
        if (model.TmpfsMode is { } mode) proto.TmpfsMode = mode;
        return proto;
    }

    public static Mount ToModel(this V1.Mount proto) => new()
    {
        Type = proto.Type.ToModel("type"),
        Source = proto.Source,
        Target = proto.Target,
        ReadOnly = proto.ReadOnly,
        Propagation = FieldReader.TextOrNull(proto.Propagation),
        NoCopy = proto.NoCopy,
        TmpfsSizeBytes = proto.TmpfsSizeBytes,
        TmpfsOptions = [.. proto.TmpfsOptions],
        TmpfsMode = proto.HasTmpfsMode ? proto.TmpfsMode : null,
        Storage = proto.Storage?.ToModel(),
        VolumeLabels = FieldReader.Map(proto.VolumeLabels),
        Subpath = proto.Subpath,
        CreatesSource = proto.CreatesSource,
        IsExternal = proto.External,
        Data = InventoryCodec.Known((Model.Volumes.DataUse)proto.Data, "data"),
    };

    public static V1.VolumeStorage ToProto(this VolumeStorage model) =>
        new() { FileSystem = model.FileSystem, Device = model.Device, Options = model.Options };

    public static VolumeStorage ToModel(this V1.VolumeStorage proto) =>
        new() { FileSystem = proto.FileSystem, Device = proto.Device, Options = proto.Options };

    private static V1.OneOffOrigin OriginToProto(OneOffOrigin model) =>
        new() { ServiceId = model.ServiceId.ToString(), Service = model.Service, Slot = model.Slot, Labels = { model.Labels.Items } };

    private static OneOffOrigin OriginToModel(V1.OneOffOrigin proto) =>
        new(FieldReader.RequiredId<ServiceId>(proto.ServiceId, "one_off.service_id"), proto.Service, proto.Slot, FieldReader.Map(proto.Labels));
}
