using System.Collections.Concurrent;
using Cluster.Containers.Runtime;
using Cluster.Model.Objects;
using Microsoft.Extensions.Logging;

namespace Cluster.Containers.Pressure;

/// <summary>Limits the containers of this node, and evicts one that endangers the node or the others. Thread-safe.</summary>
public sealed partial class NodeGuard
{
    private const int KillRounds = 50;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan KillPause = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<TaskId, Workload> _workloads = [];

    /// <summary>The reasons of the containers that were evicted and have not been removed yet.</summary>
    private readonly ConcurrentDictionary<TaskId, string> _evicted = [];

    /// <summary>Guards <see cref="_memory"/> and <see cref="_processes"/>.</summary>
    private readonly Lock _lock = new();

    private readonly Cgroups _cgroups;
    private readonly MemoryWatch _memory;
    private readonly ProcessWatch _processes;
    private readonly DiskWatch _disk;
    private readonly ContentionWatch _contention;
    private readonly PressureLog _log;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private ValueList<NodePressure> _announced = [];

    internal NodeGuard(Cgroups cgroups, TimeProvider time, ILogger<NodeGuard> logger)
    {
        _cgroups = cgroups;
        _memory = new(cgroups);
        _processes = new(cgroups);
        _disk = new(cgroups, time);
        _contention = new(new UsageReader(cgroups, time), time);
        _log = new(time);
        _time = time;
        _logger = logger;
    }

    /// <summary>Raised when <see cref="Pressure"/> has changed.</summary>
    public event Action? Changed;

    public ValueList<NodePressure> Pressure => _log.Current;

    private Workload[] Running => [.. _workloads.Values.Where(one => !_evicted.ContainsKey(one.Id))];

    /// <summary>Measuring layers can take long, so it has a loop of its own.</summary>
    internal Task RunAsync(CancellationToken ct) =>
        Task.WhenAll(RepeatAsync(CheckKernel, static () => Period, ct), RepeatAsync(CheckDisk, () => _disk.Pause, ct));

    /// <summary>Sets the limits of a container that has a cgroup. Call it again after they were changed.</summary>
    internal void Protect(Workload workload)
    {
        _workloads[workload.Id] = workload;
        lock (_lock)
        {
            _memory.Protect(workload);
            _processes.Protect(workload);
        }

        if (workload.IsExpendable)
        {
            _cgroups.FilesOf(workload.Id).LowerIoWeight();
        }
    }

    internal void ProtectAgain(TaskId id)
    {
        if (_workloads.TryGetValue(id, out Workload? workload))
        {
            Protect(workload);
        }
    }

    internal void Forget(TaskId id)
    {
        _workloads.TryRemove(id, out _);
        _evicted.TryRemove(id, out _);
        lock (_lock)
        {
            _memory.Forget(id);
        }
    }

    /// <summary>Adds to an exit what this node had to do with it. The container's cgroup must still exist.</summary>
    internal ContainerExit Explain(TaskId id, ContainerExit exit)
    {
        if (exit.ExitCode == 0 || !_workloads.TryGetValue(id, out Workload? workload))
        {
            return exit;
        }

        if (_evicted.TryGetValue(id, out string? reason))
        {
            return exit with { Eviction = reason };
        }

        if (exit.WasNodeFull)
        {
            _log.AddEviction(MemoryWatch.KilledByKernel(workload));
            return exit;
        }

        return _processes.ExplainFailure(workload) is { } failure ? exit with { Eviction = Record(failure) } : exit;
    }

    private async Task RepeatAsync(Func<Eviction?> check, Func<TimeSpan> pause, CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(pause(), _time, ct);
            try
            {
                if (check() is { } eviction)
                {
                    await EvictAsync(eviction, ct);
                }
            }
            catch (IOException e)
            {
                LogNotChecked(_logger, e.Message);
            }
        }
    }

    private Eviction? CheckKernel()
    {
        Workload[] running = Running;
        Eviction? eviction = running.Length > 0 ? CheckContainers(running) : null;
        if (Pressure is var pressure && pressure != _announced)
        {
            _announced = pressure;
            Changed?.Invoke();
        }

        return eviction;
    }

    private Eviction? CheckContainers(Workload[] running)
    {
        foreach (NodePressure contention in _contention.FindPressure(running))
        {
            _log.AddStall(contention);
        }

        lock (_lock)
        {
            if (_memory.FindKilledByKernel(running) is { } killed)
            {
                _log.AddEviction(MemoryWatch.KilledByKernel(killed));
            }

            if (_memory.FindStall(running) is { } stall)
            {
                _log.AddStall(stall);
            }

            return _processes.FindEviction(running, isEvicting: !_evicted.IsEmpty)
                ?? _memory.FindEviction(running, _workloads.Values.Except(running));
        }
    }

    /// <summary>Runs also without containers, so that what they find on the disk is not blamed on them.</summary>
    private Eviction? CheckDisk() => _disk.FindEviction(Running);

    /// <summary>There is no grace period: the resource would be gone before its end.</summary>
    private async Task EvictAsync(Eviction eviction, CancellationToken ct)
    {
        Workload victim = eviction.Victim;
        _evicted[victim.Id] = Record(eviction);
        if (!_workloads.ContainsKey(victim.Id))
        {
            _evicted.TryRemove(victim.Id, out _); // it has ended by itself meanwhile
            return;
        }

        _cgroups.FilesOf(victim.Id).LimitProcesses(0);
        for (int round = 0; round < KillRounds; round++)
        {
            if (!KillProcesses(victim.Id))
            {
                if (eviction.Pressure?.Kind == PressureKind.Disk && !victim.KeepsLayer)
                {
                    DiskWatch.Empty(victim);
                }

                return;
            }

            await Task.Delay(KillPause, _time, ct);
        }
    }

    /// <summary>Returns whether the container had any.</summary>
    private bool KillProcesses(TaskId id)
    {
        // A process of another PID namespace is listed as 0, which would mean this process's group.
        int[] processes = [.. _cgroups.Processes(id).Where(static process => process > 0)];
        foreach (int process in processes)
        {
            Interop.Kill(process, (int)TaskCalls.KillSignal);
        }

        return processes.Length > 0;
    }

    /// <summary>Returns the error of the evicted container.</summary>
    private string Record(Eviction eviction)
    {
        LogEvicted(_logger, eviction.Victim.Title, eviction.Victim.Id, eviction.Reason);
        if (eviction.Pressure is { } pressure)
        {
            _log.AddEviction(pressure);
        }

        return $"evicted: {eviction.Reason}";
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "evicting {Title} ({TaskId}): {Reason}")]
    private static partial void LogEvicted(ILogger logger, string title, TaskId taskId, string reason);

    [LoggerMessage(Level = LogLevel.Debug, Message = "cannot check the node's resources: {Reason}")]
    private static partial void LogNotChecked(ILogger logger, string reason);
}
