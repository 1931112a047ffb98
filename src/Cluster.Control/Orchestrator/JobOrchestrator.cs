namespace Cluster.Control.Orchestration;

/// <summary>
/// The slots of a replicated job: one for each task that is to succeed. A run takes them from the first on, as many at a time as it may, and where a
/// task has ended for good the slot stays as it is until the next run.
/// </summary>
internal static class JobSlots
{
    /// <summary>False: the budget ended before all was done.</summary>
    public static bool Reconcile(
        WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, DecisionContext context)
    {
        int wanted = service.Spec.Replicas;
        foreach (TaskRecord surplus in taken.Where(task => task.Slot > wanted))
        {
            if (!SlotChanges.GiveUp(transaction, service, surplus.Slot, context)) return false;
        }

        return service.Job is not { Run: > 0 } || Begin(transaction, service, taken, context);
    }

    private static bool Begin(WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, DecisionContext context)
    {
        // What still goes on of the run before, or stops, has its place among those that may run.
        HashSet<int> going = [.. transaction.TasksOfService(service.Id).Where(task => task.IsGoing(transaction)).Select(static task => task.Slot)];
        int free = service.Spec.MaxConcurrent == 0 ? int.MaxValue : service.Spec.MaxConcurrent - going.Count;
        bool waits = SlotChanges.MustWait(service, taken.Where(task => JobRuns.IsOfPresent(service, task)));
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
                SlotReplacement.Retire(last, context);

                // What had no place, or has ended and only waited for another try, makes room at once, for another look.
                if (!last.HoldsNode()) (free, isDone) = (free + 1, false);
                continue;
            }

            if (!context.HasRoom(SlotReplacement.Rows)) return false;
            if (last is null) SlotChanges.Take(service, slot, default, isFurther: false, waits, context);
            else SlotReplacement.ToNewRun(transaction, service, last, context);
            if (!isGoing) free--;
        }

        return isDone;
    }
}
