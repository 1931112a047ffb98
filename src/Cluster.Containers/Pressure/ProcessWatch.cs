using Cluster.Containers.Runtime;
using Cluster.Model.Objects;

namespace Cluster.Containers.Pressure;

/// <summary>Keeps process ids free for the system and for other containers. <see cref="NodeGuard"/> serializes the calls.</summary>
internal sealed class ProcessWatch
{
    private const long MinSystemProcesses = 512;

    private readonly Cgroups _cgroups;
    private readonly long _nodeLimit;
    private readonly long _defaultLimit;

    public ProcessWatch(Cgroups cgroups)
    {
        // The kernel derives the number of threads from the size of the memory.
        long threads = KernelFiles.NumberIn("/proc/sys/kernel/threads-max");
        long capacity = Math.Min(threads, KernelFiles.NumberIn("/proc/sys/kernel/pid_max"));
        _cgroups = cgroups;
        _nodeLimit = capacity - Math.Max(MinSystemProcesses, capacity / 10);
        _defaultLimit = Math.Min(_nodeLimit / 2, threads / 4);
    }

    public void Protect(Workload workload)
    {
        LimitIfFarBelow(_cgroups.ParentFiles, _nodeLimit);
        LimitIfFarBelow(_cgroups.FilesOf(workload.Id), _defaultLimit);
    }

    public Eviction? FindEviction(IReadOnlyList<Workload> running, bool isEvicting)
    {
        long total = _cgroups.ParentFiles.Processes;
        if (!IsNear(total, _defaultLimit))
        {
            return null;
        }

        Workload? runaway = running.FirstOrDefault(one =>
            HasDefaultLimit(one) && IsNear(_cgroups.FilesOf(one.Id).Processes, _defaultLimit)
        );
        if (runaway is not null)
        {
            return AtDefaultLimit(runaway);
        }

        bool isNodeFull = !isEvicting && _cgroups.ParentFiles.ProcessLimit == _nodeLimit && IsNear(total, _nodeLimit);
        return isNodeFull && running.MaxBy(one => _cgroups.FilesOf(one.Id).Processes) is { } largest
            ? Evict(largest, "its node ran out of process ids, and it had the most processes")
            : null;
    }

    /// <summary>Many programs exit when they cannot start a process, before this watch has seen them at the limit.</summary>
    public Eviction? ExplainFailure(Workload workload) =>
        HasDefaultLimit(workload) && _cgroups.FilesOf(workload.Id).HasFailedToFork ? AtDefaultLimit(workload) : null;

    private static bool IsNear(long count, long limit) => limit > 0 && count >= limit - (limit / 10);

    /// <summary>A container from before an upgrade may be near the limit, and is then left alone.</summary>
    private static void LimitIfFarBelow(CgroupFiles cgroup, long limit)
    {
        if (limit > 0 && cgroup.ProcessLimit == CgroupFiles.Unlimited && cgroup.Processes < limit / 2)
        {
            cgroup.LimitProcesses(limit);
        }
    }

    private static Eviction Evict(Workload workload, string reason) =>
        new(workload, reason)
        {
            Pressure = new(PressureKind.Processes, $"{workload.Title} was evicted for starting too many processes"),
        };

    private bool HasDefaultLimit(Workload workload) =>
        _defaultLimit > 0 && _cgroups.FilesOf(workload.Id).ProcessLimit == _defaultLimit;

    private Eviction AtDefaultLimit(Workload workload) =>
        Evict(
            workload,
            $"it reached its node's default limit of {_defaultLimit} processes; a pids limit replaces that"
        );
}
