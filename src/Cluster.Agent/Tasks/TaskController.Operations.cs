using Cluster.Agent.Runtime;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>Handles the outcomes of operations.</summary>
internal sealed partial class TaskController
{
    /// <summary>Ignores the outcome of any operation other than the task's current one.</summary>
    public void OperationEnded(StoredTask task, long operationId, OperationOutcome outcome, ClusterTime now)
    {
        if (task.Checks.FirstOrDefault(check => check.CheckId == operationId) is { } health)
        {
            CheckEnded(task, health, outcome, now);
            return;
        }

        if (task.Drain is { OperationId: > 0 } drain && drain.OperationId == operationId)
        {
            LookEnded(task, drain, outcome, now);
            return;
        }

        if (task.Secrets.OperationId > 0 && task.Secrets.OperationId == operationId)
        {
            RefreshEnded(task, outcome, now);
            return;
        }

        if (task.Operation is not { } operation || operation.Id != operationId) return;
        task.Operation = null;
        LeaveGate(operation.Kind);

        // The volumes are checked before every attempt, which must not reset the back-off.
        if (outcome is not (OperationOutcome.Failed or OperationOutcome.VolumesFound)) task.Failures = 0;
        switch (operation.Kind)
        {
            case TaskOperation.Prepare:
                Prepared(task, outcome, now);
                break;
            case TaskOperation.FindVolumes:
                VolumesFound(task, outcome, now);
                break;
            case TaskOperation.Start:
                Started(task, outcome, now);
                break;
            case TaskOperation.Wait:
                _timers.Clear(task.Id);
                task.NotBefore = default;
                Waited(task, outcome, now);
                break;
            case TaskOperation.Stop:
                Stopped(task, outcome, now);
                break;
            case TaskOperation.Remove { IsForRestart: true } when outcome is OperationOutcome.Succeeded:
                task.Presence = ContainerPresence.Partial;
                break;
            case TaskOperation.Remove:
                Removed(task, outcome, now);
                break;
            case TaskOperation.Purge:
                Purged(task, outcome, now);
                break;
        }

        if (store.Find(task.Id) == task) Advance(task, now);
        if (task is { IsEnding: true, MayRun: false }) WakeSuccessors(task, now);
    }

    private void Begin(StoredTask task, TaskOperation operation)
    {
        task.Operation = new RunningOperation(++_lastOperationId, operation);
        task.VerifiedVolumes = [];
        switch (operation)
        {
            case TaskOperation.Prepare:
                _preparationGate.Begin();
                break;
            case TaskOperation.Start:
                _startGate.Begin();
                break;
            case TaskOperation.Remove or TaskOperation.Purge:
                _removalGate.Begin();
                break;
        }

        step.Do(new AgentEffect.StartOperation(task.Id, _lastOperationId, operation));
    }

    private void LeaveGate(TaskOperation operation)
    {
        switch (operation)
        {
            case TaskOperation.Prepare:
                _preparationGate.End();
                break;
            case TaskOperation.Start:
                _startGate.End();
                break;
            case TaskOperation.Remove or TaskOperation.Purge:
                _removalGate.End();
                break;
        }
    }

    private void Cancel(StoredTask task, RunningOperation operation)
    {
        if (operation.IsCancelling) return;
        task.Operation = operation with { IsCancelling = true };
        step.Do(new AgentEffect.CancelOperation(task.Id, operation.Id));
    }

    private void Prepared(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        switch (outcome)
        {
            case OperationOutcome.Prepared prepared:
                task.Presence = ContainerPresence.Prepared;
                task.HealthPlan = prepared.Health;
                break;
            case OperationOutcome.Failed { IsTemporary: false } failed when !task.IsEnding:
                End(task, TaskState.Rejected, "rejected", failed.Error, now, failed.Cause);
                break;
            case OperationOutcome.Failed failed when !task.IsEnding:
                RetryLater(task, "preparing", failed.Error, now);
                break;
        }
    }

    private void Started(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        switch (outcome)
        {
            case OperationOutcome.Started started:
                task.Presence = ContainerPresence.Started;
                if (task.IsTerminal) break;
                if (!started.IsOpen && task.ReadinessPlan is null) task.HealthPlan ??= HealthCheckConfig.OfPorts;
                EnterStarted(task, started.Pid, now);
                WatchHealth(task, now, now);
                break;
            case OperationOutcome.Failed { IsTemporary: false } failed when !task.IsEnding:
                End(task, TaskState.Failed, "could not be started", failed.Error, now);
                break;
            case OperationOutcome.Failed failed when !task.IsEnding:
                RetryLater(task, "starting", failed.Error, now);
                break;
        }
    }

