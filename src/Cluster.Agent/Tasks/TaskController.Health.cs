using Cluster.Agent.Runtime;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.Tasks;

/// <summary>
/// Runs the health, readiness and primary checks of containers, beside the operation that waits for their exit. Between two
/// checks only a timer is pending.
/// </summary>
internal sealed partial class TaskController
{
    private const string NotReady = "not ready";

    /// <summary>An unhealthy task stops waiting for its turn if no leader has heard of it for this long.</summary>
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(30);

    private readonly TaskTimers _checks = new();

    /// <summary>Whether the managers of the last session decide when an unhealthy task is restarted.</summary>
    public bool LeaderOrdersRestarts { get; set; }

    private void EnterStarted(StoredTask task, int pid, ClusterTime now)
    {
        if (task.HealthPlan is { IsOfPorts: true }) Await(TaskStatus.Opening, TaskCause.AwaitingPort);
        else if (task.HealthPlan is not null) Await(TaskStatus.AwaitingHealth, TaskCause.AwaitingHealth);
        else if (task.ReadinessPlan is not null) Await(NotReady, TaskCause.NotReady);
        else EnterRunning(task, pid, now);

        void Await(string message, TaskCause cause)
        {
            if (task.IsRestarting) store.Enter(task, TaskState.Running, message, now, pid: pid, cause: TaskCause.Restarting);
            else store.Enter(task, TaskState.Starting, message, now, pid: pid, cause: cause);
        }
    }

    /// <summary>After a restart of the agent, the checks continue from the task's stored status.</summary>
    private void WatchHealth(StoredTask task, ClusterTime startedAt, ClusterTime now)
    {
        if (task.Checks.Any() || task.IsEnding) return;
        TaskStatus status = task.Status;
        bool hasRun = status.State == TaskState.Running && !task.IsRestarting;
        if (task.HealthPlan is { } health) task.Health = Resume(health, hasRun || status.Cause == TaskCause.NotReady, TaskCause.AwaitingRestart);
        if (task.ReadinessPlan is { } readiness) task.Readiness = Resume(readiness, status.IsReady, TaskCause.NotReady);
        if (HealthCheckConfig.OfPrimaryCheck(task.Assignment?.Template) is { } primary) task.Primary = new(primary, startedAt);
        foreach (HealthMonitor check in task.Checks) PlanCheck(task, check, now);

        HealthMonitor Resume(HealthCheckConfig plan, bool hasPassed, TaskCause failing) => new(plan, startedAt)
        {
            HasPassed = hasPassed,
            Error = status.Cause == failing && status.Error.Length > 0 ? status.Error : null,
            FailingSince = now,
        };
    }

    private void PlanCheck(StoredTask task, HealthMonitor check, ClusterTime now)
    {
        check.DueAt = check.NextAt(!check.HasPassed, now);
        SetCheckTimer(task);
    }

    private void SetCheckTimer(StoredTask task)
    {
        if (task.Checks.Min(static check => check.DueAt) is { } next) _checks.Set(task.Id, next);
    }

    private void BeginChecks(ClusterTime now)
    {
        while (_checks.TryTakeDue(now, out TaskId taskId))
        {
            if (store.Find(taskId) is not { } task) continue;
            foreach (HealthMonitor health in task.Checks.Where(check => check.DueAt <= now))
            {
                health.DueAt = null;
                health.Begin(++_lastOperationId, now);
                TaskOperation check = health.Plan.IsOfPorts
                    ? new TaskOperation.FindOpen(PortsOf(task))
                    : new TaskOperation.Check(health.Plan) { Ports = health == task.Readiness ? PortsOf(task) : null };
                step.Do(new AgentEffect.StartOperation(taskId, health.CheckId, check));
            }

            SetCheckTimer(task);
        }
    }

    /// <summary>Called when the task is ending or has ended.</summary>
    private void EndChecks(StoredTask task)
    {
        _checks.Clear(task.Id);
        foreach (HealthMonitor check in task.Checks.Where(static check => check.CheckId > 0))
            step.Do(new AgentEffect.CancelOperation(task.Id, check.CheckId));
        task.Health = null;
        task.Readiness = null;
        task.Primary = null;
    }

    private void CheckEnded(StoredTask task, HealthMonitor check, OperationOutcome outcome, ClusterTime now)
    {
        if (check.Plan.IsOfPorts)
        {
            LookedForPorts(task, check, outcome, now);
            return;
        }

        if (outcome is not OperationOutcome.Checked { Result: { } result }) check.End(); // the node's trouble, not the container's
        else if (check == task.Health) HealthChecked(task, check, result, now);
        else if (check == task.Primary) PrimaryChecked(task, check, result);
        else ReadinessChecked(task, check, result, now);
        if (task.Verdict is null) PlanCheck(task, check, now);
        else Advance(task, now);
    }

