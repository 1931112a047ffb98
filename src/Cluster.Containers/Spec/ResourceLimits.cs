using Cluster.Model.Doctor;

namespace Cluster.Containers.Spec;

/// <summary>Builds the limits and device rules for a container's cgroup.</summary>
internal static class ResourceLimits
{
    private const ulong CpuPeriodMicroseconds = 100_000;
    private const long LeastCpuQuotaMicroseconds = 1_000;
    private const string All = "rwm";

    /// <summary>
    /// Docker's rules: allow only null, zero, full, random, urandom, tty, console, ptmx and pseudo terminals, and allow
    /// creating device nodes.
    /// </summary>
    private static readonly OciDeviceRule[] Devices =
    [
        new(false, All),
        new(true, All, "c", 1, 5), new(true, All, "c", 1, 3), new(true, All, "c", 1, 9), new(true, All, "c", 1, 8), new(true, All, "c", 1, 7),
        new(true, All, "c", 5, 0), new(true, All, "c", 5, 1), new(true, All, "c", 5, 2), new(true, All, "c", 136),
        new(true, "m", "c"), new(true, "m", "b"),
    ];

    /// <param name="requirements">The service's resource requirements.</param>
    /// <param name="host">The host facts; not every kernel can limit swap.</param>
    /// <param name="devices">Device rules in addition to the defaults.</param>
    public static OciResources Of(ResourceRequirements requirements, HostFacts host, IReadOnlyList<OciDeviceRule> devices)
    {
        long limit = requirements.Limits.MemoryBytes, reservation = requirements.Reservations.MemoryBytes, cpus = requirements.Limits.NanoCpus;
        if (CgroupControllers.FindNeeded(requirements, host.MissingControllers) is { } missing)
        {
            throw new RuntimeException(
                $"this node cannot enforce a {missing} limit, because it has no {missing} cgroup controller: {CgroupControllers.FixFor(missing)}",
                IsTemporary: false);
        }

        // Without the controller, a reservation still counts for the scheduler.
        if (host.MissingControllers.Contains(CgroupControllers.Memory)) reservation = 0;
        return new OciResources
        {
            Devices = [.. Devices, .. devices],
            Memory = limit <= 0 && reservation <= 0 ? null : new OciMemory(
                limit > 0 ? limit : null,
                reservation > 0 ? reservation : null,
                limit > 0 && host.CanLimitSwap ? WithSwap(limit, requirements.SwapBytes) : null),
            Cpu = cpus <= 0 ? null : new OciCpu(
                Math.Max((long)((Int128)cpus * CpuPeriodMicroseconds / 1_000_000_000), LeastCpuQuotaMicroseconds), CpuPeriodMicroseconds),
            Pids = requirements.PidsLimit > 0 ? new OciPids(requirements.PidsLimit) : null,
        };
    }

    /// <param name="resources">The resources derived from the requirements.</param>
    /// <param name="limits">The settings that play no part in scheduling.</param>
    /// <param name="rates">Its per-device I/O limits.</param>
    public static OciResources With(OciResources resources, CgroupLimits limits, OciBlockIo? rates, HostFacts host)
    {
        if (limits == CgroupLimits.None) return resources;
        OciCpu cpu = resources.Cpu
            ?? new OciCpu(limits.CpuQuota != 0 ? limits.CpuQuota : null, limits.CpuPeriod != 0 ? (ulong)limits.CpuPeriod : null);
        cpu = cpu with
        {
            Shares = limits.CpuShares != 0 && !host.MissingControllers.Contains(CgroupControllers.Cpu) ? (ulong)limits.CpuShares : null,
            Cpus = limits.Cpus.Length > 0 ? limits.Cpus : null,
            Mems = limits.MemoryNodes.Length > 0 ? limits.MemoryNodes : null,
        };
        return resources with { Cpu = cpu, BlockIo = limits.IoWeight != 0 ? (rates ?? new OciBlockIo()) with { Weight = limits.IoWeight } : rates };
    }

    /// <summary>
    /// Builds an update for a running container, in which removed limits must be set to unlimited explicitly.
    /// </summary>
    public static OciResources Changed(ResourceRequirements requirements, OciBlockIo? rates, HostFacts host)
    {
        const long none = -1;
        OciResources wanted = With(Of(requirements, host, devices: []), requirements.Cgroup, rates, host);
        return wanted with
        {
            Devices = [],
            Memory = Lacks(CgroupControllers.Memory) ? null : new OciMemory(
                wanted.Memory?.Limit ?? none, wanted.Memory?.Reservation, wanted.Memory?.Swap ?? (host.CanLimitSwap ? none : null)),
            Cpu = Lacks(CgroupControllers.Cpu) ? wanted.Cpu : (wanted.Cpu ?? new OciCpu(none, CpuPeriodMicroseconds)) with
            {
                Quota = wanted.Cpu?.Quota ?? none, Period = wanted.Cpu?.Period ?? CpuPeriodMicroseconds,
            },
            Pids = Lacks(CgroupControllers.Pids) ? null : wanted.Pids ?? new OciPids(none),
        };

        bool Lacks(string controller) => host.MissingControllers.Contains(controller);
    }

    /// <summary>The runtime expects memory plus swap; a value equal to the memory limit means no swap.</summary>
    private static long WithSwap(long memory, long? swap) => swap is -1 ? -1 : memory + (swap ?? 0);
}
