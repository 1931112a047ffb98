using Cluster.Agent.Runtime;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Runs the health checks of running containers, concurrently with the operation that waits for their exit. Between two
/// checks only a timer is pending.
/// </summary>
internal sealed partial class TaskController
{
    private readonly TaskTimers _checks = new();

    private void WatchHealth(StoredTask task, ClusterTime startedAt, ClusterTime now)
    {
        if (task.HealthPlan is not { } plan || task.Health is not null || task.IsEnding) return;
        task.Health = new HealthMonitor(plan, startedAt);
        PlanCheck(task, now);
    }

    private void PlanCheck(StoredTask task, ClusterTime now) => _checks.Set(task.Id, task.Health!.NextAt(IsStarting(task), now));

    private void BeginChecks(ClusterTime now)
    {
        while (_checks.TryTakeDue(now, out TaskId taskId))
        {
            if (store.Find(taskId) is not { Health: { } health } task) continue;
            health.Begin(++_lastOperationId, now);
            TaskOperation check = health.Plan.IsOfPorts ? new TaskOperation.FindOpen(PortsOf(task)) : new TaskOperation.Check(health.Plan);
            step.Do(new AgentEffect.StartOperation(taskId, health.CheckId, check));
        }
    }

    /// <summary>Called when the task is ending or has ended.</summary>
    private void EndChecks(StoredTask task)
    {
        _checks.Clear(task.Id);
        if (task.Health is { CheckId: > 0 } health) step.Do(new AgentEffect.CancelOperation(task.Id, health.CheckId));
        task.Health = null;
    }

    private void CheckEnded(StoredTask task, HealthMonitor health, OperationOutcome outcome, ClusterTime now)
    {
        if (health.Plan.IsOfPorts)
        {
            LookedForPorts(task, health, outcome, now);
            return;
        }

        if (outcome is OperationOutcome.Checked { Result: { } result })
        {
            if (health.End(result, IsStarting(task)))
            {
                task.Verdict = $"{TaskStatus.Unhealthy}: {health.Explain(result)}";
                store.Enter(task, task.Status.State, TaskStatus.Unhealthy, now, task.Verdict, pid: task.Status.Pid);
                Advance(task, now);
                return;
            }

            if (IsStarting(task)) SayHowItStarts(task, health, result, now);
        }
        else
        {
            health.End(); // the node's trouble, not the container's
        }

        PlanCheck(task, now);
    }

    private void LookedForPorts(StoredTask task, HealthMonitor health, OperationOutcome outcome, ClusterTime now)
    {
        health.End();
        bool isOpen = outcome is OperationOutcome.Checked { Result.IsHealthy: true };
        if (!isOpen && health.IsInStartPeriod(now))
        {
            PlanCheck(task, now);
            return;
        }

        EndChecks(task);
        task.HealthPlan = null;
        string error = $"listened on no published or routed port in its first {health.Plan.StartPeriod.TotalSeconds:0} s: "
            + "clients are refused until it does";
        EnterRunning(task, task.Status.Pid, now, isOpen ? "" : error);
    }

    private void EnterRunning(StoredTask task, int pid, ClusterTime now, string error = "") =>
        store.Enter(task, TaskState.Running, "started", now, error, pid: pid);

    private void SayHowItStarts(StoredTask task, HealthMonitor health, HealthResult result, ClusterTime now)
    {
        // The explanation is not reported for every check, because the managers store each report.
        if (result.IsHealthy) store.Enter(task, TaskState.Running, TaskStatus.Healthy, now, pid: task.Status.Pid);
        else if (health.Failures > 0 || task.Status.Error.Length == 0) store.Explain(task, TaskStatus.AwaitingHealth, health.Explain(result));
    }

    private static bool IsStarting(StoredTask task) => task.Status.State < TaskState.Running;
}
