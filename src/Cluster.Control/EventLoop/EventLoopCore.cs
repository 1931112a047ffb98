using Cluster.Control.Api;
using Cluster.Raft;
using Cluster.Store.Replication;
using Cluster.Store.Sequencing;
using Cluster.Store.Snapshots;

namespace Cluster.Control.EventLoop;

/// <summary>
/// The core of a manager's event loop, which owns the replica, sequencer, control loops and cluster clock. All access
/// to the speculative state runs as work in an iteration. After the work, an iteration proposes entries to Raft, publishes
/// the committed state, and only then responds, so a caller always finds its effect in the published state. The control
/// loops come last, since nobody waits for them. It runs on one thread, and time stands still during an iteration.
/// </summary>
public sealed class EventLoopCore : IReplicatedLog, IHeadObserver
{
    private static readonly TimeSpan LongestRest = TimeSpan.FromHours(1);

    /// <summary>
    /// How long to wait before trusting the wall clock of a machine that was suspended, because cluster time can never
    /// go back.
    /// </summary>
    private static readonly TimeSpan WakingTime = TimeSpan.FromSeconds(30);

    private readonly SequencerOptions _options;
    private readonly IIdSource _ids;
    private readonly Random _random;
    private readonly IEventLoopHost _host;
    private readonly ClusterClock _clock = new();
    private readonly List<(ulong Version, ReadOnlyMemory<byte> Bytes)> _proposals = [];
    private readonly List<Action> _answers = [];
    private readonly List<ChangeBatch> _committedBatches = [];
    private readonly ReadBarrier _reads = new();
    private TimeSpan _monotonic;
    private TimeSpan? _behindSince;
    private DateTimeOffset _wall;
    private Leadership _leadership = Leadership.None;
    private ulong _appliedIndex;
    private long _logBytes;
    private bool _passIsOut;
    private ClusterTime? _loopsWake;
    private TimeSpan? _observerWake;

    public EventLoopCore(
        StoreSnapshot start, ulong appliedIndex, SequencerOptions options, ControlLoopOptions loopOptions, IIdSource ids, Random random,
        IEventLoopHost host)
    {
        (_options, _ids, _random, _host, _appliedIndex) = (options, ids, random, host, appliedIndex);
        Replica = new StoreReplica(new StoreReplicaOptions(), start);
        Sequencer = new Sequencer(Replica, this, this, options);
        Loops = new ControlLoops(loopOptions);
    }

    /// <summary>The replica, which any thread may read. It can be ahead of the published state.</summary>
    public StoreReplica Replica { get; }

    /// <summary>The cluster time of this iteration.</summary>
    public ClusterTime Now => _clock.Now(_monotonic, _wall);

    /// <inheritdoc cref="WorkingTransaction.ScheduleNow"/>
    public ClusterTime ScheduleNow => ClusterClock.ForSchedules(Now, ClusterTime.FromUtc(_wall));

    /// <summary>
    /// The machine's monotonic time in this iteration, for durations that a manager measures locally.
    /// </summary>
    public TimeSpan Elapsed => _monotonic;

    /// <summary>The log index up to which entries are applied. Safe on any thread.</summary>
    public ulong AppliedIndex => Volatile.Read(ref _appliedIndex);

    /// <summary>The committed and applied state.</summary>
    public AppliedState State => new(_appliedIndex, _logBytes, Replica.Committed);

    /// <summary>The number of entries that are proposed but not committed.</summary>
    public int UnacknowledgedEntries => Sequencer.UnacknowledgedEntries;

    /// <summary>
    /// The number of changes that wait for room among the uncommitted entries, or for leadership to be established.
    /// </summary>
    public int WaitingChanges => Sequencer.WaitingSubmissions;

    /// <summary>
    /// Raised with true when leadership is established and again after a pause in which no heartbeats could arrive, and
    /// with false when leadership ends.
    /// </summary>
    public event Action<bool>? LeadershipChanged;

    /// <summary>Raised for each committed batch after it was published.</summary>
    public event Action<StoreSnapshot, IReadOnlyList<Change>>? BatchCommitted;

    /// <summary>Raised after each publication of committed batches.</summary>
    public event Action<AppliedState>? Applied;

