using Cluster.Agent.Metrics;
using Cluster.Agent.Networking;
using Cluster.Agent.Runtime;
using Cluster.Api.Codec;
using Cluster.Model.Paths;
using Microsoft.Extensions.Logging;
using FigureSample = Cluster.Api.V1.FigureSample;
using NodeAnswer = Cluster.Api.V1.NodeAnswer;
using NodeQuestion = Cluster.Api.V1.NodeQuestion;

namespace Cluster.Agent.Insight;

/// <summary>The parts of a node that <see cref="NodeInsight"/> reads.</summary>
/// <param name="ReadUsageAsync">Reads the counters of the running tasks.</param>
/// <param name="ReadRequestsAsync">Reads the proxy's counters. Returns null if they are unknown.</param>
/// <param name="TraceAsync">Follows published ports, and ingress addresses, through the kernel's rules.</param>
public sealed record InsightSources(
    Func<CancellationToken, Task<IReadOnlyList<TaskUsage>>> ReadUsageAsync,
    Func<CancellationToken, Task<Api.V1.ProxyStatus?>> ReadRequestsAsync,
    Func<IReadOnlyList<HostPort>, IReadOnlyList<string>, CancellationToken, Task<KernelTrace>> TraceAsync);

/// <summary>
/// Records the node's figures at each full minute, and answers the managers' questions about figures, timelines and
/// rules. Only the last two readings of the counters stay in memory. Thread-safe.
/// </summary>
/// <param name="directory">The agent's state directory.</param>
public sealed partial class NodeInsight(string directory, InsightSources sources, TimeProvider time, ILogger logger)
{
    private const int MaxSteps = 1440;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1), ReadTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Questions cause at most one reading in this time, and wait no longer for it. No sample is shorter.
    /// </summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(2);

    private readonly MetricsHistory _figures = new(Path.Combine(directory, "figures"));
    private readonly ProblemSampler _forProblems = new(directory, sources.ReadRequestsAsync, time);

    /// <summary>Each kind of work runs one at a time, and a slow one does not hold up the others.</summary>
    private readonly SemaphoreSlim _readingTurn = new(1, 1), _seriesTurn = new(1, 1), _tracingTurn = new(1, 1);

    private readonly Lock _refreshLock = new();
    private readonly long _started = time.GetTimestamp();
    private Func<CancellationToken, Task<IReadOnlyList<TaskAssignment>>>? _listAssigned;
    private CancellationToken _running;
    private Task _refresh = Task.CompletedTask;
    private volatile CounterReading? _stored, _newest;
    private volatile FigureSample? _present;
    private string? _failure;

    /// <summary>Answers the questions of <c>cluster doctor</c>. Null if the node cannot.</summary>
    public Doctor.HostDoctor? Doctor { get; init; }

    /// <summary>Returns what the node's probes have found.</summary>
    public Func<NodePaths> ReadPaths { get; init; } = static () => NodePaths.None;

    internal TimelineFiles Timelines { get; } = new(Path.Combine(directory, "timelines"), time);

    /// <summary>Records until the token is cancelled.</summary>
    internal async Task RunAsync(
        Func<CancellationToken, Task<IReadOnlyList<TaskAssignment>>> listAssigned, CancellationToken ct)
    {
        (_listAssigned, _running) = (listAssigned, ct);
        while (true)
        {
            await RecordAsync(ct);
            TimeSpan wait = Period - TimeSpan.FromTicks(time.GetUtcNow().UtcTicks % Period.Ticks);
            await Task.Delay(wait < Shortest ? wait + Period : wait, time, ct);
        }
    }

    private static NodeAnswer ForProblems(FigureSample? present, NodePaths paths) => new()
    {
        Present = present,
        Paths = PathReport.Of(paths).ToProto(),
        EjectedTaskIds = { paths.EjectedTasks.Take(NodePaths.MaxReportedEjections).Select(static task => task.ToString()) },
    };

    internal async Task<NodeAnswer> AnswerAsync(NodeQuestion question, CancellationToken ct)
    {
        try
        {
            return question switch
            {
                { Series: { Steps: > 0 and <= MaxSteps, StepSeconds: > 0 and <= 86400 } series } =>
                    await SeriesAsync(series, ct),
                { Present: not null, ForProblems: true } => ForProblems(await _forProblems.ReadAsync(ct), ReadPaths()),
                { Paths: not null } => new NodeAnswer { Paths = PathReport.Of(ReadPaths()).ToProto() },
                { Present: { } asked } => await PresentAsync(withTasks: asked.TasksOf.Length > 0, ct),
                { Timelines: { } asked } => TimelinesOf(asked.TaskIds),
                { Ways: { } ways } => (await _tracingTurn.RunAsync(
                    () => sources.TraceAsync([.. ways.Ports.Select(PortOf)], ways.Arriving, ct), ct))
                    .ToProto(),
                { Check: { } check } when Doctor is { } doctor => await doctor.AnswerAsync(check, ct),
                { Probe: { } probe } when Doctor is { } doctor => await doctor.AnswerAsync(probe, ct),
                _ => throw new RuntimeException("this node does not support this query", IsTemporary: false),
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RuntimeException(e.Message, IsTemporary: true, e);
        }
    }

    private async Task RecordAsync(CancellationToken ct)
    {
        await _readingTurn.WaitAsync(ct);
        try
        {
            if (!await TryReadAsync(ct)) return;
            CounterReading? before = _stored;
            _stored = _newest;
            if (before is not null && _stored!.Uptime > before.Uptime) _figures.Append(_stored.Since(before));
            _failure = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Report(e);
        }
        finally
        {
            _readingTurn.Release();
        }
    }

    private async Task<NodeAnswer> SeriesAsync(Api.V1.SeriesQuestion series, CancellationToken ct)
    {
        await RefreshAsync(ct);
        return await _seriesTurn.RunAsync(() =>
        {
            FigureSample? open = _stored is { } stored && _newest is { } newest
                && newest.Uptime - stored.Uptime >= Shortest ? newest.Since(stored) : null;
            return Task.FromResult(new NodeAnswer { Points = { _figures.Read(series, open) } });
        }, ct);
    }

    private async Task<NodeAnswer> PresentAsync(bool withTasks, CancellationToken ct)
    {
        await RefreshAsync(ct);
        FigureSample? present = _present?.Clone();
        if (!withTasks) present?.Tasks.Clear();
        return new NodeAnswer { Present = present };
    }

    /// <summary>On a busy node the reading goes on after the answer, and serves the next question.</summary>
    private async Task RefreshAsync(CancellationToken ct)
    {
        Task refresh;
        lock (_refreshLock)
        {
            if (_refresh.IsCompleted && _newest is { } last && time.GetElapsedTime(_started) - last.Uptime >= Shortest)
                _refresh = Task.Run(() => _readingTurn.RunAsync(() => TryReadAsync(_running), _running), _running);
            refresh = _refresh;
        }

        await refresh.WaitAsync(Shortest, time, ct).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task<bool> TryReadAsync(CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(ReadTimeout, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, ct);
        try
        {
            CounterReading now = await ReadAsync(either.Token);
            if (_newest is { } last && now.Uptime - last.Uptime >= Shortest) _present = now.Since(last);
            _newest = now;
            return true;
        }
        catch (Exception e) when (!ct.IsCancellationRequested) // the edge: a failed reading must not end the recording
        {
            _present = null;
            Report(e);
            return false;
        }
    }

    private async Task<CounterReading> ReadAsync(CancellationToken ct)
    {
        Dictionary<TaskId, string> services =
            (await _listAssigned!(ct)).ToDictionary(static task => task.TaskId, static task => task.ServiceName);
        IReadOnlyList<TaskUsage> tasks = services.Count == 0 ? [] : await sources.ReadUsageAsync(ct);
        (DateTimeOffset now, TimeSpan uptime) = (time.GetUtcNow(), time.GetElapsedTime(_started));
        return new CounterReading(
            ClusterTime.FromUtc(now), uptime, MachineCounters.Read(directory, now),
            [.. tasks.Select(usage => (services.GetValueOrDefault(usage.TaskId, ""), usage))],
            (await sources.ReadRequestsAsync(ct))?.Counters);
    }

    private NodeAnswer TimelinesOf(IEnumerable<string> ids)
    {
        NodeAnswer answer = new();
        foreach (string id in ids)
        {
            if (TaskId.TryParse(id, out TaskId task))
                answer.Timelines[id] = new() { Statuses = { Timelines.Read(task) } };
        }

        return answer;
    }

    private static HostPort PortOf(Api.V1.HostPort port) =>
        new(port.Protocol.ToModel("protocol"), 0, port.PublishedPort);

    private void Report(Exception e)
    {
        if (e.Message != _failure) LogNotRecorded(logger, e.Message);
        _failure = e.Message;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "the metrics of this node have a gap: {Reason}")]
    private static partial void LogNotRecorded(ILogger logger, string reason);
}
