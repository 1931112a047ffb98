using System.Globalization;
using Cluster.Model.Parsing;
using Cluster.Model.Specs;

namespace Cluster.DockerFormat;

/// <summary>Writes cgroup limits and storage options with the names of Docker's HostConfig.</summary>
internal static class CgroupJson
{
    public static JsonObject Of(CgroupLimits limits) => AddTo([], limits);

    public static JsonObject AddTo(JsonObject json, CgroupLimits limits)
    {
        json["CpuShares"] = limits.CpuShares;
        json["CpuPeriod"] = limits.CpuPeriod;
        json["CpuQuota"] = limits.CpuQuota;
        json["CpusetCpus"] = limits.Cpus;
        json["CpusetMems"] = limits.MemoryNodes;
        json["BlkioWeight"] = limits.IoWeight;
        json["BlkioWeightDevice"] = RatesOf(limits, DeviceRateKind.Weight, "Weight");
        json["BlkioDeviceReadBps"] = RatesOf(limits, DeviceRateKind.ReadBytes);
        json["BlkioDeviceWriteBps"] = RatesOf(limits, DeviceRateKind.WriteBytes);
        json["BlkioDeviceReadIOps"] = RatesOf(limits, DeviceRateKind.ReadOperations);
        json["BlkioDeviceWriteIOps"] = RatesOf(limits, DeviceRateKind.WriteOperations);
        return json;
    }

    public static void AddStorageOptions(JsonObject json, long layerBytes)
    {
        if (layerBytes > 0)
        {
            json["StorageOpt"] = new JsonObject
            {
                [StorageOptionSyntax.SizeKey] = layerBytes.ToString(CultureInfo.InvariantCulture),
            };
        }
    }

    private static JsonArray RatesOf(CgroupLimits limits, DeviceRateKind kind, string field = "Rate") =>
        [
            .. limits
                .DeviceRates.Where(rate => rate.Kind == kind)
                .Select(rate => (JsonNode)new JsonObject { ["Path"] = rate.Device, [field] = rate.Rate }),
        ];
}
