using Cluster.Control.Scheduler;

namespace Cluster.Control.Orchestrator;

/// <summary>
/// Whether a service has reached the spec that a deployment gave it. The rules are those by which the command line
/// waits, so that the history agrees with the command's exit code.
/// </summary>
/// <param name="State">Deploying, Succeeded or Failed.</param>
/// <param name="Reason">Why the service failed. After a success, what could not be verified, if anything.</param>
/// <param name="DecidedAt">When the service counts as succeeded if nothing changes until then.</param>
public readonly record struct ServiceOutcome(ReleaseState State, string Reason = "", ClusterTime? DecidedAt = null)
{
    /// <summary>The number of quick exits in a row from which a task counts as a crash loop.</summary>
    private const int CrashLoopExits = 5;

    /// <summary>How long a task without a health check must run. One that exits at once has not succeeded.</summary>
    private static readonly TimeSpan StableFor = TimeSpan.FromSeconds(2);

    private static readonly ServiceOutcome Pending = new(ReleaseState.Deploying);
    private static readonly ServiceOutcome Succeeded = new(ReleaseState.Succeeded);

    /// <param name="since">When the deployment began. Updates that were rolled back before then do not count.</param>
    public static ServiceOutcome Of(StoreView view, ServiceRecord service, ClusterTime since, ClusterTime now)
    {
        bool hasNothingToRun = service.IsRunSkipped || service.Job is { Run: 0 };
        if (service.Removing || service.Spec.Schedule is not null || hasNothingToRun)
        {
            return Succeeded;
        }

        if (service.Gate is { HasFailed: true } gate)
        {
            return Failure(service, gate.DescribeFailure());
        }

        ServiceOutcome outcome = OfUpdate(service, since) ?? OfTasks(view, service, now);
        if (outcome == Succeeded && service.Update is { Warning.Length: > 0 } update && update.CompletedAt >= since)
        {
            return outcome with { Reason = $"service {service.Spec.Name}: {update.Warning}" };
        }

        return outcome;
    }

    /// <summary>Returns null if no update stands in the way.</summary>
    private static ServiceOutcome? OfUpdate(ServiceRecord service, ClusterTime since) =>
        service.Update switch
        {
            { IsPausedOnRequest: true } => Pending,
            { IsPaused: true } update => Failure(service, update.Message),
            { State: UpdateState.RollbackStarted or UpdateState.RollbackCompleted, IsCatchingUp: false } update
                when update.StartedAt >= since => Failure(service, update.Message),
            { IsGoingOn: true } => Pending,
            _ => null,
        };

    private static ServiceOutcome OfTasks(StoreView view, ServiceRecord service, ClusterTime now)
    {
        ServiceSlots slots = new();
        slots.Read(view, service);
        int done = 0;
        bool hasRunningTask = false;
        ClusterTime stableAt = default;
        foreach (TaskRecord task in slots.Taken.Where(task => Counts(view, service, task)))
        {
            if (IsDone(service, task))
            {
                done++;
                hasRunningTask |= task.Status.State == TaskState.Running;
                ClusterTime taskStableAt = StableAt(service, task);
                stableAt = taskStableAt > stableAt ? taskStableAt : stableAt;
            }
            else if (task.IsOver)
            {
                return Failure(service, $"a task has ended and is not restarted: {DescribeEnd(task)}");
            }
            else if (task.EndedBefore >= CrashLoopExits)
            {
                return Failure(service, "its tasks keep exiting");
            }
        }

        if (done < CountWanted(view, service))
        {
            return Pending;
        }

        if (service.FirstResponse is not null && hasRunningTask)
        {
            return FirstResponseCheck.FailureOf(service) is { } failure ? Failure(service, failure) : Pending;
        }

        return stableAt <= now ? Succeeded : Pending with { DecidedAt = stableAt };
    }

    /// <summary>Tasks of earlier runs of a job, and those of a global service on unavailable nodes, do not count.</summary>
    private static bool Counts(StoreView view, ServiceRecord service, TaskRecord task)
    {
        if (service.Job?.Includes(task) == false)
        {
            return false;
        }

        return task.SlotNode.IsNone || view.GetNode(task.SlotNode)?.IsAvailable() == true;
    }

    private static bool IsDone(ServiceRecord service, TaskRecord task)
    {
        if (task.Status.State == TaskState.Complete && service.Spec.Mode.IsJob())
        {
            return true;
        }

        if (service.Spec.Mode.IsJob() || task.Template != service.Template)
        {
            return false;
        }

        return task.Status.State == TaskState.Complete
            ? service.Spec.Restart.Condition != RestartCondition.Any
            : task is { DesiredState: TaskState.Running, Status.State: TaskState.Running };
    }

    private static ClusterTime StableAt(ServiceRecord service, TaskRecord task)
    {
        bool wasMonitored = service.Update is { CompletedAt: var completed } && completed >= task.Status.Since;
        bool isProven =
            task.Status.State == TaskState.Complete || task.Status.Message == Model.Objects.TaskStatus.Healthy;
        return wasMonitored || isProven ? default : task.Status.Since + StableFor;
    }

    private static int CountWanted(StoreView view, ServiceRecord service)
    {
        if (!service.Spec.Mode.IsGlobal())
        {
            return service.Spec.Replicas;
        }

        PlacementConstraints constraints = PlacementConstraints.Of(service.Spec.Placement);
        return view.Nodes.Count(node => node.IsAvailable() && GlobalOrchestrator.IsWanted(service, constraints, node));
    }

    private static string DescribeEnd(TaskRecord task) =>
        task.Status.Error.Length > 0 ? task.Status.Error : task.Status.State.ToString().ToLowerInvariant();

    private static ServiceOutcome Failure(ServiceRecord service, string reason) =>
        new(ReleaseState.Failed, $"service {service.Spec.Name}: {reason}");
}