    /// <summary>Raised in each iteration, once all observers know the committed state.</summary>
    public event Action<AppliedState>? Readable;

    /// <summary>
    /// Raised after a snapshot from the leader has replaced the state and was published. Any record may have changed.
    /// </summary>
    public event Action<AppliedState>? Restored;

    /// <summary>
    /// Raised before each pass of the control loops; its counterpart after the pass has the number of records written.
    /// The subscriber, which has a clock, measures the duration.
    /// </summary>
    public event Action? PassStarting;

    /// <inheritdoc cref="PassStarting"/>
    public event Action<int>? PassEnded;

    /// <summary>Raised for each applied entry, for the simulator's invariants.</summary>
    internal event Action<LogEntry, ApplyResult>? EntryApplied;

    internal Sequencer Sequencer { get; }

    internal ControlLoops Loops { get; }

    /// <summary>
    /// Whether the loops have no work and wait only for time to pass. Used by the simulator's invariants.
    /// </summary>
    internal bool LoopsAreIdle =>
        _leadership.IsHere && !_passIsOut && !Loops.HasWork && Loops.Version == Sequencer.Head.Version && Now < _loopsWake;

    /// <param name="work">The work that has arrived since the last iteration.</param>
    /// <param name="monotonic">Monotonic time, with the same origin in all iterations.</param>
    /// <param name="wall">The machine's wall clock time.</param>
    /// <returns>The delay until the next iteration is due even without work, or null if none is due.</returns>
    public TimeSpan? Run(IEnumerable<Action> work, TimeSpan monotonic, DateTimeOffset wall)
    {
        (_monotonic, _wall) = (monotonic, wall);
        MakeUpForSleep();
        foreach (Action action in work) action();
        Respond();
        if (RunLoops()) Flush();
        TimeSpan? untilLoops = UntilLoopsAreDue();
        TimeSpan? untilObserver = _observerWake - _monotonic;
        return untilLoops is null || untilObserver < untilLoops ? untilObserver : untilLoops;
    }

    /// <summary>Asks for an iteration at this <see cref="Elapsed"/> time, even without work. Replaces the last request; null withdraws it.</summary>
    public void WakeAt(TimeSpan? elapsed) => _observerWake = elapsed;

    private TimeSpan? UntilLoopsAreDue()
    {
        if (Sequencer.State != LeadershipState.Leading) return null;
        if (Loops.HasWork && Sequencer.UnacknowledgedEntries == 0) return TimeSpan.Zero;
        return _loopsWake is not { } wake ? null : wake <= Now ? TimeSpan.Zero : wake - Now < LongestRest ? wake - Now : LongestRest;
    }

    bool IReplicatedLog.Propose(ulong term, ulong version, ReadOnlyMemory<byte> entry)
    {
        _proposals.Add((version, entry));
        return true;
    }

    void IReplicatedLog.Confirm(Action<bool> answer) => _reads.Add(answer);

    void IHeadObserver.HeadAdvanced(ulong previousVersion, StoreSnapshot head, IReadOnlyList<Change> changes) =>
        Loops.OnEvent(previousVersion, head.Version, changes);

    /// <summary>Drops proposals that build on a lost one, because their loss would never be reported.</summary>
    void IHeadObserver.HeadReset(StoreSnapshot head)
    {
        _proposals.RemoveAll(proposal => proposal.Version > head.Version);
        Loops.Rebuild(head);
    }

    /// <summary>
    /// Restarts cluster time from the wall clock if the leader's machine was suspended, or its clock was corrected
    /// after it began to lead.
    /// </summary>
    private void MakeUpForSleep()
    {
        TimeSpan behind = _leadership.IsHere ? _clock.Behind(_monotonic, _wall) : TimeSpan.Zero;
        if (behind <= ClusterClock.StepThreshold || behind > ClusterClock.MaxStep)
        {
            _behindSince = null;
            return;
        }

        if (_behindSince is null)
        {
            _behindSince = _monotonic;
            LeadershipChanged?.Invoke(true); // nobody could be heard meanwhile
        }

        if (_monotonic - _behindSince < WakingTime) return;
        _behindSince = null;
        Loops.Rebuild(Sequencer.Head);
        BeginLeadership();
    }

