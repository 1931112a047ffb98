using Cluster.Control;
using Cluster.Control.Api;
using Cluster.Control.Audit;
using Cluster.Control.EventLoop;
using Cluster.Manager.Raft;
using Cluster.Raft;
using Cluster.Store;
using Cluster.Store.Sequencing;
using Microsoft.Extensions.Logging;

namespace Cluster.Manager.EventLoop;

/// <summary>
/// Runs the iterations of an <see cref="EventLoopCore"/>, whenever work arrives or the core asks for one.
/// </summary>
internal sealed partial class ManagerEventLoop : IEventLoopHost, IDisposable
{
    private readonly EventLoopQueue _work;
    private readonly UserReads _userReads;
    private readonly TimeProvider _timeProvider;
    private readonly ILogger _logger;
    private readonly long _startedAt;
    private volatile bool _hasCaughtUp;
    private RaftHost? _raft;
    private Task _handedOver = Task.CompletedTask;

    public ManagerEventLoop(
        StoreSnapshot start, ulong appliedIndex, SequencerOptions sequencerOptions, IIdSource ids, Random random, TimeProvider timeProvider,
        ILogger<ManagerEventLoop> logger)
    {
        (_timeProvider, _logger, _startedAt) = (timeProvider, logger, timeProvider.GetTimestamp());
        _work = new(timeProvider);
        Committed = new Observed<StoreSnapshot>(start);
        Core = new EventLoopCore(start, appliedIndex, sequencerOptions, new ControlLoopOptions(), ids, random, this);
        _userReads = new(Core.State);
        Core.Readable += _userReads.Published;
        Core.LeadershipChanged += leads => LogLeadership(_logger, leads, Leadership.Current.Term);
        Core.Restored += restored => LogRestored(_logger, restored.Index, restored.State.Version);
    }

    /// <summary>The core, whose events are raised and whose methods are called on the event loop.</summary>
    public EventLoopCore Core { get; }

    public Observed<StoreSnapshot> Committed { get; }

    /// <summary>
    /// The current leadership, published before <see cref="EventLoopCore.LeadershipChanged"/> is raised.
    /// </summary>
    public Observed<Leadership> Leadership { get; } = new(Control.EventLoop.Leadership.None);

    /// <summary>
    /// Whether this manager leads and <see cref="Committed"/> has everything that was committed before. Safe on any
    /// thread.
    /// </summary>
    public bool IsLeading => Leadership.Current.IsHere;

    /// <summary>
    /// Whether this manager has caught up with a leader at least once since it started, and has a leader now. Safe on
    /// any thread.
    /// </summary>
    public bool IsCurrent => _hasCaughtUp && !Leadership.Current.Leader.IsNone;

