namespace Cluster.Model.Specs;

/// <summary>The cgroup settings that play no part in scheduling. 0 and empty mean unset.</summary>
public sealed record CgroupLimits
{
    public static readonly CgroupLimits None = new();

    /// <summary>The relative CPU weight under contention. The default is 1024.</summary>
    public long CpuShares { get; init; }

    /// <summary>
    /// The period in microseconds. With a quota, it expresses the same limit as <see cref="Resources.NanoCpus"/>.
    /// </summary>
    public long CpuPeriod { get; init; }

    /// <summary>The CPU time per period, in microseconds.</summary>
    public long CpuQuota { get; init; }

    /// <summary>The CPUs that the container may run on, such as <c>0-2,4</c>.</summary>
    public string Cpus { get; init; } = "";

    /// <summary>The memory (NUMA) nodes that the container may use, in the same form as <see cref="Cpus"/>.</summary>
    public string MemoryNodes { get; init; } = "";

    /// <summary>The relative block I/O weight, from 10 to 1000.</summary>
    public int IoWeight { get; init; }

    public ValueList<DeviceRate> DeviceRates { get; init; } = [];

    /// <summary>Returns these limits, with unset fields taken from <paramref name="before"/>.</summary>
    public CgroupLimits Over(CgroupLimits before) => new()
    {
        CpuShares = CpuShares != 0 ? CpuShares : before.CpuShares,
        CpuPeriod = CpuPeriod != 0 ? CpuPeriod : before.CpuPeriod,
        CpuQuota = CpuQuota != 0 ? CpuQuota : before.CpuQuota,
        Cpus = Cpus.Length > 0 ? Cpus : before.Cpus,
        MemoryNodes = MemoryNodes.Length > 0 ? MemoryNodes : before.MemoryNodes,
        IoWeight = IoWeight != 0 ? IoWeight : before.IoWeight,
        DeviceRates = DeviceRates.IsEmpty ? before.DeviceRates : DeviceRates,
    };
}

/// <param name="Kind">The kind of limit.</param>
/// <param name="Device">A host device, such as <c>/dev/sda</c>.</param>
/// <param name="Rate">Bytes or operations per second, or a weight from 10 to 1000.</param>
public readonly record struct DeviceRate(DeviceRateKind Kind, string Device, long Rate);

public enum DeviceRateKind { Weight, ReadBytes, WriteBytes, ReadOperations, WriteOperations }
