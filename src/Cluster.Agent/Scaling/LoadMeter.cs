using Cluster.Agent.Runtime;
using Cluster.Model.Scaling;

namespace Cluster.Agent.Scaling;

/// <summary>
/// Turns the growing counters of containers and of the proxy into reports of what has happened since the last reading.
/// The first reading of a counter only sets its base. It has no clock, and one thread uses it.
/// </summary>
internal sealed class LoadMeter
{
    /// <summary>Processor time over a shorter interval says little.</summary>
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The index of 4xx among the classes of responses.</summary>
    private const int ClientErrors = 3;

    private Dictionary<ServiceId, (TimeSpan At, Dictionary<TaskId, RequestCounts> Tasks)> _counted = [];
    private Dictionary<TaskId, (TimeSpan At, TimeSpan Cpu)> _used = [];

    /// <param name="usages">The running containers on this node, by service.</param>
    /// <param name="counters">The proxy's counters; none if it has not answered.</param>
    /// <param name="now">Monotonic time.</param>
    public LoadReport Next(
        IReadOnlyList<WatchedService> watched, ILookup<ServiceId, TaskUsage> usages,
        IEnumerable<Api.V1.ProxyCounters> counters, TimeSpan now)
    {
        ILookup<string, Api.V1.ProxyCounters> byName =
            counters.ToLookup(static one => one.Service, StringComparer.Ordinal);
        var (counted, used) = (_counted, _used);
        (_counted, _used) = ([], []);
        return new([.. watched.Select(Report)]);

        ServiceLoadReport Report(WatchedService service)
        {
            SortedDictionary<TaskId, TaskLoadReport> tasks = [];
            bool hasBase = counted.TryGetValue(service.Id, out var before), isCounted = byName.Contains(service.Name);
            if (isCounted) _counted[service.Id] = (now, []);
            else if (hasBase) _counted[service.Id] = before;
            foreach (Api.V1.ProxyCounters one in byName[service.Name])
            {
                if (!TaskId.TryParse(one.TaskId, out TaskId id) || id.IsNone) continue;
                RequestCounts total = _counted[service.Id].Tasks[id] = CountsOf(one);
                RequestCounts added = hasBase ? Since(before.Tasks.GetValueOrDefault(id), total) : default;
                if (added.Total > 0 || one.InProgress > 0 || one.ProbeStatus != ProbeStatus.Unknown)
                    tasks[id] = new(id, null, added, one.InProgress) { Probe = one.ProbeStatus };
            }

            foreach (TaskUsage usage in usages[service.Id])
            {
                if (Measure(usage, used, now) is not { } mean) continue;
                TaskLoadReport task = tasks.GetValueOrDefault(usage.TaskId) ?? new(usage.TaskId, null, default, 0);
                tasks[usage.TaskId] = task with { Usage = mean };
            }

            return new(
                service.Id, hasBase && isCounted ? now - before.At : TimeSpan.Zero,
                byName[service.Name].Sum(static one => one.Waiting), [.. tasks.Values]);
        }
    }

    private Resources? Measure(TaskUsage usage, Dictionary<TaskId, (TimeSpan At, TimeSpan Cpu)> used, TimeSpan now)
    {
        bool hasBase = used.TryGetValue(usage.TaskId, out var before) && before.Cpu <= usage.Cpu;
        bool isEarly = hasBase && now - before.At < ShortestInterval;
        _used[usage.TaskId] = isEarly ? before : (now, usage.Cpu);
        return hasBase && !isEarly
            ? new((long)((usage.Cpu - before.Cpu) / (now - before.At) * 1e9), usage.MemoryBytes)
            : null;
    }

    /// <summary>The errors include the responses with 5xx, which are the last class.</summary>
    private static RequestCounts CountsOf(Api.V1.ProxyCounters one) => new(
        one.Responses.SkipLast(1).Sum() + one.Errors + one.Connections, one.Errors, [.. one.Buckets])
    {
        Refused = one.Responses.ElementAtOrDefault(ClientErrors),
    };

    /// <summary>Counters begin anew with the proxy's process, and when a task is healthy again.</summary>
    private static RequestCounts Since(RequestCounts before, RequestCounts now) =>
        now - before is { Total: >= 0, Failed: >= 0, Refused: >= 0 } added && added.Buckets.All(static count => count >= 0)
            ? added
            : now;
}