    private void Flush()
    {
        if (_proposals.Count == 0) return;
        (ulong term, ulong first) = (Sequencer.Term, _proposals[0].Version);
        ReadOnlyMemory<byte>[] entries = [.. _proposals.Select(proposal => proposal.Bytes)];
        _proposals.Clear();
        _host.Propose(term, entries, () => Sequencer.ProposalDropped(term, first));
    }

    /// <summary>Returns whether the loops wrote anything.</summary>
    private bool RunLoops()
    {
        if (_passIsOut || Sequencer.State != LeadershipState.Leading || Sequencer.Head.Cluster is null) return false;
        if (Sequencer.WaitingSubmissions > 0 || Sequencer.UnacknowledgedEntries >= _options.MaxUnacknowledgedEntries) return false;
        if (!Loops.HasWork && Now < _loopsWake) return false;

        _passIsOut = true;
        ReconcileResult decision = default;
        Sequencer.Submit(new Submission
        {
            Actor = "kernel",
            IsInternal = true,
            Now = Now,
            WallClock = ClusterTime.FromUtc(_wall),
            Body = transaction =>
            {
                _passIsOut = false;
                PassStarting?.Invoke();
                decision = Loops.Run(transaction, _ids, _random);
                PassEnded?.Invoke(transaction.IsEmpty ? 0 : transaction.Changes.Count);
                return null;
            },
            Completion = CompletePass,
        });
        _loopsWake = decision.NextWake;
        if (!decision.Reports.IsDefault) foreach (Report report in decision.Reports) _host.Explain(report);
        return _proposals.Count > 0;
    }

    private void CompletePass(SubmitOutcome outcome)
    {
        _passIsOut = false;
        if (outcome.Status is SubmitStatus.Committed or SubmitStatus.Unknown or SubmitStatus.NotLeader) return;

        // The loops' caches contain changes that were not written.
        _host.Fail("control loops", outcome);
        Loops.Rebuild(Sequencer.Head);
    }

    private void Publish()
    {
        _host.Publish(Replica.Committed);
        foreach (ChangeBatch batch in _committedBatches) BatchCommitted?.Invoke(Replica.Committed, batch.Changes);
        if (_committedBatches.Count > 0) Applied?.Invoke(State);
        _committedBatches.Clear();
        Readable?.Invoke(State);
        _reads.Applied(_appliedIndex);
        foreach (Action answer in _answers) answer();
        _answers.Clear();
    }

    // The operations that may run as work in an iteration of the event loop.

    /// <summary>Proposes, publishes and answers what the work so far has led to. Each iteration does so after its last work.</summary>
    public void Respond()
    {
        if (_reads.Begin() is { } read) _host.ReadIndex(read);
        Flush();
        Publish();
    }

    /// <summary>
    /// Runs a command. With a request id it takes effect only once, and a retry gets the first response unless that was
    /// an error. The response is delivered once the state on which it is based is committed and published.
    /// </summary>
    public void Submit<T>(
        string actor, RequestId request, RequestKind<T>? kind, Func<WorkingTransaction, Result<T>> command, Action<SubmitOutcome, Result<T>> answer)
    {
        Result<T> value = default;
        Sequencer.Submit(new Submission
        {
            Actor = actor,
            RequestId = request,
            Operation = kind?.Operation ?? "",
            Now = Now,
            WallClock = ClusterTime.FromUtc(_wall),
            Body = transaction => (value = command(transaction)).Error,
            Object = () => kind is null ? UInt128.Zero : kind.ObjectOf(value.Value),
            Completion = outcome => _answers.Add(
                () => answer(outcome, outcome.Repeated ? kind!.Replay(Replica.Committed, outcome.Request!.ObjectId) : value)),
        });
    }

    /// <summary>
    /// Runs a command without waiting for its outcome. If the write is lost, the submitter detects the need for it
    /// again.
    /// </summary>
    public void Submit(string actor, Action<WorkingTransaction> command) => Sequencer.Submit(new Submission
    {
        Actor = actor,
        IsInternal = true,
        Now = Now,
        WallClock = ClusterTime.FromUtc(_wall),
        Body = transaction =>
        {
            command(transaction);
            return null;
        },
        Completion = outcome =>
        {
            if (outcome.Fault is not null) _host.Fail(actor, outcome);
        },
    });

