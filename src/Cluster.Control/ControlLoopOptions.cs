namespace Cluster.Control;

/// <summary>
/// Limits for one pass of the control loops, which keep its log entry small and keep a long backlog from delaying
/// urgent work.
/// </summary>
public sealed record ControlLoopOptions
{
    /// <summary>The maximum number of records that a pass writes.</summary>
    public int MaxRows { get; init; } = 2_000;

    /// <summary>The maximum estimated number of bytes that a pass writes; the encoded size is lower.</summary>
    public int MaxBytes { get; init; } = 900 * 1024;

    /// <summary>The maximum number of records that a pass reads from lists.</summary>
    public int MaxExamined { get; init; } = 200_000;

    /// <summary>
    /// The resync period: everything is reconciled again after this time even without changes, in case a key was lost
    /// from a queue.
    /// </summary>
    public TimeSpan FullPassPeriod { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The number of tasks that a resync enqueues in one pass.</summary>
    public int FullPassTasks { get; init; } = 20_000;

    /// <summary>The number of records that a new leader reads into its caches in one pass.</summary>
    public int RebuildRows { get; init; } = 10_000;

    /// <summary>The minimum interval between updates of the message that explains why tasks are pending.</summary>
    public TimeSpan ExplanationPeriod { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A new task that is not running within this time counts as a failure of its service's update, unless the update
    /// policy sets another deadline. No update waits forever.
    /// </summary>
    public TimeSpan UpdateTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a task of a start-first service keeps running on a drained node when no other node can take its
    /// replacement.
    /// </summary>
    public TimeSpan DrainTimeout { get; init; } = TimeSpan.FromSeconds(30);
}
