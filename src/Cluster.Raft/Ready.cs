using Cluster.Raft.Messages;

namespace Cluster.Raft;

/// <summary>The work that a host must do now; see the README for the order. Each item is handed out once.</summary>
public sealed record Ready
{
    /// <summary>
    /// The batch to sync and then report with <see cref="RaftCore.Persisted"/>. Batches may be combined in one sync,
    /// but never reordered or skipped.
    /// </summary>
    public PersistBatch? Batch { get; init; }

    /// <summary>
    /// Messages that may be sent at once, before <see cref="Batch"/> is synced. The core holds back those that must
    /// wait.
    /// </summary>
    public required IReadOnlyList<RaftMessage> Messages { get; init; }

    /// <summary>A synced snapshot that replaces the state machine, before <see cref="Committed"/> is applied.</summary>
    public SnapshotMetadata? Restore { get; init; }

    /// <summary>
    /// Entries that are committed and synced locally, to be applied in order. They include empty and configuration
    /// entries.
    /// </summary>
    public required IReadOnlyList<LogEntry> Committed { get; init; }

    public required IReadOnlyList<ReadResult> Reads { get; init; }

    public required ulong Term { get; init; }

    public required RaftRole Role { get; init; }

    /// <summary>The leader of <see cref="Term"/>, if known.</summary>
    public required MemberId Leader { get; init; }

    /// <summary>
    /// True for a leader that has committed an entry of its own term; only then does it know everything committed
    /// before.
    /// </summary>
    public required bool LeaderIsEstablished { get; init; }

    /// <summary>
    /// Whether anything other than the batch and messages is new. If not, the state machine need not be notified.
    /// </summary>
    public bool HasNews { get; init; }
}

/// <summary>
/// A batch that the storage must sync, in the order of <paramref name="Sequence"/>. Within a batch, the snapshot mark
/// comes first, then the entries with the hard state. The first entry truncates the log from its index on.
/// </summary>
public sealed record PersistBatch(ulong Sequence, HardState? HardState, SnapshotMark? Snapshot, IReadOnlyList<LogEntry> Entries);

/// <summary>
/// The state that must be synced before a member sends messages in its term. <paramref name="Commit"/> is a hint that
/// may lag; it lets a restarted member deliver entries that it knew to be committed before it hears from a leader.
/// </summary>
public readonly record struct HardState(ulong Term, MemberId VotedFor, ulong Commit);

/// <summary>
/// Tells the storage that the snapshot at <paramref name="Position"/>, whose file is already in place, is now the start
/// of the log.
/// </summary>
/// <param name="Position">The last entry that the snapshot covers.</param>
/// <param name="CompactThrough">Entries up to this index may be deleted; at most the position's index.</param>
/// <param name="ResetsLog">The snapshot came from the leader and the log does not hold its position, so all entries are
/// discarded.</param>
public readonly record struct SnapshotMark(LogPosition Position, ulong CompactThrough, bool ResetsLog);
