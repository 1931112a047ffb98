namespace Cluster.Api.Codec;

/// <summary>
/// Encodes the specs of services, nodes and the cluster. It checks only their shape; <c>Cluster.Model.Validation</c>
/// validates the values. Absent messages and fields mean the model's defaults.
/// </summary>
public static class SpecCodec
{
    public static V1.ServiceSpec ToProto(this ServiceSpec model) => new()
    {
        Name = model.Name,
        Labels = { model.Labels.Items },
        Mode = model.Mode.ToProto(),
        Replicas = model.Replicas,
        Scaling = model.Scaling?.ToProto(),
        Container = model.Container.ToProto(),
        Resources = model.Resources.ToProto(),
        Restart = model.Restart.ToProto(),
        Placement = model.Placement.ToProto(),
        Network = model.Network.ToProto(),
        Ports = { model.Ports.Select(PolicyCodec.ToProto) },
        LogDriver = model.LogDriver?.ToProto(),
        ForceUpdate = model.ForceUpdate,
        Networks = { model.Networks.Select(NetworkCodec.ToProto) },
        EndpointMode = model.EndpointMode == EndpointMode.Vip ? V1.EndpointMode.Unspecified : model.EndpointMode.ToProto(),
        Update = UpdateCodec.ToProtoOrAbsent(model.Update),
        Rollback = UpdateCodec.ToProtoOrAbsent(model.Rollback),
        MaxConcurrent = model.MaxConcurrent,
        MemberGroup = model.Members.Group,
        MaxUnavailable = model.Members.MaxUnavailable,
        Schedule = model.Schedule?.ToProto(),
        DependsOn = { model.DependsOn.Select(ToProto) },
        Routes = { model.Routes.Select(RouteCodec.ToProto) },
    };

    public static ServiceSpec ToModel(this V1.ServiceSpec proto) => new()
    {
        Name = proto.Name,
        Labels = FieldReader.Map(proto.Labels),
        Mode = proto.Mode.ToModel("mode"),
        Replicas = proto.HasReplicas ? proto.Replicas : 1,
        Scaling = proto.Scaling?.ToModel(),
        Container = FieldReader.Required(proto.Container, "container", ContainerCodec.ToModel),
        Resources = FieldReader.OrDefault(proto.Resources, "resources", PolicyCodec.ToModel, new ResourceRequirements()),
        Restart = FieldReader.OrDefault(proto.Restart, "restart", PolicyCodec.ToModel, new RestartPolicy()),
        Placement = FieldReader.OrDefault(proto.Placement, "placement", PolicyCodec.ToModel, new Placement()),
        Network = proto.Network.ToModel("network"),
        Ports = FieldReader.List(proto.Ports, "ports", PolicyCodec.ToModel),
        LogDriver = FieldReader.OrDefault<V1.LogDriver, LogDriver?>(proto.LogDriver, "log_driver", PolicyCodec.ToModel, null),
        ForceUpdate = proto.ForceUpdate,
        Networks = FieldReader.List(proto.Networks, "networks", NetworkCodec.ToModel),
        EndpointMode = proto.EndpointMode.ToModel("endpoint_mode"),
        Update = FieldReader.OrDefault(proto.Update, "update", UpdateCodec.ToModel, new UpdatePolicy()),
        Rollback = FieldReader.OrDefault(proto.Rollback, "rollback", UpdateCodec.ToModel, new UpdatePolicy()),
        MaxConcurrent = proto.MaxConcurrent,
        Members = new() { Group = proto.MemberGroup, MaxUnavailable = proto.MaxUnavailable },
        Schedule = FieldReader.OrDefault<V1.JobSchedule, JobSchedule?>(proto.Schedule, "schedule", JobCodec.ToModel, null),
        DependsOn = FieldReader.List(proto.DependsOn, "depends_on", ToModel),
        Routes = FieldReader.List(proto.Routes, "routes", RouteCodec.ToModel),
    };

    public static V1.ServiceDependency ToProto(this ServiceDependency model) =>
        new() { Service = model.Service, Condition = model.Condition.ToProto() };

    public static ServiceDependency ToModel(this V1.ServiceDependency proto) => new(proto.Service, proto.Condition.ToModel("condition"));

    public static V1.NodeSpec ToProto(this NodeSpec model) => new()
    {
        Name = model.Name,
        Labels = { model.Labels.Items },
        Role = model.Role.ToProto(),
        Availability = model.Availability.ToProto(),
    };

    /// <summary>Role and availability must be given: a default would demote or undrain a node by omission.</summary>
    public static NodeSpec ToModel(this V1.NodeSpec proto) => new()
    {
        Name = proto.Name,
        Labels = FieldReader.Map(proto.Labels),
        Role = proto.Role.ToModel("role"),
        Availability = proto.Availability.ToModel("availability"),
    };

