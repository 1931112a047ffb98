using System.Threading.Channels;
using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;
using Cluster.Agent.Session;
using Cluster.Model.Scaling;

namespace Cluster.Agent.Scaling;

/// <summary>
/// Reports the load of the services that the manager of one session has asked for: periodically, and at once when a
/// request begins to wait in the proxy. Without such services it has no timer and reads nothing.
/// </summary>
/// <param name="assigned">Returns the tasks of this node.</param>
internal sealed class LoadReporter(
    AgentHostOptions options, Func<CancellationToken, Task<IReadOnlyList<TaskAssignment>>> assigned,
    Action<AgentMessage> send)
{
    /// <summary>A runtime that hangs must not hold up the proxy's figures.</summary>
    private static readonly TimeSpan UsageTimeout = TimeSpan.FromSeconds(2);

    private const int MaxEarlyReports = 3;

    private readonly Channel<bool> _news =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private volatile IReadOnlyList<WatchedService> _watched = [];

    /// <summary>Thread-safe.</summary>
    public void Watch(IReadOnlyList<WatchedService> services)
    {
        _watched = services;
        options.Proxy?.UseJudgedServices([.. services.Where(static one => one.WantsProbes).Select(static one => one.Name)]);
        ReportNow();
    }

    public async Task RunAsync(CancellationToken ct)
    {
        if (options.Proxy is { } proxy) proxy.RequestWaits += ReportNow;
        try
        {
            while (await _news.Reader.WaitToReadAsync(ct)) await ReportWhileWatchedAsync(ct);
        }
        finally
        {
            if (options.Proxy is { } known) known.RequestWaits -= ReportNow;
            options.Proxy?.UseJudgedServices([]);
        }
    }

    private void ReportNow() => _news.Writer.TryWrite(true);

    private async Task ReportWhileWatchedAsync(CancellationToken ct)
    {
        TimeProvider time = options.TimeProvider;
        LoadMeter meter = new();
        int earlyReports = 0;
        long began = time.GetTimestamp();
        await using ITimer timer = time.CreateTimer(_ => ReportNow(), null, LoadReport.Period, LoadReport.Period);
        while (await _news.Reader.ReadAsync(ct) && _watched is { Count: > 0 } watched)
        {
            Task<ILookup<ServiceId, TaskUsage>> usages = ReadUsageAsync(watched, ct);
            IReadOnlyList<string> probed = await FindProbedAsync(watched, ct);
            if (probed.Count > 0) options.Proxy?.Probe(probed);
            Api.V1.ProxyStatus? status = options.Proxy is { } proxy ? await proxy.ReadCountersAsync(ct) : null;
            TimeSpan now = time.GetElapsedTime(began);
            send(new AgentMessage.Load(meter.Next(watched, await usages, status?.Counters ?? [], now)));

            // An update waits for the first result of a test request, which is usually there a moment later.
            bool isAwaited = status?.Counters.Any(one => one.ProbeStatus == ProbeStatus.Unknown && probed.Contains(one.TaskId)) == true;
            earlyReports = isAwaited ? earlyReports + 1 : 0;
            if (earlyReports is > 0 and <= MaxEarlyReports) ReportNow();
            await Task.Delay(LoadReport.LeastGap, time, ct);
        }
    }

    /// <summary>Each node tests only its own tasks, so the number of test requests does not grow with the cluster.</summary>
    private async Task<IReadOnlyList<string>> FindProbedAsync(IReadOnlyList<WatchedService> watched, CancellationToken ct)
    {
        HashSet<ServiceId> wanted = [.. watched.Where(static one => one.WantsProbes).Select(static one => one.Id)];
        if (wanted.Count == 0) return [];
        return [.. (await assigned(ct)).Where(task => wanted.Contains(task.ServiceId)).Select(static task => task.TaskId.ToString())];
    }

    private async Task<ILookup<ServiceId, TaskUsage>> ReadUsageAsync(
        IReadOnlyList<WatchedService> watched, CancellationToken ct)
    {
        HashSet<ServiceId> wanted = [.. watched.Where(static one => one.WantsUsage).Select(static one => one.Id)];
        Dictionary<TaskId, ServiceId> tasks = [];
        IReadOnlyList<TaskUsage> usages = [];
        using CancellationTokenSource timeout = new(UsageTimeout, options.TimeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            foreach (TaskAssignment task in wanted.Count == 0 ? [] : await assigned(either.Token))
                if (wanted.Contains(task.ServiceId)) tasks[task.TaskId] = task.ServiceId;
            if (tasks.Count > 0) usages = await options.Runtime.ReadUsageAsync(either.Token);
        }
        catch (Exception e) when (e is RuntimeException or OperationCanceledException)
        {
            // The leader takes the usage as missing, and 'cluster explain' says so.
        }

        return usages.Where(usage => tasks.ContainsKey(usage.TaskId)).ToLookup(usage => tasks[usage.TaskId]);
    }
}
