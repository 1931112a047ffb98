namespace Cluster.Raft;

/// <summary>
/// The tuning options of a member. Times are in ticks (the host chooses a tick's length; 50 ms suits the defaults), and
/// sizes in bytes.
/// </summary>
public sealed record RaftOptions
{
    /// <summary>
    /// A follower campaigns after between this many and twice as many ticks without a leader, chosen at random.
    /// </summary>
    public int ElectionTicks { get; init; } = 10;

    public int HeartbeatTicks { get; init; } = 2;

    /// <summary>
    /// A leader whose storage has not completed a batch for this long steps down if another voter has stored more. It
    /// does not campaign while the storage is stalled.
    /// </summary>
    public int StorageStallTicks { get; init; } = 40;

    /// <summary>The maximum size of one append message. One entry always fits.</summary>
    public int MaxAppendBytes { get; init; } = 1 << 20;

    /// <summary>The maximum number of unacknowledged append messages per member.</summary>
    public int MaxInFlightAppends { get; init; } = 256;

    public long MaxInFlightBytes { get; init; } = 16L << 20;

    /// <summary>
    /// The maximum size of uncommitted entries that a leader accepts. A single proposal is always accepted if nothing
    /// else is pending.
    /// </summary>
    public long MaxUncommittedBytes { get; init; } = 64L << 20;

    public int MaxEntryBytes { get; init; } = 16 << 20;

    /// <summary>The number of entries kept before a snapshot, for members that lag slightly.</summary>
    public int TrailingEntries { get; init; } = 10_000;

    public long TrailingBytes { get; init; } = 8L << 20;

    /// <summary>
    /// The size of the entries kept for members that are receiving a snapshot, however long the transfer takes.
    /// </summary>
    public long AwaitedBytes { get; init; } = 64L << 20;

    /// <summary>The maximum number of reads waiting for a quorum round; more are rejected.</summary>
    public int MaxPendingReads { get; init; } = 65_536;

    internal void Validate()
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(HeartbeatTicks, 1);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ElectionTicks, HeartbeatTicks);
        ArgumentOutOfRangeException.ThrowIfLessThan(StorageStallTicks, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxAppendBytes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxInFlightAppends, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxInFlightBytes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxUncommittedBytes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxEntryBytes, 1);
        ArgumentOutOfRangeException.ThrowIfNegative(TrailingEntries);
        ArgumentOutOfRangeException.ThrowIfNegative(TrailingBytes);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxPendingReads, 1);
    }
}
