using Cluster.Control.Dispatcher;
using Cluster.Model.Health;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Testing.Control;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Causes;

internal static class CauseReports
{
    /// <summary>Reports a cause in words that no agent uses, so that only the cause can decide.</summary>
    public static void Report(
        this ControlScene scene,
        TaskRecord task,
        TaskCause cause,
        TaskState state = TaskState.Running
    )
    {
        TaskStatus status = new()
        {
            State = state,
            StatedCause = cause,
            Message = "reworded",
            Error = cause == TaskCause.Healthy ? "" : "reworded",
        };
        scene.Change(tx => TaskStatusUpdates.Apply(tx, task.NodeId, [new(task.Id, status)]));
        scene.Settle();
    }
}
