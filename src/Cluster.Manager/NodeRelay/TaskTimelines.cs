using Cluster.Api.Codec;
using Cluster.Model.Objects;
using Cluster.Model.States;
using TaskCause = Cluster.Model.Health.TaskCause;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Manager.NodeRelay;

/// <summary>Makes a task's timeline from its record and from the statuses that its node has stored. Pure.</summary>
internal static class TaskTimelines
{
    /// <param name="told">Null if the node has not answered.</param>
    public static V1.TaskTimeline Of(TaskRecord task, V1.RecordedStatuses? told)
    {
        V1.TaskTimeline timeline = new()
        {
            TaskId = task.Id.ToString(),
            Steps = { new V1.TimelineStep { Name = "created", AtTicks = task.Meta.CreatedAt.Ticks } },
            IsPartial = task.Status.State > TaskState.Assigned && told is not { Statuses.Count: > 0 },
        };
        V1.TaskState reached = V1.TaskState.New;
        foreach (V1.RecordedStatus recorded in told?.Statuses.Where(IsSane) ?? [])
            Add(recorded.Status, recorded.AtTicks);

        // Only the managers know the states before a node has accepted the task, and that it is orphaned.
        V1.TaskStatus known = task.Status.ToProto();
        if (known.State > reached) Add(known, known.SinceTicks);
        timeline.HasEnded = reached > V1.TaskState.Running;
        return timeline;

        void Add(V1.TaskStatus status, long recordedAt)
        {
            if (status.State < reached) return;
            if (status.Cause == V1.TaskCause.Exited) return; // the next status says what became of the task
            bool isNewState = status.State > reached;
            reached = status.State;
            (string name, string detail) = Describe(status, isNewState);
            V1.TimelineStep last = timeline.Steps[^1];
            if (!isNewState && (name == last.Name ? name != "waiting" || detail == last.Detail : IsRepeated(name)))
                return;
            long at = isNewState && status.SinceTicks > 0 ? status.SinceTicks : recordedAt;
            timeline.Steps.Add(
                new V1.TimelineStep { Name = name, AtTicks = Math.Max(at, last.AtTicks), Detail = detail });
        }

        // A task may go on preparing or starting after a wait, but it enters any other step once for each container.
        bool IsRepeated(string name) => name is not ("waiting" or "preparing" or "starting")
            && timeline.Steps.Reverse().TakeWhile(static step => step.Name != "restarting").Any(step => step.Name == name);
    }

    private static (string Name, string Detail) Describe(V1.TaskStatus status, bool isNewState)
    {
        string state = status.State.ToString().ToLowerInvariant();
        TaskCause cause = status.ToModel().Cause;
        return status switch
        {
            { State: > V1.TaskState.Running, Error: "", HasExitCode: true } => (state, $"exit code {status.ExitCode}"),
            { State: > V1.TaskState.Running } => (state, status.Error),
            { LocalRestarts: { } local } when cause == TaskCause.Restarting => ("restarting", $"without a leader, after: {local.Reason}"),
            _ when cause is TaskCause.Unhealthy or TaskCause.AwaitingRestart => ("unhealthy", status.Error),
            { DrainingSinceTicks: > 0 } => ("draining", ""),
            { Error.Length: > 0 } => (isNewState ? state : "waiting", status.Error),
            { State: V1.TaskState.Starting } when cause == TaskCause.AwaitingHealth =>
                ("started", "waits for its health check"),
            { State: V1.TaskState.Starting } when cause == TaskCause.AwaitingPort =>
                ("started", "listens on no published port yet"),
            { State: V1.TaskState.Running } when cause == TaskCause.Healthy => ("healthy", ""),
            _ => (state, ""),
        };
    }

    private static bool IsSane(V1.RecordedStatus recorded) => recorded.Status is { } status
        && Math.Max(recorded.AtTicks, status.SinceTicks) <= DateTime.MaxValue.Ticks && Enum.IsDefined(status.State);
}
