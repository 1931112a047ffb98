using Cluster.Model.Health;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Xunit;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.UnitTests.Causes;

/// <summary>The texts are those of released versions, and count only where no cause is stated.</summary>
public sealed class ReleasedMessagesTests
{
    [Theory]
    [InlineData("started", "", TaskCause.Other)]
    [InlineData("healthy", "", TaskCause.Healthy)]
    [InlineData("unhealthy", "", TaskCause.Unhealthy)]
    [InlineData("health: starting", "connection refused", TaskCause.AwaitingHealth)]
    [InlineData("started, listens on no published port yet", "", TaskCause.AwaitingPort)]
    [InlineData("", "task: non-zero exit (1)", TaskCause.Other)]
    [InlineData("", "exit 137: out of memory, the kernel killed it at its memory limit", TaskCause.OutOfMemory)]
    [InlineData("", "No such image: web:1", TaskCause.NoImage)]
    [InlineData("", "unhealthy: No such image: logo.png", TaskCause.Unhealthy)]
    [InlineData("", "stopped to protect its volume", TaskCause.Fenced)]
    public void Reads_the_cause_of_a_task(string message, string error, TaskCause cause)
    {
        TaskStatus status = new()
        {
            State = TaskState.Running,
            Message = message,
            Error = error,
        };

        Assert.Equal(cause, status.Cause);
        Assert.Equal(TaskCause.Other, (status with { StatedCause = TaskCause.Other }).Cause);
    }

    [Theory]
    [InlineData(UpdateState.Updating, "resumes after a pause", UpdateCause.None, null)]
    [InlineData(UpdateState.Paused, "paused on request", UpdateCause.User, null)]
    [InlineData(UpdateState.Paused, "paused: 1 task has failed", UpdateCause.Tasks, null)]
    [InlineData(UpdateState.Paused, "paused: its dependency migrate has failed", UpdateCause.Dependency, "migrate")]
    [InlineData(UpdateState.RollbackCompleted, "rolled back on request", UpdateCause.User, null)]
    [InlineData(UpdateState.RollbackCompleted, "rolled back: aborted on request", UpdateCause.User, null)]
    [InlineData(UpdateState.RollbackStarted, "rolled back: the new tasks fail", UpdateCause.Responses, null)]
    public void Reads_the_cause_of_an_update(UpdateState state, string message, UpdateCause cause, string? dependency)
    {
        UpdateStatus update = new()
        {
            State = state,
            Message = message,
            StartedAt = default,
        };

        Assert.Equal((cause, dependency), (update.Cause, update.FailedDependency));
        Assert.Equal(UpdateCause.Tasks, (update with { StatedCause = UpdateCause.Tasks }).Cause);
    }

    [Theory]
    [InlineData("volume data is moving: try again when it has arrived", "NOT_YET")]
    [InlineData("step: missing, or not known to this version", "UPGRADE_NEEDED")]
    [InlineData("no such volume: data", null)]
    public void Reads_the_reason_of_an_error(string message, string? reason) =>
        Assert.Equal(reason, ReleasedMessages.ReasonOfError(message));
}
