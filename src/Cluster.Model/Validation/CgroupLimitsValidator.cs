using System.Globalization;

namespace Cluster.Model.Validation;

/// <summary>
/// Validates cgroup limits against the kernel's ranges, so that errors appear before the container starts. The machine
/// checks at start whether a CPU or device exists.
/// </summary>
internal static class CgroupLimitsValidator
{
    private const int LeastShares = 2, MostShares = 262_144, LeastPeriod = 1_000, MostPeriod = 1_000_000, LeastWeight = 10, MostWeight = 1_000;

    public static ClusterError? Validate(CgroupLimits limits, Resources others)
    {
        if (limits.CpuShares != 0 && limits.CpuShares is < LeastShares or > MostShares)
            return ClusterError.Invalid($"cpu shares {limits.CpuShares}: you can use {LeastShares} to {MostShares}, and 1024 is usual");
        if ((limits.CpuPeriod != 0 || limits.CpuQuota != 0) && others.NanoCpus != 0)
            return ClusterError.Invalid("Conflicting options: Nano CPUs and CPU quota or period cannot both be set: --cpus sets both");
        if (limits.CpuPeriod != 0 && limits.CpuPeriod is < LeastPeriod or > MostPeriod)
            return ClusterError.Invalid($"cpu period {limits.CpuPeriod}: you can use {LeastPeriod} to {MostPeriod} microseconds");
        if (limits.CpuQuota is not (0 or -1) && limits.CpuQuota < LeastPeriod)
            return ClusterError.Invalid($"cpu quota {limits.CpuQuota}: you can use {LeastPeriod} microseconds and more, or -1 for no limit");
        if (limits.IoWeight != 0 && !IsWeight(limits.IoWeight))
            return ClusterError.Invalid($"blkio weight {limits.IoWeight}: you can use {LeastWeight} to {MostWeight}");
        return Set("cpuset cpus", limits.Cpus) ?? Set("cpuset mems", limits.MemoryNodes) ?? Rates(limits.DeviceRates);
    }

    private static ClusterError? Set(string name, string text) =>
        text.Length == 0 || text.Split(',').All(IsRange)
            ? null : ClusterError.Invalid($"{name} '{text}': numbers and ranges are needed, such as 0-2,4");

    private static bool IsRange(string text)
    {
        string[] ends = text.Split('-');
        return int.TryParse(ends[0], NumberStyles.None, CultureInfo.InvariantCulture, out int first)
            && (ends.Length == 1 || (ends.Length == 2 && int.TryParse(ends[1], NumberStyles.None, CultureInfo.InvariantCulture, out int last)
                && last >= first));
    }

    private static ClusterError? Rates(ValueList<DeviceRate> rates)
    {
        if (rates.Count > SpecLimits.MaxItems)
            return ClusterError.Invalid($"{rates.Count} limits for devices are too many (at most {SpecLimits.MaxItems})");
        foreach (DeviceRate rate in rates)
        {
            if (!TextRules.IsAbsolutePath(rate.Device)) return ClusterError.Invalid($"'{rate.Device}' is not a device path, such as /dev/sda");
            if (rate.Kind == DeviceRateKind.Weight ? !IsWeight(rate.Rate) : rate.Rate <= 0)
                return ClusterError.Invalid(
                    $"{rate.Rate} for {rate.Device}: use a weight from {LeastWeight} to {MostWeight}, or a rate above 0");
        }

        return null;
    }

    private static bool IsWeight(long weight) => weight is >= LeastWeight and <= MostWeight;
}
