namespace Cluster.Raft.Messages;

/// <summary>
/// A message between members. It may be lost, duplicated or reordered. <paramref name="Term"/> is the sender's, except
/// in a pre-vote, where it is the term that the sender proposes.
/// </summary>
public abstract record RaftMessage(MemberId From, MemberId To, ulong Term);

/// <param name="Last">The end of the candidate's log.</param>
/// <param name="IsPreVote">Asks whether the candidate could win, and changes nothing at the receiver.</param>
/// <param name="IsTransfer">The leader requested this election, so a receiver votes even if it still hears from the
/// leader.</param>
public sealed record VoteRequest(MemberId From, MemberId To, ulong Term, LogPosition Last, bool IsPreVote, bool IsTransfer)
    : RaftMessage(From, To, Term);

/// <summary>
/// The response to a vote request. A granted pre-vote carries the requested term, a rejected one the receiver's own.
/// </summary>
public sealed record VoteResponse(MemberId From, MemberId To, ulong Term, bool IsPreVote, bool Granted) : RaftMessage(From, To, Term);

/// <param name="Previous">The position before the first of <paramref name="Entries"/>; the receiver must hold
/// it.</param>
/// <param name="Entries">Consecutive entries; may be empty.</param>
/// <param name="Commit">The leader's commit index; the receiver commits no further than the last of
/// <paramref name="Entries"/>.</param>
public sealed record AppendRequest(MemberId From, MemberId To, ulong Term, LogPosition Previous, IReadOnlyList<LogEntry> Entries, ulong Commit)
    : RaftMessage(From, To, Term);

/// <summary>The response to an append or a snapshot.</summary>
/// <param name="Accepted">Everything up to <paramref name="Index"/> matches the leader's log, and is synced.</param>
/// <param name="Index">On rejection, the index of the previous position that did not match (0 if only the term was too
/// old).</param>
/// <param name="Hint">On rejection, the receiver's last position that could match. The leader uses it to skip whole
/// terms.</param>
public sealed record AppendResponse(MemberId From, MemberId To, ulong Term, bool Accepted, ulong Index, LogPosition Hint)
    : RaftMessage(From, To, Term);

/// <summary>
/// Announces a new commit index to a member that has been sent all entries. There is no response unless the member
/// lacks some: the entries were already acknowledged, and a heartbeat follows.
/// </summary>
/// <param name="Sent">The last entry that the leader has sent to the receiver.</param>
/// <param name="Commit">The leader's commit index; the receiver commits no further than <paramref name="Sent"/>, and
/// only if it holds that entry.</param>
public sealed record CommitNotice(MemberId From, MemberId To, ulong Term, LogPosition Sent, ulong Commit) : RaftMessage(From, To, Term);

/// <param name="Commit">The commit index, capped at what the leader knows the receiver holds.</param>
/// <param name="Round">The newest read round. The response confirms leadership for all reads requested before the round
/// began.</param>
public sealed record Heartbeat(MemberId From, MemberId To, ulong Term, ulong Commit, ulong Round) : RaftMessage(From, To, Term);

public sealed record HeartbeatResponse(MemberId From, MemberId To, ulong Term, ulong Round) : RaftMessage(From, To, Term);

/// <summary>
/// Installs a snapshot on a member. The content travels separately: the sender's transport streams it on seeing this
/// message, and the receiver's transport steps the message into its core once the content is in place. The sender's
/// host calls <see cref="RaftCore.ReportSnapshot"/> once for each such message.
/// </summary>
public sealed record InstallSnapshot(MemberId From, MemberId To, ulong Term, SnapshotMetadata Snapshot) : RaftMessage(From, To, Term);

/// <summary>
/// A non-leader's request for a read index. <paramref name="Request"/> is the sender's own number for it.
/// </summary>
public sealed record ReadIndexRequest(MemberId From, MemberId To, ulong Term, ulong Request) : RaftMessage(From, To, Term);

public sealed record ReadIndexResponse(MemberId From, MemberId To, ulong Term, ulong Request, bool Confirmed, ulong Index)
    : RaftMessage(From, To, Term);

/// <summary>Transfers leadership: the receiver campaigns at once.</summary>
public sealed record TimeoutNow(MemberId From, MemberId To, ulong Term) : RaftMessage(From, To, Term);
