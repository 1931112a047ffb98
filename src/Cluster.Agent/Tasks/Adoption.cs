using Cluster.Agent.Runtime;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Reconciles a task's stored or assigned state with what the runtime has of it. If its process may have run and is
/// gone, the task has failed.
/// </summary>
internal static class Adoption
{
    public const string Gone = "the container is gone: the machine was restarted, or something else removed it";

    public static void Adopt(StoredTask task, RuntimeTask? found, bool isCleared, TaskStore store, ClusterTime now)
    {
        switch (found?.State)
        {
            case RuntimeTaskState.Running:
                task.Presence = ContainerPresence.Started;
                task.MayRun = true;
                task.HealthPlan = found.Health;
                if (task.IsTerminal || task.Verdict is not null) break;
                AdoptRunning(task, found.Pid, store, now);
                break;
            case RuntimeTaskState.Created:
                task.Presence = ContainerPresence.Prepared;
                task.HealthPlan = found.Health;
                task.MayRun = task.Status.State >= TaskState.Starting;
                if (task.Status.State == TaskState.Running) store.Enter(task, TaskState.Failed, "lost", now, Gone);
                break;
            case RuntimeTaskState.Stopped when found.ExitCode is not null || task.Status.State >= TaskState.Starting:
                task.Presence = ContainerPresence.Started; // waiting for it gives its exit code at once
                break;
            default:
                AdoptWithoutContainer(task, hasLeftovers: found is not null, isCleared, store, now);
                break;
        }
    }

    private static void AdoptRunning(StoredTask task, int pid, TaskStore store, ClusterTime now)
    {
        TaskStatus known = task.Status;
        bool hasChecks = task.HealthPlan is not null || task.ReadinessPlan is not null;
        if (known.Cause is TaskCause.NotReady or TaskCause.AwaitingRestart or TaskCause.Healthy || (task.IsRestarting && hasChecks))
            store.Enter(task, known.State, known.Message, now, known.Error, pid: pid, cause: known.Cause);
        else if (!hasChecks || known.State == TaskState.Running) store.Enter(task, TaskState.Running, "running", now, pid: pid);
        else store.Enter(task, TaskState.Starting, TaskStatus.AwaitingHealth, now, pid: pid, cause: TaskCause.AwaitingHealth);
    }

    private static void AdoptWithoutContainer(StoredTask task, bool hasLeftovers, bool isCleared, TaskStore store, ClusterTime now)
    {
        bool mayHaveRun = task.Status.State >= TaskState.Starting && !task.IsTerminal;
        task.Presence = task.IsTerminal && isCleared ? ContainerPresence.Cleared
            : hasLeftovers || task.Status.State >= TaskState.Preparing ? ContainerPresence.Partial
            : ContainerPresence.None;
        if (mayHaveRun) store.Enter(task, TaskState.Failed, "lost", now, Gone);
    }
}