    /// <summary>
    /// Runs on a thread of its own. It waits behind nobody in the thread pool, and a tick at rest wakes no other thread.
    /// </summary>
    /// <param name="raft">Takes the proposals.</param>
    /// <param name="tick">Runs on the loop, and returns how often it must.</param>
    /// <param name="ct">Ends the loop.</param>
    public Task RunAsync(RaftHost raft, Func<TimeSpan> tick, CancellationToken ct)
    {
        _raft = raft;
        return Task.Factory.StartNew(() => Run(tick, ct), ct, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private void Run(Func<TimeSpan> tick, CancellationToken ct)
    {
        (TimeSpan tickedAt, TimeSpan period) = (TimeSpan.Zero, TimeSpan.Zero);
        while (true)
        {
            TimeSpan now = _timeProvider.GetElapsedTime(_startedAt);
            if (now >= tickedAt + period)
            {
                tickedAt = now;
                _work.TryAdd(() => period = tick()); // behind the heartbeats that have arrived
            }

            TimeSpan? next = Core.Run(_work.Take(Core.Respond), now, _timeProvider.GetUtcNow());

            // Wait if Raft is far behind. It accepts inputs in order, so waiting for the last one covers all.
            if (!_handedOver.IsCompleted) WaitHandle.WaitAny([((IAsyncResult)_handedOver).AsyncWaitHandle, ct.WaitHandle]);
            TimeSpan untilTick = tickedAt + period - _timeProvider.GetElapsedTime(_startedAt);
            _work.Wait(next < untilTick ? next.Value : untilTick, ct);
        }
    }

    /// <summary>Called on Raft's loop.</summary>
    public void RaftProgressed(Ready ready, Stream? snapshot)
    {
        _work.AddFromRaft(() => Core.Take(ready, snapshot), ready.Committed.Sum(static entry => (long)entry.Size));
        _userReads.Take(ready.Reads);
    }

    public void Dispose() => _work.Complete();

    void IEventLoopHost.ReadIndex(ulong token) => _handedOver = _raft!.PostAsync(core => core.ReadIndex(token), CancellationToken.None).AsTask();

    void IEventLoopHost.Propose(ulong term, IReadOnlyList<ReadOnlyMemory<byte>> entries, Action dropped) =>
        _handedOver = _raft!.ProposeAsync(term, entries, () => _work.AddFromRaft(dropped, 0), CancellationToken.None).AsTask();

    void IEventLoopHost.Publish(StoreSnapshot committed) => Committed.Publish(committed);

    void IEventLoopHost.Publish(Leadership leadership)
    {
        if (leadership.IsHere) _hasCaughtUp = true;
        Leadership.Publish(leadership);
    }

    void IEventLoopHost.Explain(Report report) => LogReport(_logger, report.Loop, report.Subject, report.Message);

    void IEventLoopHost.Fail(string actor, SubmitOutcome outcome) =>
        LogFailed(_logger, actor, outcome.Error?.Message ?? outcome.Fault?.Message, outcome.Fault);

    // The entry points for other threads: running an action on the loop, reading, and submitting changes.

    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReadRetryDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>Runs the action on the event loop. Waits if the loop is far behind.</summary>
    public ValueTask PostAsync(Action action, CancellationToken ct) => _work.AddAsync(action, ct);

    /// <summary>
    /// Runs a function on the event loop and returns its result, which reflects the loop's current state, not the
    /// committed state.
    /// </summary>
    public async Task<T> AskAsync<T>(Func<T> question, CancellationToken ct)
    {
        TaskCompletionSource<T> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await PostAsync(() => answer.SetResult(question()), ct);
        return await answer.Task.WaitAsync(ct);
    }

    /// <summary>Posts an action that is dropped if the loop is far behind.</summary>
    public void TryPost(Action action) => _work.TryAdd(action);

    /// <summary>
    /// Returns a committed state with everything that any manager acknowledged before this call. Throws if no leader
    /// confirms that, because this manager's state may then be stale.
    /// </summary>
    public Task<StoreSnapshot> ReadAsync(CancellationToken ct) => ReadAsync(
        (answer, giveUp) => _work.AddOfUserAsync(() => Core.Read(confirmed => answer(confirmed ? Committed.Current : null)), giveUp), ct);

    /// <summary>The same as one of the <see cref="UserReads"/>.</summary>
    public Task<StoreSnapshot> ReadForUserAsync(CancellationToken ct) => _raft is not { } raft
        ? ReadAsync(ct)
        : ReadAsync((answer, giveUp) => raft.PostAsync(core => core.ReadIndex(_userReads.Begin(answer)), giveUp), ct);

    private async Task<StoreSnapshot> ReadAsync(Func<Action<StoreSnapshot?>, CancellationToken, ValueTask> askAsync, CancellationToken ct)
    {
        using CancellationTokenSource timeout = new(ReadTimeout, _timeProvider);
        using CancellationTokenSource giveUp = CancellationTokenSource.CreateLinkedTokenSource(ct, timeout.Token);
        try
        {
            while (true)
            {
                Task moved = Leadership.Next;
                TaskCompletionSource<StoreSnapshot?> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
                await askAsync(found => answer.TrySetResult(found), giveUp.Token);
                if (await answer.Task.WaitAsync(giveUp.Token) is { } state)
                {
                    _hasCaughtUp = true;
                    return state;
                }

                await Task.WhenAny(moved, Task.Delay(ReadRetryDelay, _timeProvider, giveUp.Token));

                // Without a leader, Raft may refuse on this thread, and then nothing above looks at the token.
                giveUp.Token.ThrowIfCancellationRequested();
            }
        }
        catch (OperationCanceledException) when (!ct.IsCancellationRequested)
        {
            throw new NoLeaderException(_raft?.Rejection.Explanation);
        }
    }

    /// <summary>
    /// Runs an idempotent command and returns its result once the state is committed. The command's own error is
    /// returned; lost leadership throws.
    /// </summary>
    public Task<Result<T>> SubmitAsync<T>(string actor, Func<WorkingTransaction, Result<T>> command, CancellationToken ct) =>
        SubmitAsync(actor, default, null, command, ct);

    /// <summary>
    /// Runs a command that must take effect only once, however often it is requested. A retry gets the first response
    /// unless that was an error.
    /// </summary>
    public async Task<Result<T>> SubmitAsync<T>(
        string actor, RequestId request, RequestKind<T>? kind, Func<WorkingTransaction, Result<T>> command, CancellationToken ct)
    {
        if (!request.IsNone && WhyNoRoom("no change is accepted until space is freed") is { } full) return full;
        command = CommandGuard.Around(command);
        if (!request.IsNone || ChangeAudit.IsPerson(actor)) command = Control.Teams.TeamBoundaries.Around(command);
        TaskCompletionSource<(SubmitOutcome Outcome, Result<T> Value)> answer = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Func<WorkingTransaction, Result<T>> audited = ChangeAudit.Around(actor, kind?.Operation, command);
        void Submit() => Core.Submit(actor, request, kind, audited, (outcome, value) => answer.SetResult((outcome, value)));

        // Only the commands of users have a request id. They pass the reports of agents.
        await (request.IsNone ? _work.AddAsync(Submit, ct) : _work.AddOfUserAsync(Submit, ct));
        while (!request.IsNone && _raft is { } raft && !answer.Task.IsCompleted)
        {
            Task changed = raft.Room.Next, changedElsewhere = _fullDisks.Next;
            if (WhyNoRoom("this change is pending until space is freed") is { } filled) return filled;
            await Task.WhenAny(answer.Task, changed, changedElsewhere).WaitAsync(ct);
        }

        (SubmitOutcome outcome, Result<T> result) = await answer.Task.WaitAsync(ct);
        return outcome.Status switch
        {
            SubmitStatus.Committed => result,
            SubmitStatus.Refused => outcome.Error!,
            SubmitStatus.Faulted => throw new InvalidOperationException("a command failed", outcome.Fault),
            _ => throw new LeadershipLostException(outcome.Status == SubmitStatus.Unknown),
        };
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This manager is the leader: {Leading} (term {Term})")]
    private static partial void LogLeadership(ILogger logger, bool leading, ulong term);

    [LoggerMessage(Level = LogLevel.Information, Message = "This manager loaded the leader's snapshot at index {Index}, version {Version}")]
    private static partial void LogRestored(ILogger logger, ulong index, ulong version);

    [LoggerMessage(Level = LogLevel.Debug, Message = "{Loop}: {Subject}: {Reason}")]
    private static partial void LogReport(ILogger logger, string loop, string subject, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "A change by {Actor} failed unexpectedly, and was not stored: {Reason}")]
    private static partial void LogFailed(ILogger logger, string actor, string? reason, Exception? error);
}

/// <summary>
/// Thrown when this manager is not, or no longer, the leader. The change was not made, unless
/// <paramref name="OutcomeIsUnknown"/> is set, in which case it may still be committed.
/// </summary>
internal sealed class LeadershipLostException(bool OutcomeIsUnknown) : Exception(OutcomeIsUnknown
    ? "leadership was lost while the change was in progress: it may have been made; retry with the same request id to get its outcome"
    : "this manager is not the leader at the moment: try again");

/// <summary>
/// Thrown when no leader confirms the current state, so that the caller gets an error instead of stale data.
/// </summary>
internal sealed class NoLeaderException(string? reason = null) : Exception(reason ?? Text)
{
    public const string Text = "the cluster has no leader: a majority of the managers must be up and able to reach each other";
}
