using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using FigureSample = Cluster.Api.V1.FigureSample;
using ProxyCounters = Cluster.Api.V1.ProxyCounters;
using UsageFigures = Cluster.Api.V1.UsageFigures;

namespace Cluster.Agent.Metrics;

/// <summary>The counters of a node at one moment. Two readings give a sample. Pure.</summary>
/// <param name="At">The wall clock's time, which places the sample.</param>
/// <param name="Uptime">A steady clock's time, which gives the sample its length.</param>
/// <param name="Tasks">The running tasks, each with the name of its service.</param>
/// <param name="Requests">The proxy's counters. Null if they are unknown.</param>
internal sealed record CounterReading(
    ClusterTime At, TimeSpan Uptime, MachineCounters Machine, IReadOnlyList<(string Service, TaskUsage Usage)> Tasks,
    IReadOnlyList<ProxyCounters>? Requests)
{
    /// <summary>A sample has at most this many services and this many tasks: the busiest ones.</summary>
    public const int MaxRows = 250;

    public FigureSample Since(CounterReading before)
    {
        double seconds = (Uptime - before.Uptime).TotalSeconds;
        FigureSample sample = new() { AtTicks = At.Ticks, Seconds = (float)seconds };
        sample.Machine = Between(before.Machine.Usage, Machine.Usage, seconds);
        (sample.Machine.CpuLimit, sample.Machine.DiskUsedBytes, sample.Machine.DiskBytes) =
            (Machine.Processors, Machine.DiskUsedBytes, Machine.DiskBytes);
        Dictionary<string, UsageFigures> services = [], tasks = [];
        Dictionary<TaskId, TaskUsage> known = before.Tasks.ToDictionary(task => task.Usage.TaskId, task => task.Usage);
        foreach ((string service, TaskUsage usage) in Tasks)
        {
            // A container's counters begin at zero, so all of a new one's counts belong to this interval.
            TaskUsage earlier = known.GetValueOrDefault(usage.TaskId) ?? new TaskUsage(usage.TaskId, usage.At);
            UsageFigures figures = tasks[usage.TaskId.ToString()] = Between(earlier, usage, seconds);
            if (service.Length > 0) services.At(service).Add(figures);
        }

        foreach ((ProxyCounters counters, UsageFigures figures) in RequestsSince(before, seconds))
        {
            (counters.TaskId.Length > 0 ? tasks.At(counters.TaskId) : services.At(counters.Service)).Add(figures);
            if (counters.TaskId.Length == 0) sample.Machine.Add(figures);
        }

        sample.Services.Add(Busiest(services));
        sample.Tasks.Add(Busiest(tasks));
        return sample;
    }

    private IEnumerable<(ProxyCounters, UsageFigures)> RequestsSince(CounterReading before, double seconds)
    {
        // The proxy outlives the daemon, so its counters do not begin at zero.
        if (Requests is null || before.Requests is null) yield break;
        ILookup<(string, string), ProxyCounters> known = before.Requests.ToLookup(one => (one.Service, one.TaskId));
        foreach (ProxyCounters now in Requests)
        {
            ProxyCounters earlier = known[(now.Service, now.TaskId)].FirstOrDefault() ?? new();
            if (CountOf(now) < CountOf(earlier) || now.Errors < earlier.Errors) earlier = new(); // a new proxy
            (long count, long errors) = (CountOf(now) - CountOf(earlier), now.Errors - earlier.Errors);
            if (count + errors == 0) continue;

            // An attempt without a response counts only as an error.
            count = Math.Max(count, errors);
            yield return (now, new() { Requests = (float)(count / seconds), Errors = (float)(errors / seconds) });
        }

        static long CountOf(ProxyCounters counters) => counters.Responses.Sum() + counters.Connections;
    }

    /// <summary>
    /// A sum over devices falls when one of them is removed; the rate is then unknown, and given as 0.
    /// </summary>
    private static UsageFigures Between(TaskUsage before, TaskUsage after, double seconds)
    {
        return new UsageFigures
        {
            Cpus = Rate((after.Cpu - before.Cpu).TotalSeconds),
            MemoryBytes = after.MemoryBytes,
            MemoryLimitBytes = after.MemoryLimitBytes,
            ReceivedBytes = Rate(after.ReceivedBytes - before.ReceivedBytes),
            SentBytes = Rate(after.SentBytes - before.SentBytes),
            ReadBytes = Rate(after.ReadBytes - before.ReadBytes),
            WrittenBytes = Rate(after.WrittenBytes - before.WrittenBytes),
        };

        float Rate(double amount) => (float)(Math.Max(0, amount) / seconds);
    }

    private static Dictionary<string, UsageFigures> Busiest(Dictionary<string, UsageFigures> rows) =>
        rows.Count <= MaxRows
            ? rows
            : rows.OrderByDescending(static row => (row.Value.Cpus, row.Value.Requests)).Take(MaxRows).ToDictionary();
}
