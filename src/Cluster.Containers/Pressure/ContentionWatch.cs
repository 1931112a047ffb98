using Cluster.Containers.Runtime;
using Cluster.Model.Objects;

namespace Cluster.Containers.Pressure;

/// <summary>
/// Finds a container that has made others wait for the CPUs or the disks for some time. Nothing is evicted for that,
/// because the kernel shares both. One thread owns it.
/// </summary>
internal sealed class ContentionWatch(UsageReader usage, TimeProvider time)
{
    private const long MinIoBytesPerSecond = 1 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly Streak _cpu = new();
    private readonly Streak _io = new();
    private Dictionary<TaskId, TaskUsage> _before = [];
    private long _checkedAt = time.GetTimestamp();

    public IReadOnlyList<NodePressure> FindPressure(IReadOnlyList<Workload> running)
    {
        TimeSpan elapsed = time.GetElapsedTime(_checkedAt);
        if (elapsed < Period)
        {
            return [];
        }

        _checkedAt = time.GetTimestamp();
        bool lacksCpu = KernelFiles.ReadStall("cpu", "some", "avg10") >= 50;
        bool lacksIo = KernelFiles.ReadStall("io", "full", "avg10") >= 30;
        Rate[] rates = Measure(lacksCpu || lacksIo ? running : [], elapsed);

        // A container that its own limit throttles waits too, but takes no more than it was given.
        Rate? cpu = rates.MaxBy(static rate => rate.Cpus);
        bool isCpuTaken = lacksCpu && cpu?.Cpus >= 0.75 * Environment.ProcessorCount;
        Rate? io = rates.MaxBy(static rate => rate.IoBytes);
        bool isIoTaken = lacksIo && io?.IoBytes >= MinIoBytesPerSecond;
        List<NodePressure> found = [];
        if (_cpu.Add(isCpuTaken ? cpu!.Workload : null) is { } busiest)
        {
            found.Add(new(PressureKind.Cpu, $"{busiest.Title} uses most of its CPU time"));
        }

        if (_io.Add(isIoTaken ? io!.Workload : null) is { } writer)
        {
            found.Add(new(PressureKind.Io, $"{writer.Title} reads and writes the most"));
        }

        return found;
    }

    /// <summary>Adds up the tasks of a service.</summary>
    private Rate[] Measure(IReadOnlyList<Workload> workloads, TimeSpan elapsed)
    {
        Dictionary<TaskId, TaskUsage> before = _before;
        _before = workloads
            .Select(one => usage.ReadCgroup(one.Id))
            .OfType<TaskUsage>()
            .ToDictionary(static one => one.TaskId);
        return
        [
            .. workloads
                .Where(one => before.ContainsKey(one.Id) && _before.ContainsKey(one.Id))
                .GroupBy(static one => one.Title)
                .Select(same => new Rate(
                    same.First(),
                    same.Sum(one => (_before[one.Id].Cpu - before[one.Id].Cpu) / elapsed),
                    same.Sum(one => BytesOf(_before[one.Id]) - BytesOf(before[one.Id])) / elapsed.TotalSeconds
                )),
        ];

        static long BytesOf(TaskUsage counted) => counted.ReadBytes + counted.WrittenBytes;
    }

    /// <summary>What a workload has used in a second.</summary>
    private sealed record Rate(Workload Workload, double Cpus, double IoBytes);

    /// <summary>Counts the checks in a row that have found the same workload.</summary>
    private sealed class Streak
    {
        private const int MinChecks = 9;

        private string? _title;
        private int _checks;

        /// <summary>Returns the workload once it has lasted.</summary>
        public Workload? Add(Workload? workload)
        {
            _checks = workload?.Title == _title ? Math.Min(MinChecks, _checks + 1) : 1;
            _title = workload?.Title;
            return _checks == MinChecks ? workload : null;
        }
    }
}
