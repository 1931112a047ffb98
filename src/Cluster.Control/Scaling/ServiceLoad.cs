using Cluster.Model.Scaling;

namespace Cluster.Control.Scaling;

/// <summary>The reported load of one service.</summary>
internal sealed class ServiceLoad
{
    /// <summary>Rates and usage are means over this time, and a figure that is older is missing.</summary>
    public static readonly TimeSpan Window = 3 * LoadReport.Period;

    /// <summary>The usage of a task's first seconds is that of its start, and is left out.</summary>
    public static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(4);

    /// <summary>The loops look at a service at most this often, however many nodes report.</summary>
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);

    /// <summary>The most samples of one node's proxy, or of one task. An agent sends fewer within the window.</summary>
    private const int MaxSamples = 32;

    private readonly SortedDictionary<NodeId, ProxyLoad> _proxies = [];
    private readonly Dictionary<TaskId, TaskLoad> _tasks = [];
    private ClusterTime _nextLook;

    /// <summary>The time of the last report with a request that was new, open or waiting.</summary>
    public ClusterTime LastUsed { get; private set; }

    /// <summary>
    /// Returns the requests that all proxies have sent to a task since this leader began to watch the service. The
    /// counts only grow, so the difference of two readings covers the time between them.
    /// </summary>
    public RequestCounts RequestsOf(TaskId task) => _tasks.GetValueOrDefault(task)?.Requests ?? default;

    /// <summary>Returns the <see cref="ProbeStatus"/> that the task's node has reported recently.</summary>
    public int ProbeOf(TaskId task, ClusterTime now) =>
        _tasks.GetValueOrDefault(task) is { } load && now - load.ProbedAt < Window ? load.Probe : ProbeStatus.Unknown;

    /// <summary>Returns a task's mean processor and memory use, or null if it is not known.</summary>
    public Resources? UsageOf(TaskId task, ClusterTime now)
    {
        Resources[] recent = [.. (_tasks.GetValueOrDefault(task)?.Usage ?? [])
            .Where(sample => now - sample.At < Window).Select(static sample => sample.Usage)];
        return recent.Length == 0
            ? null
            : new((long)recent.Average(static one => (double)one.NanoCpus),
                (long)recent.Average(static one => (double)one.MemoryBytes));
    }

    /// <summary>Returns the open requests, WebSockets and TCP connections of all tasks.</summary>
    public long InProgress(ClusterTime now) =>
        Fresh(now).SelectMany(static proxy => proxy.Last.Tasks).Sum(static task => (long)task.InProgress);

    /// <summary>Returns the requests that wait for the service's first task.</summary>
    public long Waiting(ClusterTime now) => Fresh(now).Sum(static proxy => (long)proxy.Last.Waiting);

    /// <summary>Returns the requests per second of the proxies that have reported.</summary>
    public double Rate(ClusterTime now) => Fresh(now).Sum(static proxy =>
        proxy.Counts.Sum(static one => one.Requests)
            / Math.Max(proxy.Counts.Sum(static one => one.Seconds), LoadReport.Period.TotalSeconds));

    /// <summary>Whether the node's proxy has counted the service's requests lately.</summary>
    public bool IsCountedBy(NodeId node, ClusterTime now) =>
        _proxies.GetValueOrDefault(node) is { Counts: [.., var last] } && now - last.At < Window;

    /// <summary>Returns whether the loops should look at the service now.</summary>
    public bool Take(StoreView view, NodeId node, ServiceLoadReport report, ClusterTime now)
    {
        long requests = 0;
        foreach (TaskLoadReport one in report.Tasks)
        {
            requests += one.Requests.Total;
            if (view.GetTask(one.Id) is not { } task || task.ServiceId != report.Id) continue;
            if (!_tasks.TryGetValue(one.Id, out TaskLoad? load)) _tasks[one.Id] = load = new();
            if (one.Requests != default) load.Requests += one.Requests;
            if (one.Probe != ProbeStatus.Unknown && task.NodeId == node)
            {
                load.Probe = one.Probe;
                load.ProbedAt = now;
            }

            if (one.Usage is not { } usage || task.NodeId != node) continue;
            load.MeasuredSince ??= now;
            load.Usage.RemoveAll(sample => now - sample.At >= Window);
            if (now - load.MeasuredSince >= WarmUp) Keep(load.Usage, (now, usage));
        }

        ProxyLoad? before = _proxies.GetValueOrDefault(node);
        ProxyLoad proxy = _proxies[node] = new(now, report, before?.Counts ?? []);
        proxy.Counts.RemoveAll(sample => now - sample.At >= Window);
        if (report.Interval > TimeSpan.Zero) Keep(proxy.Counts, (now, requests, report.Interval.TotalSeconds));
        if (requests > 0 || report.Waiting > 0 || report.Tasks.Any(static one => one.InProgress > 0)) LastUsed = now;
        if (now < _nextLook && report.Waiting == 0) return false;
        _nextLook = now + LookPeriod;
        return true;
    }

    public void Forget(TaskId task) => _tasks.Remove(task);

    public void Forget(NodeId node) => _proxies.Remove(node);

    private static void Keep<T>(List<T> samples, T sample)
    {
        if (samples.Count == MaxSamples) samples.RemoveAt(0);
        samples.Add(sample);
    }

    private IEnumerable<ProxyLoad> Fresh(ClusterTime now) => _proxies.Values.Where(proxy => now - proxy.At < Window);

    private sealed record ProxyLoad(
        ClusterTime At, ServiceLoadReport Last, List<(ClusterTime At, long Requests, double Seconds)> Counts);

    private sealed class TaskLoad
    {
        public RequestCounts Requests { get; set; }

        public int Probe { get; set; }

        public ClusterTime ProbedAt { get; set; }

        public ClusterTime? MeasuredSince { get; set; }

        public List<(ClusterTime At, Resources Usage)> Usage { get; } = [];
    }
}
