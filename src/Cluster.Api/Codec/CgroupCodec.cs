namespace Cluster.Api.Codec;

/// <summary>Encodes cgroup limits.</summary>
public static class CgroupCodec
{
    public static V1.CgroupLimits ToProto(this CgroupLimits model) => new()
    {
        CpuShares = model.CpuShares,
        CpuPeriod = model.CpuPeriod,
        CpuQuota = model.CpuQuota,
        Cpus = model.Cpus,
        MemoryNodes = model.MemoryNodes,
        IoWeight = model.IoWeight,
        DeviceRates =
        {
            model.DeviceRates.Select(static rate => new V1.DeviceRate { Kind = ToProto(rate.Kind), Device = rate.Device, Rate = rate.Rate }),
        },
    };

    public static CgroupLimits ToModel(this V1.CgroupLimits proto) => new()
    {
        CpuShares = proto.CpuShares,
        CpuPeriod = proto.CpuPeriod,
        CpuQuota = proto.CpuQuota,
        Cpus = proto.Cpus,
        MemoryNodes = proto.MemoryNodes,
        IoWeight = proto.IoWeight,
        DeviceRates = FieldReader.List(
            proto.DeviceRates, "device_rates", static rate => new DeviceRate(ToModel(rate.Kind), rate.Device, rate.Rate)),
    };

    /// <summary>The form in a service's spec. The kinds of both forms have the same numbers.</summary>
    public static V1.CgroupSettings ToSettings(this CgroupLimits model) => new()
    {
        CpuShares = model.CpuShares,
        CpuPeriod = model.CpuPeriod,
        CpuQuota = model.CpuQuota,
        Cpus = model.Cpus,
        MemoryNodes = model.MemoryNodes,
        IoWeight = model.IoWeight,
        IoLimits =
        {
            model.DeviceRates.Select(
                static rate => new V1.IoLimit { Kind = (V1.IoLimitKind)ToProto(rate.Kind), Device = rate.Device, Rate = rate.Rate }),
        },
    };

    public static CgroupLimits ToModel(this V1.CgroupSettings proto) => new()
    {
        CpuShares = proto.CpuShares,
        CpuPeriod = proto.CpuPeriod,
        CpuQuota = proto.CpuQuota,
        Cpus = proto.Cpus,
        MemoryNodes = proto.MemoryNodes,
        IoWeight = proto.IoWeight,
        DeviceRates = FieldReader.List(
            proto.IoLimits, "io_limits", static rate => new DeviceRate(ToModel((V1.DeviceRateKind)rate.Kind), rate.Device, rate.Rate)),
    };

    private static V1.DeviceRateKind ToProto(DeviceRateKind model) => model switch
    {
        DeviceRateKind.Weight => V1.DeviceRateKind.Weight,
        DeviceRateKind.ReadBytes => V1.DeviceRateKind.ReadBytes,
        DeviceRateKind.WriteBytes => V1.DeviceRateKind.WriteBytes,
        DeviceRateKind.ReadOperations => V1.DeviceRateKind.ReadOperations,
        DeviceRateKind.WriteOperations => V1.DeviceRateKind.WriteOperations,
        _ => throw new ArgumentOutOfRangeException(nameof(model), model, "unknown value"),
    };

    private static DeviceRateKind ToModel(V1.DeviceRateKind proto) => proto switch
    {
        V1.DeviceRateKind.Weight => DeviceRateKind.Weight,
        V1.DeviceRateKind.ReadBytes => DeviceRateKind.ReadBytes,
        V1.DeviceRateKind.WriteBytes => DeviceRateKind.WriteBytes,
        V1.DeviceRateKind.ReadOperations => DeviceRateKind.ReadOperations,
        V1.DeviceRateKind.WriteOperations => DeviceRateKind.WriteOperations,
        _ => throw new CodecException("kind", $"{(int)proto} is not a known value"),
    };
}