    /// <summary>Gives a node's report on load to the control loops. Only a leader keeps it.</summary>
    public void TakeLoad(NodeId node, Model.Scaling.LoadReport report)
    {
        if (Sequencer.State == LeadershipState.Leading) Loops.TakeLoad(Sequencer.Head, node, report, Now);
    }

    /// <summary>Explains a service's replica count. Only the leader has the figures.</summary>
    public Result<Scaling.ScalingExplanation> ExplainScaling(string service)
    {
        Result<ServiceRecord> found = Lookup.Service(Sequencer.Head, service);
        return found.Error is { } error ? error
            : found.Value.Spec.Scaling is null
                ? ClusterError.FailedPrecondition($"service {service} has no range of replicas")
            : Loops.ExplainScaling(Sequencer.Head, found.Value, Now, ScheduleNow);
    }

    /// <summary>
    /// Answers true once everything acknowledged earlier on any manager is published here, or false if no leader
    /// confirmed the read index.
    /// </summary>
    public void Read(Action<bool> answer) => _reads.Add(isConfirmed => _answers.Add(() => answer(isConfirmed)));

    /// <summary>
    /// Processes Raft's output in order: a snapshot that replaces the state, then entries, then the leadership status.
    /// </summary>
    /// <param name="ready">Raft's output. The host handles its messages and its batch.</param>
    /// <param name="snapshot">The content of <see cref="Ready.Restore"/>, which is read and disposed.</param>
    public void Take(Ready ready, Stream? snapshot)
    {
        if (snapshot is not null) Restore(ready.Restore!.Index, snapshot);
        if (ready.Role == RaftRole.Leader && Sequencer.Term < ready.Term) Sequencer.BecomeLeader(ready.Term);
        else if (ready.Role != RaftRole.Leader) Sequencer.LoseLeadership();
        foreach (LogEntry entry in ready.Committed) Apply(entry);
        _reads.Take(ready.Reads);
        bool led = _leadership.IsHere;
        bool leads = Sequencer.State == LeadershipState.Leading;

        // Publish first: code that sees this manager lead acts on the committed state, and a stale state would make it
        // remove members that joined since.
        if (leads && !led) Publish();
        Leadership now = new(ready.Term, ready.Leader, leads);
        if (now != _leadership) _host.Publish(_leadership = now);
        if (leads == led) return;
        if (leads) BeginLeadership();
        else EndLeadership();
    }

    private void EndLeadership()
    {
        Loops.Clear();
        LeadershipChanged?.Invoke(false);
    }

    private void BeginLeadership()
    {
        _clock.BeginLeadership(Replica.Committed.Time, _monotonic, _wall);
        LeadershipChanged?.Invoke(true);
    }

    /// <summary>
    /// Restores a snapshot because this member was far behind. No requests are served while it is read, since the local
    /// state is outdated.
    /// </summary>
    private void Restore(ulong index, Stream snapshot)
    {
        // Earlier commits belong to the state being replaced. Publish them first, so that observers see events in
        // order.
        Publish();
        using (snapshot) Sequencer.Restore(StateReader.Read(snapshot, CancellationToken.None));
        (_appliedIndex, _loopsWake) = (index, null);
        _clock.Observe(Replica.Committed.Time, _monotonic);
        _host.Publish(Replica.Committed);
        Restored?.Invoke(State);
    }

    private void Apply(LogEntry entry)
    {
        Invariant.Check(entry.Index == _appliedIndex + 1, $"entry {entry.Index} does not follow {_appliedIndex}");
        _logBytes += entry.Size;
        ApplyResult result = Sequencer.Apply(entry.Term, entry.Kind == EntryKind.Data ? entry.Data : default);
        _appliedIndex = entry.Index;
        EntryApplied?.Invoke(entry, result);
        if (result.Batch is not { } batch) return;
        _clock.Observe(batch.Time, _monotonic);
        _committedBatches.Add(batch);
    }
}