    private void Waited(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        switch (outcome)
        {
            case OperationOutcome.Exited { Exit: { } exit }:
                if (Volumes.FindWatchdogKill(task, exit) is { } volume) task.Verdict ??= StopVerdict.Fenced(volume);
                task.Presence = ContainerPresence.Ended;
                task.MayRun = false;
                Restarter.Exited(task, EndOf(task, exit), now);
                break;
            case OperationOutcome.Failed or OperationOutcome.Cancelled when task.IsStopped:
                task.Presence = ContainerPresence.Ended; // it is known to have ended; only its exit code stays unknown
                break;
            case OperationOutcome.Failed { IsTemporary: true } failed:
                RetryLater(task, "watching the container", failed.Error, now);
                break;
            case OperationOutcome.Failed failed:
                task.MayRun = true;
                End(task, TaskState.Failed, "lost", $"the container was lost: {failed.Error}", now);
                break;
        }
    }

    private static TaskStatus EndOf(StoredTask task, ContainerExit exit)
    {
        TaskStatus end = new() { State = TaskState.Failed, ExitCode = exit.ExitCode, StatedCause = TaskCause.Other };
        if (task.Verdict is { } verdict) return end with { Message = verdict.Message, Error = verdict.Error, StatedCause = verdict.Cause };
        if (task.IsStopped) return end with { State = TaskState.Shutdown, Message = "shut down" };
        if (exit.Eviction.Length > 0) return end with { Message = "evicted", Error = exit.Eviction, StatedCause = TaskCause.Evicted };
        if (exit.ExitCode == 0) return end with { State = TaskState.Complete, Message = "finished" };
        return end with { Message = "failed", Error = ErrorOf(exit), StatedCause = CauseOf(exit) };
    }

    private static TaskCause CauseOf(ContainerExit exit) => exit switch
    {
        { OutOfMemory: false } => TaskCause.Other,
        { ExitCode: not 137 } => TaskCause.EarlierOutOfMemory, // 137 is SIGKILL
        { WasNodeFull: true } => TaskCause.NodeOutOfMemory,
        _ => TaskCause.OutOfMemory,
    };

    private static string ErrorOf(ContainerExit exit) => $"task: non-zero exit ({exit.ExitCode})" + CauseOf(exit) switch
    {
        TaskCause.EarlierOutOfMemory => $": {TaskStatus.EarlierOutOfMemory}",
        TaskCause.NodeOutOfMemory => $": {TaskStatus.NodeOutOfMemory}",
        TaskCause.OutOfMemory => $": {TaskStatus.OutOfMemory}",
        _ => "",
    };

    private void Stopped(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        if (outcome is OperationOutcome.Failed { IsTemporary: true } failed)
        {
            RetryLater(task, "stopping", failed.Error, now);
            return;
        }

        if (outcome is OperationOutcome.Cancelled) return;
        task.MayRun = false; // where stopping fails for good, removing kills
        task.IsStopped = true;
        if (outcome is OperationOutcome.Failed && task.Presence == ContainerPresence.Started) task.Presence = ContainerPresence.Ended;
        if (task.Presence == ContainerPresence.Started && (task.IsTerminal || task.IsLeaving)) task.Presence = ContainerPresence.Ended;
    }

    private void Removed(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        if (outcome is OperationOutcome.Failed failed) RetryLater(task, "removing the container", failed.Error, now);
        if (outcome is not OperationOutcome.Succeeded) return;
        store.MarkCleared(task);
        ReleasePorts(task, now);
    }

    private void Purged(StoredTask task, OperationOutcome outcome, ClusterTime now)
    {
        if (outcome is OperationOutcome.Failed failed) RetryLater(task, "removing the logs", failed.Error, now);
        if (outcome is OperationOutcome.Succeeded && task.IsLeaving) Drop(task);
    }

    private void RetryLater(StoredTask task, string activity, string error, ClusterTime now)
    {
        task.Failures++;
        TimeSpan delay = AgentCoreOptions.RetryDelay(task.Failures);
        task.NotBefore = now + delay;
        _timers.Set(task.Id, task.NotBefore);
        store.Explain(task, $"{activity} failed, trying again in {delay.TotalSeconds:0} s", error);
    }
}
