using Cluster.Containers.Spec;

namespace Cluster.Containers.Devices;

/// <summary>Looks up the node's block devices for which a container's cgroup has I/O limits.</summary>
internal static class DeviceRates
{
    private const string Block = "b";

    /// <summary>Returns null if no device is limited.</summary>
    public static OciBlockIo? Find(CgroupLimits limits)
    {
        if (limits.DeviceRates.IsEmpty) return null;
        ILookup<DeviceRateKind, OciDeviceRate> rates = limits.DeviceRates.ToLookup(static rate => rate.Kind, Find);
        return new OciBlockIo
        {
            WeightDevice = rates.Contains(DeviceRateKind.Weight)
                ? [.. rates[DeviceRateKind.Weight].Select(static rate => new OciDeviceWeight(rate.Major, rate.Minor, rate.Rate))]
                : null,
            ThrottleReadBpsDevice = Of(DeviceRateKind.ReadBytes),
            ThrottleWriteBpsDevice = Of(DeviceRateKind.WriteBytes),
            ThrottleReadIopsDevice = Of(DeviceRateKind.ReadOperations),
            ThrottleWriteIopsDevice = Of(DeviceRateKind.WriteOperations),
        };

        IReadOnlyList<OciDeviceRate>? Of(DeviceRateKind kind) => rates.Contains(kind) ? [.. rates[kind]] : null;
    }

    private static OciDeviceRate Find(DeviceRate rate) => Interop.FindDevice(rate.Device) is { Type: Block } device
        ? new OciDeviceRate(device.Major, device.Minor, rate.Rate)
        : throw new RuntimeException($"{rate.Device} is not a disk of this node: its use cannot be limited", IsTemporary: false);
}
