using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>Why the agent stops a container that is meant to run. It becomes the status of the failed task.</summary>
internal sealed record StopVerdict(TaskCause Cause, string Message, string Error)
{
    public static readonly StopVerdict NodeShutdown = new(
        TaskCause.NodeShutdown,
        "stopped",
        "stopped because the machine shut down"
    );

    private const string Protects = "stopped to protect its volume";

    public static StopVerdict Unhealthy(string error) => new(TaskCause.Unhealthy, TaskStatus.Unhealthy, error);

    public static StopVerdict Fenced(string volume) =>
        new(
            TaskCause.Fenced,
            Protects,
            $"{Protects}: no majority of the managers has responded, and {volume} may fail over"
        );

    /// <summary>Returns the verdict that was stored before a restart of the agent, if any.</summary>
    public static StopVerdict? Of(TaskStatus status) =>
        status is { IsUnhealthy: true, Cause: TaskCause.Unhealthy } ? Unhealthy(status.Error) : null;
}
