using System.Threading.Channels;
using Cluster.Agent.Exec;
using Cluster.Agent.Logs;
using Cluster.Agent.Scaling;
using Cluster.Agent.Session;
using Cluster.Agent.Tasks;
using Microsoft.Extensions.Logging;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Keeps a session open with a manager, reconnecting as needed, and carries messages between the core and the manager.
/// The event loop calls <see cref="Send"/> and <see cref="Close"/>; everything else runs in the runner's own task.
/// </summary>
internal sealed partial class SessionRunner(
    AgentHostOptions options, Func<AgentEvent, CancellationToken, Task> post, Func<NodeDescription, CancellationToken, Task<SessionHello>> hello,
    Func<CancellationToken, Task<IReadOnlyList<TaskAssignment>>> assigned)
{
    /// <summary>
    /// The session is closed when this many messages are queued: the manager is evidently not reading.
    /// </summary>
    private const int OutboundLimit = 256;

    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(1);

    private volatile Live? _live;
    private readonly NodeStatusReporter _announcer = new();
    private readonly SemaphoreSlim _describing = new(0);

    public OneOffs.OneOffTasks? OneOffs { private get; init; }

    /// <summary>Keeps an older description from overtaking a newer one.</summary>
    private readonly SemaphoreSlim _reporting = new(1, 1);
    private bool _hasLeft;
    private long _lastNumber;

    /// <summary>Null if there is no session.</summary>
    public string? Manager => _live?.Session.Manager;

    /// <summary>Returns when this node has left its cluster and a manager has acknowledged that.</summary>
    public async Task RunAsync(CancellationToken ct)
    {
        while (!_hasLeft)
        {
            IDispatcherSession session = await options.Dispatcher.OpenAsync(PresentAsync, ct);
            await using (session)
            {
                await CarryAsync(session, ct);
            }
        }
    }

    /// <summary>Queues a node status update if the status differs from the last one sent. Thread-safe.</summary>
    public async Task ReportNodeAsync(CancellationToken ct)
    {
        await _reporting.WaitAsync(ct);
        try
        {
            if (_live is not { } live || _announcer.Next(await options.DescribeAsync(ct)) is not { } news) return;
            LogNews(options.Logger, news.Leave);
            Send(live.Number, news);
        }
        finally
        {
            _reporting.Release();
        }
    }

    /// <summary>Describes the node anew for each attempt, since the managers act on the volumes in a hello.</summary>
    private async Task<SessionHello> PresentAsync(CancellationToken ct)
    {
        await _reporting.WaitAsync(ct);
        try
        {
            NodeDescription description = await options.DescribeAsync(ct);
            _announcer.Begin(description);
            return await hello(description, ct);
        }
        finally
        {
            _reporting.Release();
        }
    }

    /// <summary>Drops the message if its session is over; the core gets an event for the session's end.</summary>
    public void Send(long number, AgentMessage message)
    {
        if (_live is not { } live || live.Number != number || live.Outbound.Writer.TryWrite(message)) return;
        Close(number, "the manager does not accept messages");
    }

    public void Close(long number, string reason)
    {
        if (_live is not { } live || live.Number != number) return;
        LogGivenUp(options.Logger, live.Session.Manager, reason);
        live.Closed.TrySetResult();
    }

    /// <summary>Reports a changed node description to the managers without delay. Thread-safe.</summary>
    public void DescribeNow()
    {
        // One description covers all changes before it, or a node with many volumes would list them once for each.
        if (_describing.CurrentCount == 0) _describing.Release();
    }

    /// <summary>
    /// Reports that this node is leaving, in this session or the next. The event loop calls it repeatedly.
    /// </summary>
    public void Depart(bool isIdle)
    {
        if (_announcer.Depart(isIdle)) _describing.Release();
    }

    private async Task CarryAsync(IDispatcherSession session, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Live live = new(++_lastNumber, session, Channel.CreateBounded<AgentMessage>(OutboundLimit), new TaskCompletionSource(
            TaskCreationOptions.RunContinuationsAsynchronously));
        LogPublisher logs = new(options.Runtime, session, options.Logger, ending.Token);
        ExecServer commands =
            new(options.Runtime, options.Images, session, options.TimeProvider, options.Logger, ending.Token)
        {
            Proxy = options.Proxy,
            OneOffs = OneOffs,
            OpenSocketAsync = options.OpenSocketAsync,
        };
        LoadReporter load = new(options, assigned, message => Send(live.Number, message));
        _live = live;
        LogOpened(options.Logger, session.Manager, session.Welcome.SessionId);
        await post(new AgentEvent.SessionOpened(live.Number, session.Welcome), ct);
        Task[] parts =
        [
            GuardAsync(session.Manager, () => live.Closed.Task.WaitAsync(ending.Token)),
            GuardAsync(session.Manager, () => WriteAsync(live, ending.Token)),
            GuardAsync(session.Manager, () => ReadAsync(live, logs, commands, load, ending.Token)),
            GuardAsync(session.Manager, () => load.RunAsync(ending.Token)),
            GuardAsync(session.Manager, () => WatchNodeAsync(ending.Token)),
        ];
        await Task.WhenAny(parts);
        _live = null;
        await ending.CancelAsync();
        await Task.WhenAll(parts);

        // A command may hang in the kernel if its container's file server is unreachable. The next session must not
        // wait for it.
        Task drained = Task.WhenAll(logs.DrainAsync(), commands.DrainAsync());
        await Task.WhenAny(drained, Task.Delay(DrainTimeout, options.TimeProvider, CancellationToken.None));
        ct.ThrowIfCancellationRequested();
        await post(new AgentEvent.SessionClosed(live.Number), ct);
    }

    private static async Task WriteAsync(Live live, CancellationToken ct)
    {
        await foreach (AgentMessage message in live.Outbound.Reader.ReadAllAsync(ct)) await live.Session.SendAsync(message, ct);
    }

    private async Task ReadAsync(
        Live live, LogPublisher logs, ExecServer commands, LoadReporter load, CancellationToken ct)
    {
        await foreach (ManagerMessage message in live.Session.ReadAsync(ct))
        {
            if (message is ManagerMessage.HeartbeatAcknowledgement { HeartbeatPeriod: null } answer) options.Logs?.UseRetention(answer.LogRetention);
            switch (message)
            {
                case ManagerMessage.LogSearchRequest request:
                    commands.Start(request, options.Logs is { } store ? new LogQueryServer(store, options.NodeId) : null);
                    break;
                case ManagerMessage.RouteLogRequest request:
                    commands.Start(request);
                    break;
                case ManagerMessage.LogRequest request:
                    logs.Start(request);
                    break;
                case ManagerMessage.LoadWatch watch:
                    load.Watch(watch.Services);
                    break;
                case ManagerMessage.PathWatch watch:
                    options.WatchPaths?.Invoke(watch.Paths);
                    break;
                case ManagerMessage.LogClose close:
                    logs.Stop(close.SubscriptionId);
                    break;
                case ManagerMessage.ExecRequest request:
                    commands.Start(request);
                    break;
                case ManagerMessage.ImageRequest request:
                    commands.Start(request);
                    break;
                case ManagerMessage.CsiRequest request:
                    commands.Start(request, options.Csi);
                    break;
                case ManagerMessage.UsageRequest request:
                    commands.Start(request);
                    break;
                case ManagerMessage.VolumeDataRequest request:
                    commands.Start(request, options.VolumeRequests);
                    break;
                case ManagerMessage.ForwardRequest request:
                    commands.Start(request);
                    break;
                case ManagerMessage.ProxyRequest request:
                    commands.Start(request);
                    break;
                case ManagerMessage.Question question:
                    commands.Start(question, options.Insight);
                    break;
                case ManagerMessage.ExecClose close:
                    commands.Stop(close.ExecId);
                    break;
                default:
                    await post(new AgentEvent.Received(live.Number, message), ct);
                    break;
            }
        }

        _hasLeft = _announcer.HasSaidFarewell;
    }

    /// <summary>Sends a node status update whenever the status differs from the last one sent.</summary>
    private async Task WatchNodeAsync(CancellationToken ct)
    {
        Task asked = _describing.WaitAsync(ct);
        while (!ct.IsCancellationRequested)
        {
            await ReportNodeAsync(ct);
            await Task.WhenAny(asked, Task.Delay(options.DescribePeriod, options.TimeProvider, ct));
            if (asked.IsCompletedSuccessfully) asked = _describing.WaitAsync(ct);
        }
    }

    /// <summary>The session ends when any of its parts ends, for whatever reason. A failure is only logged.</summary>
    private async Task GuardAsync(string manager, Func<Task> part)
    {
        try
        {
            await part();
        }
        catch (OperationCanceledException)
        {
            // Another part has ended the session.
        }
        catch (SessionLostException e)
        {
            LogLost(options.Logger, manager, e.Message);
        }
        catch (Exception e) // the edge: whatever a manager says must not end the agent
        {
            LogBroken(options.Logger, e, manager);
        }
    }

    private sealed record Live(long Number, IDispatcherSession Session, Channel<AgentMessage> Outbound, TaskCompletionSource Closed);

    [LoggerMessage(Level = LogLevel.Information, Message = "session {SessionId} with manager {Manager} is open")]
    private static partial void LogOpened(ILogger logger, string manager, string sessionId);

    [LoggerMessage(Level = LogLevel.Warning, Message = "the agent ends its session with manager {Manager}: {Reason}")]
    private static partial void LogGivenUp(ILogger logger, string manager, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "session with manager {Manager} was lost: {Reason}")]
    private static partial void LogLost(ILogger logger, string manager, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "session with manager {Manager} failed unexpectedly")]
    private static partial void LogBroken(ILogger logger, Exception exception, string manager);

    [LoggerMessage(Level = LogLevel.Information, Message = "the agent reports a change of this node to the managers (departure: {Departure})")]
    private static partial void LogNews(ILogger logger, LeaveState departure);
}
