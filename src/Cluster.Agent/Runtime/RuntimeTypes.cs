namespace Cluster.Agent.Runtime;

/// <summary>How a container ended.</summary>
/// <param name="OutOfMemory">The kernel has killed one of its processes for lack of memory, at any time.</param>
/// <param name="WasNodeFull">That happened because the node had no memory left, not at the container's limit.</param>
public sealed record ContainerExit(int ExitCode, DateTimeOffset At, bool OutOfMemory, bool WasNodeFull = false)
{
    /// <summary>Why the node has stopped the container to protect itself, or to enforce a limit. Empty if it has not.</summary>
    public string Eviction { get; init; } = "";
}

/// <summary>How to stop a container. A null signal means the image's stop signal, or else SIGTERM.</summary>
public sealed record StopOptions(string? Signal, TimeSpan Grace)
{
    /// <summary>Swarm's default grace period.</summary>
    public static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Returns the container's own stop options, or the defaults if its spec is no longer known (null).
    /// </summary>
    public static StopOptions Of(ContainerSpec? container) => new(container?.StopSignal, container?.StopGracePeriod ?? DefaultGrace);
}

public enum RuntimeTaskState { Absent, Created, Running, Stopped }

/// <summary>
/// A task as found in the runtime. <see cref="RuntimeTaskState.Absent"/> means that there is no container, but a
/// snapshot, mount or log remains.
/// </summary>
public sealed record RuntimeTask(TaskId TaskId, RuntimeTaskState State, int Pid, int? ExitCode)
{
    /// <summary>The health check that <see cref="IContainerRuntime.PrepareAsync"/> returned.</summary>
    public HealthCheckConfig? Health { get; init; }
}

public enum ContainerStream { Stdout, Stderr }

public sealed record LogQuery(bool Follow, long Tail, DateTimeOffset? Since)
{
    public static readonly LogQuery All = new(false, -1, null);

    /// <summary>Lines after this time are ignored. Null if there is no limit.</summary>
    public DateTimeOffset? Until { get; init; }
}

/// <summary>One log line without its line ending, or a part of a long line.</summary>
public sealed record ContainerLogLine(DateTimeOffset At, ContainerStream Stream, ReadOnlyMemory<byte> Data)
{
    /// <summary>
    /// The labels and variables that the log driver's options select, as comma-separated, URL-escaped <c>key=value</c>
    /// pairs.
    /// </summary>
    public string Details { get; init; } = "";

    /// <summary>The line continues in the next entry of the same stream.</summary>
    public bool GoesOn { get; init; }

    /// <summary>The line is the last output of a run, and had no line ending.</summary>
    public bool IsUnterminated { get; init; }
}

/// <param name="IsTemporary">True if the operation should be retried; false if the task itself is invalid and will be
/// rejected.</param>
public sealed class RuntimeException(string message, bool IsTemporary, Exception? cause = null) : Exception(message, cause)
{
    public bool IsTemporary { get; } = IsTemporary;

    /// <summary>The cause in the status of a task that is rejected for this error.</summary>
    public TaskCause TaskCause { get; init; } = TaskCause.Other;

    /// <summary>The named object does not exist.</summary>
    public bool IsMissing { get; init; }
}

public static class RuntimeResult
{
    /// <summary>
    /// Returns the value, or throws a permanent error. For invalid input, where a retry would not help.
    /// </summary>
    public static T OrReject<T>(this Result<T> result) =>
        result.Error is { } error ? throw new RuntimeException(error.Message, IsTemporary: false) : result.Value;
}
