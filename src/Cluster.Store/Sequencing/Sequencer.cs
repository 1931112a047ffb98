using Cluster.Store.Replication;

namespace Cluster.Store.Sequencing;

/// <summary>
/// Puts changes in order. On the leader it runs each submission on the newest state, committed or not ("speculative"),
/// proposes the result, and continues without waiting for the quorum. The caller gets its response once the state on
/// which it is based is committed. On every member it applies committed entries. One thread owns it. It is synchronous
/// and not re-entrant: completions and the log may only enqueue. Invariants: the pending entries form a chain on the
/// committed state; a version is never reused within one leadership, so an entry whose predecessor was lost can follow
/// no other entry; a follower has no speculative state.
/// </summary>
public sealed class Sequencer
{
    private readonly StoreReplica _replica;
    private readonly IReplicatedLog _log;
    private readonly IHeadObserver? _observer;
    private readonly SequencerOptions _options;
    private readonly PendingWindow _pending;
    private readonly UnchangedResultCache _unchanged = new();
    private readonly Queue<Submission> _waiting = new();
    private ulong _lastVersion;
    private bool _pumping;

    public Sequencer(StoreReplica replica, IReplicatedLog log, IHeadObserver? observer, SequencerOptions options)
    {
        _replica = replica;
        _log = log;
        _observer = observer;
        _options = options;
        _pending = new(options.MaxUnacknowledgedEntries, options.MaxUnacknowledgedBytes);
    }

    public LeadershipState State { get; private set; }

    /// <summary>The term in which this member leads or last led.</summary>
    public ulong Term { get; private set; }

    /// <summary>
    /// The state on which the next transaction starts: the newest sequenced state on a leader, and the committed state
    /// elsewhere.
    /// </summary>
    public StoreSnapshot Head => _pending.Newest?.State ?? _replica.Committed;

    /// <summary>The number of entries that are proposed but not committed.</summary>
    public int UnacknowledgedEntries => _pending.Count;

    public long UnacknowledgedBytes => _pending.Bytes;

    /// <summary>
    /// The number of submissions that wait for room in the window or for leadership to be established.
    /// </summary>
    public int WaitingSubmissions => _waiting.Count;

    /// <summary>Runs the submission now, or when there is room; see <see cref="Submission"/>.</summary>
    public void Submit(Submission submission)
    {
        if (State == LeadershipState.Follower)
        {
            submission.Completion(SubmitOutcome.NotLeader);
            return;
        }

        if (_waiting.Count >= _options.MaxWaiting)
        {
            submission.Completion(SubmitOutcome.Refused(new(ErrorKind.Busy,
                $"{_waiting.Count} changes are waiting, which is the limit: the cluster cannot keep up; try again later")));
            return;
        }

        _waiting.Enqueue(submission);
        Pump();
    }

    private void Pump()
    {
        if (_pumping) return;
        _pumping = true;
        try
        {
            while (State == LeadershipState.Leading && !_pending.IsFull && _waiting.TryDequeue(out Submission? next)) Sequence(next);
        }
        finally
        {
            _pumping = false;
        }
    }

    private void Sequence(Submission submission)
    {
        StoreSnapshot head = Head;
        if (IdempotencyCache.Known(head, _unchanged, submission) is { } first)
        {
            AnswerWhenCommitted(submission, first);
            return;
        }

        WorkingTransaction transaction = new(head, submission.Now < head.Time ? head.Time : submission.Now, _lastVersion + 1)
        {
            Actor = submission.Actor,
            WallClock = submission.WallClock,
        };
        SubmitOutcome outcome = Run(submission, transaction);
        if (transaction.IsEmpty || outcome.Status != SubmitStatus.Committed)
        {
            // Skip this version: the body may have noted it, for example in a cache, and it must not be mistaken for
            // another transaction's.
            if (!transaction.IsEmpty) _lastVersion = transaction.NextVersion;
            if (outcome.Status == SubmitStatus.Faulted) submission.Completion(outcome);
            else AnswerWhenCommitted(submission, outcome);
            return;
        }

        _lastVersion = transaction.NextVersion;
        Propose(submission, transaction, outcome);
    }

