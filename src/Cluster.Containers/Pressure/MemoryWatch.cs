using Cluster.Containers.Runtime;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Pressure;

/// <summary>Applies <see cref="MemoryRules"/> to the kernel's files. <see cref="NodeGuard"/> serializes the calls.</summary>
internal sealed class MemoryWatch(Cgroups cgroups)
{
    /// <summary>The percentage of time that processes wait for memory, from which the node is under pressure.</summary>
    private const double MaxStallPercent = 20;

    private readonly MemoryRules _rules = new(KernelFiles.MemoryBytes("MemTotal"));
    private readonly Dictionary<TaskId, long> _reservations = [];
    private readonly HashSet<TaskId> _killedByKernel = [];
    private long _oomKills = KernelFiles.CountOomKills();

    public static NodePressure KilledByKernel(Workload workload) =>
        new(PressureKind.Memory, $"the kernel killed a process of {workload.Title}");

    public void Protect(Workload workload)
    {
        long reserved = cgroups.FilesOf(workload.Id).ReservedBytes;
        _reservations[workload.Id] = reserved;
        if (reserved > 0 && workload.OomScoreAdj == 0)
        {
            foreach (int process in cgroups.Processes(workload.Id))
            {
                KernelFiles.TryWrite($"/proc/{process}/oom_score_adj", _rules.OomScoreFor(reserved));
            }
        }

        _ = UpdateLimit();
    }

    public void Forget(TaskId id)
    {
        _reservations.Remove(id);
        _killedByKernel.Remove(id);
    }

    /// <param name="running">The containers that have not been evicted.</param>
    /// <param name="evicted">The others, whose memory is about to be free.</param>
    public Eviction? FindEviction(IReadOnlyList<Workload> running, IEnumerable<Workload> evicted)
    {
        long limit = UpdateLimit();
        if (limit == 0 || limit - cgroups.ParentFiles.ChargedBytes >= _rules.MarginBytes)
        {
            return null;
        }

        long leaving = evicted.Sum(workload => cgroups.FilesOf(workload.Id).UsedBytes);
        if (limit - cgroups.ParentFiles.UsedBytes + leaving >= _rules.MarginBytes || CanSwap())
        {
            return null;
        }

        MemoryUse[] uses = Measure(running);
        if (_rules.ChooseVictim(uses) is not { } victim)
        {
            return null;
        }

        string cause = $"{victim.Workload.Title} was evicted";
        if (MemoryRules.FindHeaviest(uses) is { } heaviest && heaviest.Workload.Title != victim.Workload.Title)
        {
            cause += $", and {Describe(heaviest)}";
        }

        return new(victim.Workload, ReasonOf(victim)) { Pressure = new(PressureKind.Memory, cause) };
    }

    /// <summary>Finds a container that was faster than this watch, and that has survived the loss of a process.</summary>
    public Workload? FindKilledByKernel(IReadOnlyList<Workload> running)
    {
        long before = _oomKills;
        _oomKills = KernelFiles.CountOomKills();
        return _oomKills == before
            ? null
            : running.FirstOrDefault(one => cgroups.ReadOutOfMemory(one.Id).WasNodeFull && _killedByKernel.Add(one.Id));
    }

    /// <summary>Finds what makes processes wait for memory.</summary>
    public NodePressure? FindStall(IReadOnlyList<Workload> running)
    {
        if (KernelFiles.ReadStall("memory", "some", "avg10") < MaxStallPercent)
        {
            return null;
        }

        // A container at its own limit waits too, and takes nothing from the others.
        long used = cgroups.ParentFiles.UsedBytes;
        if (used > _rules.UsualLimit * 3 / 4)
        {
            MemoryUse? heaviest = MemoryRules.FindHeaviest(Measure(running));
            return new(PressureKind.Memory, heaviest is null ? "reservations fill its memory" : Describe(heaviest));
        }

        return KernelFiles.MemoryBytes("MemAvailable") < 2 * _rules.MarginBytes
            ? new(PressureKind.Memory, "processes outside the containers use its memory")
            : null;
    }

    private static string Describe(MemoryUse use) =>
        use.ReservedBytes > 0
            ? $"{use.Workload.Title} is furthest above its memory reservation"
            : $"{use.Workload.Title} uses the most unreserved memory";

    private static string ReasonOf(MemoryUse victim)
    {
        string reserved =
            victim.ReservedBytes > 0 ? $"a reservation of {ByteSize.Format(victim.ReservedBytes)}" : "no reservation";
        return victim.Workload.IsExpendable
            ? "its node ran out of memory, and builds and clones go first"
            : $"its node ran out of memory, and it used {victim.UsedBytes >> 20} MiB with {reserved}";
    }

    /// <summary>With swap, the limit only moves pages to the disk, which is harmless until they are needed again.</summary>
    private bool CanSwap() =>
        KernelFiles.MemoryBytes("SwapFree") > _rules.MarginBytes
        && KernelFiles.ReadStall("memory", "full", "avg10") < MaxStallPercent;

    private MemoryUse[] Measure(IEnumerable<Workload> workloads) =>
        [
            .. workloads.Select(one => new MemoryUse(
                one,
                cgroups.FilesOf(one.Id).UsedBytes,
                _reservations.GetValueOrDefault(one.Id)
            )),
        ];

    /// <summary>Returns the limit of all containers, or 0 if the kernel has no memory controller.</summary>
    private long UpdateLimit()
    {
        CgroupFiles parent = cgroups.ParentFiles;
        long current = parent.MemoryLimit;
        long reserved = _reservations.Values.Sum();
        if (current == 0 || IsNear(current, _rules.LimitFor(current, usedBytes: 0, reserved)))
        {
            return current;
        }

        long wanted = _rules.LimitFor(current, parent.UsedBytes, reserved);
        if (!IsNear(current, wanted))
        {
            parent.LimitMemory(wanted);
        }

        return parent.MemoryLimit;

        // The kernel rounds a limit to pages.
        static bool IsNear(long one, long other) => Math.Abs(one - other) < Environment.SystemPageSize;
    }
}
