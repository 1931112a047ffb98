using Cluster.Agent.Runtime;
using Cluster.Model.Logs;

namespace Cluster.Agent.Logs;

/// <summary>The logs of a node's tasks, including those that it retains of removed tasks. Thread-safe.</summary>
public interface ILogStore
{
    /// <summary>Records the source or stack of logs that lack one, such as those from an older version.</summary>
    void Adopt(IEnumerable<LogSource> sources);

    /// <summary>Sets the limits. Until the first call, no log is deleted for its age or the configured size.</summary>
    void UseRetention(LogRetention retention);

    /// <summary>Deletes all retained logs.</summary>
    /// <exception cref="RuntimeException">Some could not be deleted.</exception>
    void RemoveRetained();

    /// <summary>
    /// Returns the matching lines ordered by time, and then follows them if the plan says so. Until it has caught up,
    /// it returns a step at least every second, even an empty one.
    /// </summary>
    /// <exception cref="IOException">A log cannot be read.</exception>
    IAsyncEnumerable<LogSearchStep> SearchAsync(LogSearchPlan plan, CancellationToken ct);
}

/// <summary>Says which lines of which logs to return. Times are UTC ticks, and both ends are inclusive.</summary>
public sealed record LogSearchPlan
{
    /// <summary>Logs from before the machine joined as this node are never selected.</summary>
    public required NodeId NodeId { get; init; }

    /// <summary>The tasks that have a record. Only these are followed.</summary>
    public IReadOnlyList<TaskId> Tasks { get; init; } = [];

    /// <summary>Selects the logs of further tasks.</summary>
    public LogSelector Selector { get; init; } = new();

    public LogFilter Filter { get; init; } = LogFilter.None;

    /// <summary>Null for both.</summary>
    public ContainerStream? Stream { get; init; }

    public bool Follow { get; init; }

    /// <summary>
    /// The number of last matching lines of each task; negative for all. The further tasks of a slot count as one.
    /// </summary>
    public long Tail { get; init; } = -1;

    public long Since { get; init; }

    public long Until { get; init; } = long.MaxValue;

    /// <summary>Replaces an earlier <see cref="Since"/> for the further tasks.</summary>
    public long RetainedSince { get; init; }

    /// <summary>For tasks that the reader has begun: the time from which it needs all lines.</summary>
    public IReadOnlyDictionary<TaskId, long> Positions { get; init; } = new Dictionary<TaskId, long>();
}

/// <param name="Source">Null for one of <see cref="LogSearchPlan.Tasks"/>.</param>
public readonly record struct FoundLogLine(TaskId TaskId, LogSource? Source, ContainerLogLine Line);

/// <summary>The next lines of a search: few enough for one message.</summary>
/// <param name="HasRetained">The selector matches a log, whether or not a line of it matches.</param>
/// <param name="IsCaughtUp">All lines that existed at the start have been returned.</param>
public sealed record LogSearchStep(IReadOnlyList<FoundLogLine> Lines, bool HasRetained, bool IsCaughtUp);