    private SubmitOutcome Run(Submission submission, WorkingTransaction transaction)
    {
        try
        {
            if (submission.Body(transaction) is { } error) return SubmitOutcome.Refused(error) with { Version = transaction.Version };
            if (transaction.IsEmpty)
            {
                _unchanged.Keep(IdempotencyCache.AnswerTo(submission, transaction.Now));
                return new(SubmitStatus.Committed) { Version = transaction.Version };
            }

            return new(SubmitStatus.Committed)
            {
                Request = IdempotencyCache.Record(transaction, submission, _options),
                Version = transaction.NextVersion,
            };
        }
        catch (Exception fault)
        {
            // The body is the caller's code, so the caller reports its bug. The transaction is discarded.
            return new(SubmitStatus.Faulted) { Fault = fault };
        }
    }

    private void Propose(Submission submission, WorkingTransaction transaction, SubmitOutcome outcome)
    {
        byte[] entry = EntryBuilder.Build(transaction, Term, submission.Actor, submission.RequestId);
        if (entry.Length > _options.MaxEntryBytes)
        {
            AnswerWhenCommitted(submission, SubmitOutcome.Refused(new(ErrorKind.LimitExceeded,
                $"the change takes {entry.Length} bytes, more than the {_options.MaxEntryBytes} allowed for one: make it in smaller steps")));
            return;
        }

        if (!_log.Propose(Term, transaction.NextVersion, entry))
        {
            submission.Completion(SubmitOutcome.NotLeader);
            return;
        }

        PendingEntry pending = new(transaction.Seal(), transaction.Version, submission.Actor, transaction.Changes, entry);
        pending.WhenCommitted(submission.Completion, outcome);
        _pending.Add(pending);
        _observer?.HeadAdvanced(pending.PreviousVersion, pending.State, pending.Changes);
    }

    /// <summary>
    /// A response that changes nothing is based on the newest state, which must be committed and must still be the
    /// newest. The commit of an earlier proposal proves only the former, because a deposed leader may learn of it late.
    /// </summary>
    private void AnswerWhenCommitted(Submission submission, SubmitOutcome outcome)
    {
        Action<SubmitOutcome> answer = submission.IsInternal ? submission.Completion : known => AnswerWhenConfirmed(submission, known);
        if (_pending.Newest is { } newest) newest.WhenCommitted(answer, outcome);
        else answer(outcome);
    }

    private void AnswerWhenConfirmed(Submission submission, SubmitOutcome outcome)
    {
        if (outcome.Status == SubmitStatus.Unknown)
        {
            submission.Completion(outcome);
            return;
        }

        ulong term = Term;
        _log.Confirm(isConfirmed => submission.Completion(
            isConfirmed && State == LeadershipState.Leading && Term == term ? outcome : SubmitOutcome.NotLeader));
    }

    /// <summary>
    /// Starts leading in a new term. Nothing is sequenced until an entry of that term has been applied here.
    /// </summary>
    public void BecomeLeader(ulong term)
    {
        Invariant.Check(term > Term, "terms grow");
        LoseLeadership();
        Term = term;
        State = LeadershipState.CatchingUp;
    }

    /// <summary>Drops all uncommitted work. Proposed submissions get Unknown, and queued ones get NotLeader.</summary>
    public void LoseLeadership()
    {
        if (State == LeadershipState.Follower) return;
        State = LeadershipState.Follower;
        _unchanged.Clear();
        List<PendingEntry> lost = _pending.CutFrom(0);
        Submission[] waiting = [.. _waiting];
        _waiting.Clear();
        if (lost.Count > 0) _observer?.HeadReset(Head);
        foreach (PendingEntry entry in lost) entry.Lost();
        foreach (Submission submission in waiting) submission.Completion(SubmitOutcome.NotLeader);
    }

    /// <summary>
    /// Applies a committed entry in log order, on leader and follower alike. <paramref name="term"/> is the entry's
    /// term. Empty data is a leader's first entry or a membership change.
    /// </summary>
    public ApplyResult Apply(ulong term, ReadOnlyMemory<byte> data)
    {
        ApplyResult result = State == LeadershipState.Leading && term == Term && !data.IsEmpty ? ApplyOwn(data) : _replica.Apply(data);
        if (State == LeadershipState.CatchingUp && term == Term) BeginSequencing();
        Pump();
        return result;
    }

    /// <summary>Replaces the state with a snapshot from the leader.</summary>
    public void Restore(StoreSnapshot snapshot)
    {
        LoseLeadership();
        _replica.Restore(snapshot);
    }

