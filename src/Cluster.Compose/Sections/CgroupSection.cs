using Cluster.Compose.Export;

namespace Cluster.Compose.Sections;

/// <summary>Reads and writes a service's <c>cpuset</c>, <c>blkio_config</c> and <c>storage_opt</c>.</summary>
internal static class CgroupSection
{
    private static readonly (string Key, DeviceRateKind Kind)[] RateKeys =
    [
        ("weight_device", DeviceRateKind.Weight),
        ("device_read_bps", DeviceRateKind.ReadBytes),
        ("device_write_bps", DeviceRateKind.WriteBytes),
        ("device_read_iops", DeviceRateKind.ReadOperations),
        ("device_write_iops", DeviceRateKind.WriteOperations),
    ];

    public static CgroupLimits Read(FieldMap service)
    {
        FieldMap blockIo = service["blkio_config"].Map();
        CgroupLimits limits = new()
        {
            Cpus = service["cpuset"].Text()?.Replace(" ", "", StringComparison.Ordinal) ?? "",
            IoWeight = blockIo["weight"].Number() ?? 0,
            DeviceRates =
            [
                .. RateKeys.SelectMany(rate => blockIo[rate.Key].Items().Select(item => ReadRate(item, rate.Kind))),
            ],
        };
        blockIo.Done();
        return limits;
    }

    public static long ReadLayerBytes(Field options)
    {
        long bytes = 0;
        foreach ((string key, Field value) in options.Named())
        {
            if (key == StorageOptionSyntax.SizeKey)
            {
                bytes = value.Bytes() ?? 0;
            }
            else
            {
                value.Warn("this has no effect: size is the only storage option");
            }
        }

        return bytes;
    }

    public static void Write(MapWriter service, ResourceRequirements resources)
    {
        CgroupLimits limits = resources.Cgroup;
        MapWriter blockIo = new MapWriter().Number("weight", limits.IoWeight);
        foreach ((string key, DeviceRateKind kind) in RateKeys)
        {
            blockIo.Maps(key, limits.DeviceRates.Where(rate => rate.Kind == kind).Select(WriteRate));
        }

        service
            .Text("cpuset", limits.Cpus.Length > 0 ? limits.Cpus : null)
            .Map("blkio_config", blockIo)
            .Map("storage_opt", new MapWriter().Number(StorageOptionSyntax.SizeKey, resources.LayerBytes));
    }

    private static string ValueKeyOf(DeviceRateKind kind) => kind == DeviceRateKind.Weight ? "weight" : "rate";

    private static DeviceRate ReadRate(Field item, DeviceRateKind kind)
    {
        FieldMap map = item.Map();
        Field path = map["path"];
        Field value = map[ValueKeyOf(kind)];
        map.Done();
        if (!path.IsPresent || !value.IsPresent)
        {
            item.Error($"this needs path and {ValueKeyOf(kind)}");
        }

        bool isBytes = kind is DeviceRateKind.ReadBytes or DeviceRateKind.WriteBytes;
        return new(kind, path.Text() ?? "", (isBytes ? value.Bytes() : value.Number()) ?? 0);
    }

    private static MapWriter WriteRate(DeviceRate rate) =>
        new MapWriter().Text("path", rate.Device).Number(ValueKeyOf(rate.Kind), rate.Rate);
}
