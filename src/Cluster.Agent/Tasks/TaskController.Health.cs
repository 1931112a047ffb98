using Cluster.Agent.Runtime;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>Checks the health of running containers, beside the operation that waits for their end. Between two checks is only a time.</summary>
internal sealed partial class TaskMachine
{
    private readonly TaskTimers _checks = new();

    private void WatchHealth(HeldTask task, ClusterTime startedAt, ClusterTime now)
    {
        if (task.HealthPlan is not { } plan || task.Health is not null || task.IsEnding) return;
        task.Health = new HealthWatch(plan, startedAt);
        PlanCheck(task, now);
    }

    private void PlanCheck(HeldTask task, ClusterTime now) => _checks.Set(task.Id, task.Health!.NextAt(IsStarting(task), now));

    private void BeginChecks(ClusterTime now)
    {
        while (_checks.TryTakeDue(now, out TaskId taskId))
        {
            if (ledger.Find(taskId) is not { Health: { } health } task) continue;
            health.Begin(++_lastOperationId, now);
            TaskOperation check = health.Plan.IsOfPorts ? new TaskOperation.FindOpen(PortsOf(task)) : new TaskOperation.Check(health.Plan);
            step.Do(new AgentEffect.StartOperation(taskId, health.CheckId, check));
        }
    }

    /// <summary>The task ends, or has ended.</summary>
    private void EndChecks(HeldTask task)
    {
        _checks.Clear(task.Id);
        if (task.Health is { CheckId: > 0 } health) step.Do(new AgentEffect.CancelOperation(task.Id, health.CheckId));
        task.Health = null;
    }

    private void CheckEnded(HeldTask task, HealthWatch health, OperationOutcome outcome, ClusterTime now)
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
                ledger.Enter(task, task.Status.State, TaskStatus.Unhealthy, now, task.Verdict, pid: task.Status.Pid);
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

    private void LookedForPorts(HeldTask task, HealthWatch health, OperationOutcome outcome, ClusterTime now)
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
        string error = $"listened on no published port in its first {health.Plan.StartPeriod.TotalSeconds:0} s: clients are refused until it does";
        EnterRunning(task, task.Status.Pid, now, isOpen ? "" : error);
    }

    private void EnterRunning(HeldTask task, int pid, ClusterTime now, string error = "") =>
        ledger.Enter(task, TaskState.Running, "started", now, error, pid: pid);

    private void SayHowItStarts(HeldTask task, HealthWatch health, HealthResult result, ClusterTime now)
    {
        // The explanation is not told each time: managers store it.
        if (result.IsHealthy) ledger.Enter(task, TaskState.Running, TaskStatus.Healthy, now, pid: task.Status.Pid);
        else if (health.Failures > 0 || task.Status.Error.Length == 0) ledger.Explain(task, HealthWatch.Starting, health.Explain(result));
    }

    private static bool IsStarting(HeldTask task) => task.Status.State < TaskState.Running;
}