    /// <summary>
    /// Handles a proposal of this leadership that the log has lost. Neither it nor any entry based on it will be
    /// applied.
    /// </summary>
    public void ProposalDropped(ulong term, ulong version)
    {
        if (State != LeadershipState.Leading || term != Term || !_pending.Contains(version)) return;
        DropFrom(version);
        Pump();
    }

    private void BeginSequencing()
    {
        State = LeadershipState.Leading;
        _lastVersion = _replica.Committed.Version;
        _observer?.HeadReset(Head);
    }

    private ApplyResult ApplyOwn(ReadOnlyMemory<byte> data)
    {
        if (_pending.Oldest is { } oldest && !oldest.Is(data.Span))
        {
            // The entry is either based on one that is known to be lost, or the entries before it were lost without
            // notice.
            if (!_pending.Contains(data.Span)) return _replica.Apply(data);
            DropFrom(oldest.Version);
        }

        if (_pending.Oldest?.Is(data.Span) != true) return _replica.Apply(data);
        PendingEntry committed = _pending.RemoveOldest();
        ApplyResult result = _replica.Adopt(committed.State, committed.PreviousVersion, committed.Actor, committed.Changes, committed.Bytes);
        committed.Committed();
        return result;
    }

    private void DropFrom(ulong version)
    {
        _unchanged.Clear();
        List<PendingEntry> lost = _pending.CutFrom(version);
        _observer?.HeadReset(Head);
        foreach (PendingEntry entry in lost) entry.Lost();
    }
}

public enum LeadershipState
{
    Follower,

    /// <summary>
    /// The member leads but has not yet applied an entry of its own term, so it may not know everything that is
    /// committed. Submissions wait.
    /// </summary>
    CatchingUp,

    Leading,
}

/// <summary>
/// Observes the speculative state as it advances, to maintain the control loops' caches. It is called on the
/// sequencer's thread and must not submit from within a call.
/// </summary>
public interface IHeadObserver
{
    /// <summary>
    /// Reports that a transaction was sequenced on the state of <paramref name="previousVersion"/>. It will commit or
    /// be followed by a reset.
    /// </summary>
    void HeadAdvanced(ulong previousVersion, StoreSnapshot head, IReadOnlyList<Change> changes);

    /// <summary>
    /// Reports that leadership began or speculative state was dropped. Everything reported since the last commit is
    /// void.
    /// </summary>
    void HeadReset(StoreSnapshot head);
}

/// <summary>
/// The sequencer's interface to Raft. Proposals enter the log in call order or not at all. The log reports a proposal
/// that it accepted and then lost while still leading with <see cref="Sequencer.ProposalDropped"/>, and reports commits
/// on every member with <see cref="Sequencer.Apply"/>. It is called on the sequencer's thread, and
/// <see cref="Propose"/> must not call back synchronously.
/// </summary>
public interface IReplicatedLog
{
    /// <summary>
    /// Proposes an entry for this term only. Returns false if it was not accepted. The log owns the bytes from now on.
    /// </summary>
    bool Propose(ulong term, ulong version, ReadOnlyMemory<byte> entry);

    /// <summary>
    /// Asks a quorum whether this member was still the leader after the call. The callback runs on the sequencer's
    /// thread, possibly synchronously, and gets false if leadership was not confirmed.
    /// </summary>
    void Confirm(Action<bool> answer);
}

/// <summary>The sequencer's limits, all of which are hard.</summary>
public sealed record SequencerOptions
{
    /// <summary>The maximum number of entries that are proposed but not yet committed.</summary>
    public int MaxUnacknowledgedEntries { get; init; } = 64;

    /// <summary>The window is full at this many bytes; the entry that reaches the limit may exceed it.</summary>
    public long MaxUnacknowledgedBytes { get; init; } = 8 << 20;

    /// <summary>A transaction whose entry would be larger is rejected.</summary>
    public int MaxEntryBytes { get; init; } = 8 << 20;

    /// <summary>The maximum number of submissions that wait for room in the window; more are rejected.</summary>
    public int MaxWaiting { get; init; } = 1024;

    /// <summary>The maximum number of responses kept for retries; the oldest are dropped first.</summary>
    public int MaxRequests { get; init; } = 10_000;

    public TimeSpan MaxRequestAge { get; init; } = TimeSpan.FromHours(1);
}
