namespace Cluster.Model.Scaling;

/// <summary>A service whose load the nodes report.</summary>
/// <param name="WantsUsage">Whether the nodes also measure the processor and memory use of its tasks.</param>
public sealed record WatchedService(ServiceId Id, string Name, bool WantsUsage)
{
    /// <summary>Whether each node's proxy sends test requests to the service's tasks on that node.</summary>
    public bool WantsProbes { get; init; }
}

/// <summary>One node's report on the load of the watched services. It is never stored or replicated.</summary>
public sealed record LoadReport(ValueList<ServiceLoadReport> Services)
{
    /// <summary>A node reports this often, and at once when a request begins to wait.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>A node leaves this time between two reports. Managers drop the reports of a much faster one.</summary>
    public static readonly TimeSpan LeastGap = TimeSpan.FromMilliseconds(250);
}

/// <summary>The load of one service, as one node has seen it since its last report.</summary>
/// <param name="Interval">The time in which the requests were counted. Zero if the proxy has not counted.</param>
/// <param name="Waiting">The requests that wait in the node's proxy for the service's first task.</param>
/// <param name="Tasks">The tasks that run on the node, and the tasks to which its proxy has sent something.</param>
public sealed record ServiceLoadReport(ServiceId Id, TimeSpan Interval, int Waiting, ValueList<TaskLoadReport> Tasks);

/// <param name="Usage">The mean processor use since the last report, and the present memory use. Only the task's own
/// node knows them.</param>
/// <param name="Requests">The requests that the node's proxy has sent to the task since the last report.</param>
/// <param name="InProgress">The proxy's open requests, WebSockets and TCP connections to the task.</param>
public sealed record TaskLoadReport(TaskId Id, Resources? Usage, RequestCounts Requests, int InProgress)
{
    /// <summary>The result of the latest test request (<see cref="ProbeStatus"/>). Only the task's own node knows it.</summary>
    public int Probe { get; init; }
}

/// <summary>Counts the requests that proxies have sent to a task. The default value counts nothing.</summary>
/// <param name="Total">All attempts, with or without a response, and TCP connections.</param>
/// <param name="Failed">The attempts that got a 5xx or no response.</param>
/// <param name="Buckets">The responses by their time, see <see cref="Bounds"/>. Not cumulative. Empty, or one longer
/// than the bounds.</param>
public readonly record struct RequestCounts(long Total, long Failed, ValueList<long> Buckets)
{
    /// <summary>The upper bounds of the buckets for the time until the head of a response, in seconds.</summary>
    public static readonly ValueList<double> Bounds =
        [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    /// <summary>The responses with 4xx.</summary>
    public long Refused { get; init; }

    /// <summary>The responses below 400, and TCP connections.</summary>
    public long Served => Math.Max(0, Total - Failed - Refused);

    public static RequestCounts operator +(RequestCounts a, RequestCounts b) => a.Plus(b, 1);

    public static RequestCounts operator -(RequestCounts a, RequestCounts b) => a.Plus(b, -1);

    private RequestCounts Plus(RequestCounts other, int sign)
    {
        long[] buckets = new long[Math.Max(Buckets.Count, other.Buckets.Count)];
        for (int i = 0; i < Buckets.Count; i++) buckets[i] = Buckets[i];
        for (int i = 0; i < other.Buckets.Count; i++) buckets[i] += sign * other.Buckets[i];
        return new(Total + (sign * other.Total), Failed + (sign * other.Failed), [.. buckets]) { Refused = Refused + (sign * other.Refused) };
    }
}
