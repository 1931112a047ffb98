namespace Cluster.Store.Sequencing;

/// <summary>A request to the sequencer to make a change.</summary>
public sealed record Submission
{
    /// <summary>The requester, for the log: a node's id or a component's name.</summary>
    public required string Actor { get; init; }

    /// <summary>
    /// Whether the outcome stays internal. A response that changes nothing then needs no proof that this member still
    /// leads.
    /// </summary>
    public bool IsInternal { get; init; }

    /// <summary>The idempotency key. Without one, a retry has a second effect.</summary>
    public RequestId RequestId { get; init; }

    /// <summary>The operation's name, such as <c>service.create</c>. A retry must use the same one.</summary>
    public string Operation { get; init; } = "";

    /// <summary>
    /// The current cluster time. It is raised to the time of the transaction's base state if that is later.
    /// </summary>
    public required ClusterTime Now { get; init; }

    /// <inheritdoc cref="WorkingTransaction.WallClock"/>
    public ClusterTime WallClock { get; init; }

    /// <summary>
    /// Writes to the transaction, or returns an error, which discards its writes. It runs at most once, on the
    /// sequencer's thread and possibly after the call returns. It does not run if the request already has a response.
    /// </summary>
    public required Func<WorkingTransaction, ClusterError?> Body { get; init; }

    /// <summary>
    /// Returns the id of the object that a retry should find. It is called after a successful body if there is a
    /// request id. Null if there is no object.
    /// </summary>
    public Func<UInt128>? Object { get; init; }

    /// <summary>
    /// Called exactly once, on the sequencer's thread, possibly synchronously. It must not throw, and may submit.
    /// </summary>
    public required Action<SubmitOutcome> Completion { get; init; }
}

/// <summary>The outcome of a submission.</summary>
public sealed record SubmitOutcome(SubmitStatus Status)
{
    /// <summary>
    /// For a commit, the version that contains the effect, or the base version of an empty transaction. For an error,
    /// the version of the state that caused it.
    /// </summary>
    public ulong Version { get; init; }

    /// <summary>The error, if the submission was rejected.</summary>
    public ClusterError? Error { get; init; }

    /// <summary>
    /// The response stored under the request id. Null if there is no request id or nothing was changed.
    /// </summary>
    public RequestRecord? Request { get; init; }

    /// <summary>
    /// Whether this was a retry. The body then did not run, and <see cref="Request"/> is the first response.
    /// </summary>
    public bool Repeated { get; init; }

    /// <summary>The exception, if the body threw.</summary>
    public Exception? Fault { get; init; }

    internal static readonly SubmitOutcome Unknown = new(SubmitStatus.Unknown);

    internal static readonly SubmitOutcome NotLeader = new(SubmitStatus.NotLeader);

    internal static SubmitOutcome Refused(ClusterError error) => new(SubmitStatus.Refused) { Error = error };
}

public enum SubmitStatus
{
    /// <summary>The effect, if there is any, is committed and applied here.</summary>
    Committed,

    /// <summary>
    /// The body returned an error (or the sequencer did, with Busy or LimitExceeded), and the state that it saw is
    /// committed.
    /// </summary>
    Refused,

    /// <summary>
    /// Leadership or the proposal was lost, so the change may or may not commit. A retry with the same request id is
    /// safe.
    /// </summary>
    Unknown,

    /// <summary>The change was not attempted; the caller must ask the leader.</summary>
    NotLeader,

    /// <summary>The body threw, which is a bug. Nothing was changed.</summary>
    Faulted,
}
