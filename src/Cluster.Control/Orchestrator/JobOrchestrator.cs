namespace Cluster.Control.Orchestrator;

/// <summary>
/// Manages the slots of a replicated job, one for each task that must succeed. A run fills them in order, up to its
/// concurrency limit. A slot whose task has finally terminated stays unchanged until the next run.
/// </summary>
internal static class JobOrchestrator
{
    /// <summary>Returns false if the budget ran out before the work was done.</summary>
    public static bool Reconcile(
        WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, ReconcileContext context)
    {
        int wanted = service.Spec.Replicas;
        foreach (TaskRecord surplus in taken.Where(task => task.Slot > wanted))
        {
            if (!SlotChanges.GiveUp(transaction, service, surplus.Slot, context)) return false;
        }

        return service.Job is not { Run: > 0 } || Begin(transaction, service, taken, context);
    }

    private static bool Begin(WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, ReconcileContext context)
    {
        // Tasks of the previous run that are still running or stopping count towards the concurrency limit.
        HashSet<int> going = [.. transaction.TasksOfService(service.Id).Where(task => task.IsGoing(transaction)).Select(static task => task.Slot)];
        int free = service.Spec.MaxConcurrent == 0 ? int.MaxValue : service.Spec.MaxConcurrent - going.Count;
        SlotStart start = DependencyGates.StartOf(transaction, service, taken.Where(task => JobRuns.IsOfPresent(service, task)));
        int next = 0;
        bool isDone = true;
        for (int slot = 1; slot <= service.Spec.Replicas; slot++)
        {
            TaskRecord? last = next < taken.Count && taken[next].Slot == slot ? taken[next++] : null;
            if (last is not null && JobRuns.IsOfPresent(service, last)) continue;

            bool isGoing = going.Contains(slot);
            if (isGoing ? free < 0 : free <= 0)
            {
                if (last?.IsCurrent() != true) continue;
                if (!context.HasRoom(1)) return false;
                TaskReplacement.Retire(last, context);

                // A task that was unassigned, or had exited and only awaited a retry, frees its place at once, so
                // reconcile again.
                if (!last.HoldsNode()) (free, isDone) = (free + 1, false);
                continue;
            }

            if (!context.HasRoom(TaskReplacement.Rows)) return false;
            if (last is null) SlotChanges.Take(service, slot, default, isFurther: false, start, context);
            else TaskReplacement.ToNewRun(transaction, service, last, context);
            if (!isGoing) free--;
        }

        return isDone;
    }
}
