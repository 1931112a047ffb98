using Cluster.Raft.Members;
using Cluster.Raft.Messages;
using Cluster.Raft.Replication;

namespace Cluster.Raft;

/// <summary>Proposals, log replication and commit.</summary>
public sealed partial class RaftCore
{
    private long _uncommittedBytes;

    /// <summary>
    /// New entries are sent with the next <see cref="TakeReady"/>, so that the proposals of one iteration of the host's
    /// event loop travel together.
    /// </summary>
    private bool _appendsAreDue;

    /// <summary>A new commit index is sent with the next <see cref="TakeReady"/> too, even without entries.</summary>
    private bool _commitIsDue;

    /// <summary>
    /// Appends entries if this member is the leader. The bytes must not change afterwards. An entry is committed when
    /// <see cref="Ready.Committed"/> delivers it with the same index and term. If <paramref name="inTerm"/> is given,
    /// the proposal is rejected in any other term, where the knowledge that it was based on may be stale.
    /// </summary>
    public ProposalResult Propose(IReadOnlyList<ReadOnlyMemory<byte>> data, ulong? inTerm = null)
    {
        if (RefuseProposal() is { } refused) return refused;
        if (_term != (inTerm ?? _term)) return Refuse(ProposalRefusal.NotLeader);
        long bytes = 0;
        for (var i = 0; i < data.Count; i++)
        {
            if (data[i].Length > _options.MaxEntryBytes) return Refuse(ProposalRefusal.InvalidSize);
            bytes += data[i].Length + LogEntry.OverheadBytes;
        }

        if (data.Count == 0) return Refuse(ProposalRefusal.InvalidSize);
        if (_uncommittedBytes > 0 && _uncommittedBytes + bytes > _options.MaxUncommittedBytes)
            return Refuse(ProposalRefusal.TooMuchUncommitted);

        var first = _log.LastIndex + 1;
        for (var i = 0; i < data.Count; i++) AppendOwn(EntryKind.Data, data[i]);
        _appendsAreDue = true;
        return ProposalResult.Accepted(first, _log.LastIndex, _term, Self);
    }

    private ProposalResult? RefuseProposal()
    {
        if (_role != RaftRole.Leader) return Refuse(ProposalRefusal.NotLeader);
        return _transferee.IsNone ? null : Refuse(ProposalRefusal.TransferringLeadership);
    }

    private ProposalResult Refuse(ProposalRefusal refusal) => ProposalResult.Refused(refusal, _term, _leader);

    private void AppendOwn(EntryKind kind, ReadOnlyMemory<byte> data)
    {
        Invariant.Check(_role == RaftRole.Leader);
        var entry = new LogEntry(_log.LastIndex + 1, _term, kind, data);
        _log.Append(entry);
        _uncommittedBytes += entry.Size;
    }

    private void SendWhatIsDue()
    {
        if (_role == RaftRole.Leader && (_appendsAreDue || _commitIsDue)) BroadcastAppends();
        _appendsAreDue = _commitIsDue = false;
    }

    /// <summary>
    /// Sends entries to the members whose window allows it, and a new commit index to those that get no entries.
    /// </summary>
    private void BroadcastAppends()
    {
        foreach (var (id, progress) in _progress)
        {
            if (!SendAppends(id, progress, allowEmpty: _commitIsDue && progress.State == MemberState.Probe) && _commitIsDue)
                SendCommit(id, progress);
        }
    }

    /// <summary>Sends as many entries as the window allows.</summary>
    /// <returns>Whether entries were sent.</returns>
    private bool SendAppends(MemberId to, MemberProgress progress, bool allowEmpty)
    {
        var sent = false;
        for (; !progress.IsPaused && SendAppend(to, progress, allowEmpty); sent = true) allowEmpty = false;
        return sent;
    }

    /// <summary>
    /// Sends the commit index to a member that has been sent all entries. An empty append would cause a response, which
    /// is not worth its cost.
    /// </summary>
    private void SendCommit(MemberId to, MemberProgress progress)
    {
        var sent = progress.Next - 1;
        if (progress is { State: MemberState.Replicate, IsPaused: false } && _log.TermAt(sent) is { } term)
            Send(new CommitNotice(Self, to, _term, new LogPosition(sent, term), _commit));
    }

    private bool SendAppend(MemberId to, MemberProgress progress, bool allowEmpty)
    {
        var previous = progress.Next - 1;
        if (_log.TermAt(previous) is not { } term) return SendSnapshot(to, progress);
        var entries = _log.Slice(progress.Next, _log.LastIndex, _options.MaxAppendBytes);
        if (entries.Count == 0 && !allowEmpty) return false;
        Send(new AppendRequest(Self, to, _term, new LogPosition(previous, term), entries, _commit));
        long bytes = 0;
        for (var i = 0; i < entries.Count; i++) bytes += entries[i].Size;
        progress.Sent(previous + (ulong)entries.Count, bytes);
        return entries.Count > 0;
    }