    private void HealthChecked(StoredTask task, HealthMonitor health, HealthResult result, ClusterTime now)
    {
        if (health.End(result, !health.HasPassed))
        {
            if (health.Error is null) health.FailingSince = now;
            health.Error ??= $"{TaskStatus.Unhealthy}: {health.Explain(result)}";
            if (WaitsForItsTurn(task, health, now)) ReportChecks(task, now);
            else Condemn(task, health.Error, now);
        }
        else if (result.IsHealthy)
        {
            Passed(task, health, now);
        }
        else if (!health.HasPassed && (health.Failures > 0 || task.Status.Error.Length == 0))
        {
            // The explanation is not reported for every check, because the managers store each report.
            store.Explain(task, TaskStatus.AwaitingHealth, health.Explain(result));
        }
    }

    private void ReadinessChecked(StoredTask task, HealthMonitor readiness, HealthResult result, ClusterTime now)
    {
        bool isFailing = readiness.End(result, !readiness.HasPassed);
        if (result.IsHealthy)
        {
            Passed(task, readiness, now);
        }
        else if (isFailing || !readiness.HasPassed)
        {
            // A start often fails with "connection refused" first, and later with the reason that matters.
            bool isNews = readiness.Error is null || (task.Status.State == TaskState.Starting && int.IsPow2(readiness.Failures));
            if (isNews) readiness.Error = $"{NotReady}: {readiness.Explain(result)}";
            ReportChecks(task, now);
        }
    }

    private void PrimaryChecked(StoredTask task, HealthMonitor primary, HealthResult result)
    {
        bool isFailing = primary.End(result, isStarting: false);
        if (result.IsHealthy || isFailing) store.SetPrimary(task, result.IsHealthy);
    }

    private void Passed(StoredTask task, HealthMonitor check, ClusterTime now)
    {
        if (check is { HasPassed: true, Error: null }) return;
        check.HasPassed = true;
        check.Error = null;
        ReportChecks(task, now);
    }

    /// <summary>Combines the results of both checks in the task's status.</summary>
    private void ReportChecks(StoredTask task, ClusterTime now)
    {
        TaskStatus status = task.Status;
        if (task.Health is { HasPassed: false }) return;
        if (task.Health?.Error is { } unhealthy)
            store.Enter(task, status.State, TaskStatus.Unhealthy, now, unhealthy, pid: status.Pid, cause: TaskCause.AwaitingRestart);
        else if (task.Readiness is { HasPassed: false } or { Error: not null })
            store.Enter(task, status.State, NotReady, now, task.Readiness.Error ?? "", pid: status.Pid, cause: TaskCause.NotReady);
        else store.Enter(task, TaskState.Running, TaskStatus.Healthy, now, pid: status.Pid, cause: TaskCause.Healthy);
    }

    /// <summary>Only the leader sees whether the other replicas fail too. A task that was never ready has nothing to lose.</summary>
    private bool WaitsForItsTurn(StoredTask task, HealthMonitor health, ClusterTime now)
    {
        if (!LeaderOrdersRestarts || task is not { Status.State: TaskState.Running, Assignment.RestartsIfUnhealthy: false }) return false;
        if (task.IsRestarting) return false;
        return store.IsReported(task) || now - health.FailingSince < LeaderTimeout;
    }

    private void Condemn(StoredTask task, string error, ClusterTime now)
    {
        task.Verdict = StopVerdict.Unhealthy(error);
        store.Enter(task, task.Status.State, TaskStatus.Unhealthy, now, error, pid: task.Status.Pid, cause: TaskCause.Unhealthy);
    }

    private void LookedForPorts(StoredTask task, HealthMonitor health, OperationOutcome outcome, ClusterTime now)
    {
        health.End();
        bool isOpen = outcome is OperationOutcome.Checked { Result.IsHealthy: true };
        if (!isOpen && health.IsInStartPeriod(now))
        {
            PlanCheck(task, health, now);
            return;
        }

        task.Health = null;
        task.HealthPlan = null;
        string error = $"listened on no published or routed port in its first {health.Plan.StartPeriod.TotalSeconds:0} s: "
            + "clients are refused until it does";
        EnterRunning(task, task.Status.Pid, now, isOpen ? "" : error);
    }

    private void EnterRunning(StoredTask task, int pid, ClusterTime now, string error = "") =>
        store.Enter(task, TaskState.Running, "started", now, error, pid: pid);
}
