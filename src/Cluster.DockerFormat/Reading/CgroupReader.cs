using Cluster.Model.Parsing;
using Cluster.Model.Specs;

namespace Cluster.DockerFormat.Reading;

/// <summary>
/// Reads Docker's container resources other than memory, processes and whole CPUs, on create and on update.
/// </summary>
public static class CgroupReader
{
    public static CgroupLimits Read(JsonFields json) => new()
    {
        CpuShares = json.Number("CpuShares"),
        CpuPeriod = json.Number("CpuPeriod"),
        CpuQuota = json.Number("CpuQuota"),
        Cpus = json.Text("CpusetCpus"),
        MemoryNodes = json.Text("CpusetMems"),
        IoWeight = json.Count("BlkioWeight"),
        DeviceRates =
        [
            .. ReadRates(json, "BlkioWeightDevice", DeviceRateKind.Weight, "Weight"),
            .. ReadRates(json, "BlkioDeviceReadBps", DeviceRateKind.ReadBytes),
            .. ReadRates(json, "BlkioDeviceWriteBps", DeviceRateKind.WriteBytes),
            .. ReadRates(json, "BlkioDeviceReadIOps", DeviceRateKind.ReadOperations),
            .. ReadRates(json, "BlkioDeviceWriteIOps", DeviceRateKind.WriteOperations),
        ],
    };

    public static long ReadLayerBytes(JsonFields json) => json.Map("StorageOpt").Items
        .Select(static option => StorageOptionSyntax.Parse($"{option.Key}={option.Value}").OrRefuse("StorageOpt")).LastOrDefault();

    private static IEnumerable<DeviceRate> ReadRates(JsonFields json, string name, DeviceRateKind kind, string rate = "Rate") =>
        json.Objects(name).Select(device => new DeviceRate(kind, device.Text("Path"), device.Number(rate)));
}