    private void OnAppendRequest(AppendRequest request)
    {
        FollowLeader(request.From);
        var previous = request.Previous;
        if (previous.Index < _commit)
        {
            // Committed entries always match, so the leader continues from the commit index.
            SendAfterLog(_commit, new AppendResponse(Self, request.From, _term, Accepted: true, _commit, default));
            return;
        }

        if (!_log.Holds(previous))
        {
            RefuseAppend(request.From, previous);
            return;
        }

        foreach (var entry in request.Entries) AppendFromLeader(entry);
        var verified = previous.Index + (ulong)request.Entries.Count;
        CommitTo(Math.Min(request.Commit, verified));
        SendAfterLog(verified, new AppendResponse(Self, request.From, _term, Accepted: true, verified, default));
    }

    private void OnCommitNotice(CommitNotice notice)
    {
        FollowLeader(notice.From);
        if (notice.Sent.Index < _commit) return;
        if (_log.Holds(notice.Sent)) CommitTo(Math.Min(notice.Commit, notice.Sent.Index));
        else RefuseAppend(notice.From, notice.Sent);
    }

    /// <summary>Rejects an append, with a hint at where the logs may match.</summary>
    private void RefuseAppend(MemberId leader, LogPosition missing)
    {
        var hint = _log.LastPossibleMatch(missing);
        SendAfterHardState(new AppendResponse(Self, leader, _term, Accepted: false, missing.Index, hint));
    }

    private void AppendFromLeader(LogEntry entry)
    {
        var term = _log.TermAt(entry.Index);
        if (term == entry.Term) return;
        Invariant.Check(entry.Term <= _term);
        if (term is not null) TruncateFrom(entry.Index);
        _log.Append(entry);
        if (entry.Kind == EntryKind.Configuration) _memberships.Append(entry.Index, MembershipCodec.Decode(entry.Data.Span));
    }

    private void FollowLeader(MemberId leader)
    {
        Invariant.Check(_role != RaftRole.Leader);
        Invariant.Check(_leader.IsNone || _leader == leader);
        if (_role != RaftRole.Follower) BecomeFollower(_term, leader);
        _leader = leader;
        _leaderIsSuspect = false;
        _electionElapsed = 0;
    }

    private void OnAppendResponse(AppendResponse response)
    {
        if (_role != RaftRole.Leader || !_progress.TryGetValue(response.From, out var progress)) return;
        progress.Answered();
        if (!response.Accepted)
        {
            if (progress.Refuse(response.Index, _log.LastPossibleMatch(response.Hint).Index))
                SendAppends(response.From, progress, allowEmpty: true);
            return;
        }

        Invariant.Check(response.Index <= _log.LastIndex);
        progress.Acknowledge(response.Index);
        if (progress.State == MemberState.Probe || (progress.State == MemberState.Snapshot && progress.Match >= progress.PendingSnapshot))
            progress.BecomeReplicate();

        AdvanceCommit();
        if (_role != RaftRole.Leader || !_progress.ContainsKey(response.From)) return;
        SendAppends(response.From, progress, allowEmpty: false);
        if (response.From == _transferee && progress.Match == _log.LastIndex) Send(new TimeoutNow(Self, response.From, _term));
    }

    private void BroadcastHeartbeat()
    {
        foreach (var (id, progress) in _progress) Send(new Heartbeat(Self, id, _term, Math.Min(progress.Match, _commit), _readRound));
    }

    private void OnHeartbeat(Heartbeat heartbeat)
    {
        FollowLeader(heartbeat.From);
        CommitTo(heartbeat.Commit);
        SendAfterHardState(new HeartbeatResponse(Self, heartbeat.From, _term, heartbeat.Round));
    }

    private void OnHeartbeatResponse(HeartbeatResponse response)
    {
        if (_role != RaftRole.Leader || !_progress.TryGetValue(response.From, out var progress)) return;
        progress.Answered();
        progress.ProbeSent = false;
        progress.AcknowledgedRound = Math.Max(progress.AcknowledgedRound, response.Round);
        ConfirmReads();

        // An append or its response may be lost. An empty append, which does not count towards the window, reveals
        // that.
        if (progress.Match >= _log.LastIndex || progress.State == MemberState.Snapshot) return;
        if (progress.IsPaused && _log.TermAt(progress.Next - 1) is { } term)
        {
            Send(new AppendRequest(Self, response.From, _term, new LogPosition(progress.Next - 1, term), [], _commit));
            return;
        }

        // A full window that lies before the compaction point cannot be probed; start over, with a snapshot if
        // necessary.
        if (progress.IsPaused) progress.BecomeProbe();
        SendAppends(response.From, progress, allowEmpty: true);
    }

    /// <summary>
    /// Commits the entries that a quorum has synced, if the last is of this term: an entry of an earlier term can still
    /// be replaced even if a quorum holds it (Raft, figure 8).
    /// </summary>
    private void AdvanceCommit()
    {
        var agreed = Quorum.Agreed(_memberships.Latest, MatchOf);
        if (agreed <= _commit || _log.TermAt(agreed) != _term) return;
        for (var index = _commit + 1; index <= agreed; index++)
        {
            if (_log[index].Term == _term) _uncommittedBytes -= _log[index].Size;
        }

        CommitTo(agreed);
        AnswerEarlyReads();
        LeaveJointWhenCommitted();
        _commitIsDue = true;
        ResignWhenDropped();
    }

    private ulong MatchOf(MemberId id)
    {
        if (id == Self) return _persistedIndex;
        return _progress.TryGetValue(id, out var progress) ? progress.Match : 0;
    }
}
