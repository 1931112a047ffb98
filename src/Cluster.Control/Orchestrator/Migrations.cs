namespace Cluster.Control.Orchestrator;

/// <summary>
/// The rules for migrations: services whose completion another service waits for. A migration is a job, or a service
/// that is not restarted after it has succeeded.
/// </summary>
internal static class Migrations
{
    private const string SkipReason = "a rollback does not run migrations";

    /// <summary>Whether a service of the stack waits for this one to complete. Scheduled jobs run by their schedule.</summary>
    public static bool IsOne(StackSpec stack, ServiceSpec service)
    {
        ServiceDependency completion = new(service.Name, DependencyCondition.Completed);
        return service.Schedule is null && stack.Services.Any(other => other.DependsOn.Contains(completion));
    }

    /// <summary>Returns the migrations that a service waits for, also by way of other services, nearest first.</summary>
    public static IEnumerable<ServiceRecord> AwaitedBy(StoreView view, ServiceRecord service)
    {
        HashSet<ServiceId> visited = [service.Id];
        Queue<ServiceRecord> open = new([service]);
        while (open.TryDequeue(out ServiceRecord? next))
        {
            foreach (ServiceDependency dependency in next.Spec.DependsOn)
            {
                if (view.FindServiceByName(dependency.Service) is not { } other)
                {
                    continue;
                }

                if (dependency.Condition == DependencyCondition.Completed)
                {
                    yield return other;
                }

                if (visited.Add(other.Id))
                {
                    open.Enqueue(other);
                }
            }
        }
    }

    public static bool HasCompleted(StoreView view, ServiceRecord migration) =>
        Dependencies.Holds(view, new ServiceDependency(migration.Spec.Name, DependencyCondition.Completed));

    /// <summary>Returns why the migration will not complete unless it runs again, or null.</summary>
    /// <param name="since">A rollback from this time on is a failure: it is the old version that completes then.</param>
    public static string? FindFailure(StoreView view, ServiceRecord migration, ClusterTime since)
    {
        if (migration.Update is { IsRollback: true } rollback && rollback.StartedAt >= since)
        {
            return rollback.Message;
        }

        return FindFailure(view, migration);
    }

    /// <summary>Returns why the migration's last attempt failed, or null if it has completed or may still do so.</summary>
    public static string? FindFailure(StoreView view, ServiceRecord migration)
    {
        if (migration.Update is { IsGoingOn: true } || HasCompleted(view, migration))
        {
            return null;
        }

        ServiceSlots slots = new();
        slots.Read(view, migration);
        if (migration.Job is { } job)
        {
            // The history lags behind a task that replaces one on a lost node.
            bool isOver = JobRuns.IsOver(view, migration, slots.Taken);
            return isOver && job.Present is { State: JobRunState.Failed } run ? OrFailed(run.Message) : null;
        }

        TaskRecord? failed = slots.Taken.FirstOrDefault(task =>
            !task.IsCurrent() && task.Template == migration.Template && task.Status.State != TaskState.Complete
        );
        return failed is null ? null : OrFailed(failed.Status.Error);
    }

    /// <summary>Returns the migration with its spec kept, but with nothing left to run or to wait for.</summary>
    public static ServiceRecord Skip(
        WorkingTransaction transaction,
        ServiceRecord migration,
        string reason = SkipReason
    ) =>
        migration with
        {
            IsRunSkipped = true,
            Gate = null,
            Update = null,
            Job = migration.Job is { } job ? JobHistory.CallOff(transaction, job, reason) : null,
        };

    /// <summary>
    /// Stops the tasks of a migration that was skipped, and keeps their logs. Returns false if the budget ran out.
    /// </summary>
    public static bool Stop(WorkingTransaction transaction, ServiceRecord migration, ReconcileContext context)
    {
        foreach (TaskRecord task in transaction.TasksOfService(migration.Id).ToArray())
        {
            // A service gives its slots up, so that it fills them again when it next changes.
            bool mustStop = migration.Job is null ? task.TakesSlot() : task.IsCurrent();
            if (!mustStop)
            {
                continue;
            }

            if (!context.HasRoom(1))
            {
                return false;
            }

            if (migration.Job is null)
            {
                context.Put(task, task with { DesiredState = TaskState.Remove, IsKept = true });
            }
            else
            {
                TaskReplacement.Retire(task, context);
            }
        }

        return true;
    }

    private static string OrFailed(string reason) => reason.Length > 0 ? reason : "its task did not succeed";
}