    public static V1.ClusterSpec ToProto(this ClusterSpec model) => new()
    {
        TaskHistoryLimit = model.TaskHistoryLimit,
        HeartbeatPeriodTicks = model.HeartbeatPeriod.Ticks,
        CertificateExpiryTicks = model.CertificateExpiry.Ticks,
        OrphanAfterTicks = model.OrphanAfter.Ticks,
        Autolock = model.Autolock,
        ExternalCas = { model.ExternalAuthorities.Select(ToProto) },
        Overlays = model.Overlays == OverlaySettings.Default ? null : model.Overlays.ToProto(),
        AutoRebalance = model.AutoRebalance,
        VolumeCopies = model.VolumeCopies.Copies,
        VolumeCopyIntervalTicks = model.VolumeCopies.Every.Ticks,
        VolumeFailoverTimeoutTicks = model.VolumeFailoverTimeout.Ticks,
        SnapshotInterval = model.SnapshotInterval,
        TrailingLogEntries = model.TrailingLogEntries,
        Restore = model.Restore?.ToProto(),
        EncryptTraffic = model.EncryptsTraffic,
        Production = model.Production,
        ProblemDiskPercent = model.ProblemLimits.DiskPercent,
        ProblemOverdueAfterTicks = model.ProblemLimits.OverdueAfter.Ticks,
        ProblemMaintenanceTimeoutTicks = model.ProblemLimits.MaintenanceTimeout.Ticks,
        ProblemEventDurationTicks = model.ProblemLimits.EventDuration.Ticks,
        LogRetention = LogCodec.ToProto(model.LogRetention),
    };

    public static ClusterSpec ToModel(this V1.ClusterSpec proto)
    {
        ClusterSpec defaults = new();
        return new ClusterSpec
        {
            TaskHistoryLimit = proto.HasTaskHistoryLimit ? proto.TaskHistoryLimit : defaults.TaskHistoryLimit,
            HeartbeatPeriod = SpanOr(proto.HeartbeatPeriodTicks, defaults.HeartbeatPeriod),
            CertificateExpiry = SpanOr(proto.CertificateExpiryTicks, defaults.CertificateExpiry),
            OrphanAfter = SpanOr(proto.OrphanAfterTicks, defaults.OrphanAfter),
            Autolock = proto.Autolock,
            ExternalAuthorities = FieldReader.List(proto.ExternalCas, "external_cas", ToModel),
            Overlays = FieldReader.OrDefault(proto.Overlays, "overlays", ToModel, OverlaySettings.Default),
            AutoRebalance = proto.AutoRebalance,
            VolumeCopies = new(proto.VolumeCopies, new TimeSpan(proto.VolumeCopyIntervalTicks)),
            VolumeFailoverTimeout = new TimeSpan(proto.VolumeFailoverTimeoutTicks),
            SnapshotInterval = proto.SnapshotInterval,
            TrailingLogEntries = proto.TrailingLogEntries,
            Restore = proto.Restore?.ToModel(),
            EncryptsTraffic = proto.EncryptTraffic,
            Production = proto.Production,
            ProblemLimits = new(
                proto.ProblemDiskPercent, new TimeSpan(proto.ProblemOverdueAfterTicks), new TimeSpan(proto.ProblemMaintenanceTimeoutTicks),
                new TimeSpan(proto.ProblemEventDurationTicks)),
            LogRetention = LogCodec.ToModel(proto.LogRetention),
        };
    }

    public static V1.OverlaySettings ToProto(this OverlaySettings model) => new()
    {
        AddressPools = { model.AddressPools.Select(pool => pool.ToString()) },
        SubnetPrefixLength = model.SubnetPrefixLength,
        DataPathPort = model.DataPathPort,
    };

    public static OverlaySettings ToModel(this V1.OverlaySettings proto) => new()
    {
        AddressPools = FieldReader.List(proto.AddressPools, "address_pools", pool => FieldReader.OptionalSubnet(pool, "subnet")),
        SubnetPrefixLength = proto.HasSubnetPrefixLength ? proto.SubnetPrefixLength : OverlaySettings.Default.SubnetPrefixLength,
        DataPathPort = proto.HasDataPathPort ? proto.DataPathPort : OverlaySettings.Default.DataPathPort,
    };

    public static V1.ExternalCa ToProto(this ExternalAuthority model) =>
        new() { Protocol = ExternalAuthority.Protocol, Url = model.Url, RootCertificateDer = model.RootCertificateDer.ToProto() };

    public static ExternalAuthority ToModel(this V1.ExternalCa proto) => proto.Protocol == ExternalAuthority.Protocol
        ? new ExternalAuthority(proto.Url, proto.RootCertificateDer.ToModel())
        : throw new CodecException("protocol", $"unknown protocol '{proto.Protocol}'; the only allowed value is {ExternalAuthority.Protocol}");

    private static TimeSpan SpanOr(long ticks, TimeSpan absent) => ticks == 0 ? absent : TimeSpan.FromTicks(ticks);
}
