namespace Cluster.Control.Orchestrator;

/// <summary>Keeps as many slots as a replicated service has replicas, using the lowest free numbers first.</summary>
internal static class ReplicatedOrchestrator
{
    /// <summary>Returns false if the budget ran out before the work was done.</summary>
    public static bool Reconcile(
        WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, ReconcileContext context) =>
        taken.Count <= service.Spec.Replicas
            ? Fill(transaction, service, taken, context)
            : Empty(transaction, service, taken, context);

    /// <summary>
    /// Adds slots behind the last one, without reading the others. The caller knows that all up to that one are taken.
    /// </summary>
    /// <returns>The last slot afterwards.</returns>
    public static int Append(ServiceRecord service, int last, ReconcileContext context)
    {
        SlotStart start = new(service.Template, Waits: false);
        while (last < service.Spec.Replicas && context.HasRoom(1)) SlotChanges.Take(service, ++last, default, isFurther: true, start, context);
        return last;
    }

    /// <summary>Whether all that the service lacks are slots behind the taken ones, which depend on nothing else.</summary>
    public static bool OnlyGrows(ServiceRecord service, IReadOnlyList<TaskRecord> taken) =>
        service is { Spec: { Mode: ServiceMode.Replicated, DependsOn.IsEmpty: true }, Update: null or { Trial: null, IsGoingOn: false }, Gate: null }
        && taken.Count > 0 && taken[^1].Slot == taken.Count && taken.Count < service.Spec.Replicas;

    private static bool Fill(StoreView view, ServiceRecord service, IReadOnlyList<TaskRecord> taken, ReconcileContext context)
    {
        int missing = service.Spec.Replicas - taken.Count;
        if (missing == 0) return true;
        int next = taken.Count > 0 && taken[^1].Slot == taken.Count ? taken.Count : 0; // then there is no gap to look for
        SlotStart start = DependencyGates.StartOf(view, service, taken);
        for (int slot = next + 1; missing > 0; slot++)
        {
            if (next < taken.Count && taken[next].Slot == slot)
            {
                next++;
                continue;
            }

            if (!context.HasRoom(1)) return false;
            SlotChanges.Take(service, slot, default, taken.Count > 0, start, context);
            missing--;
        }

        return true;
    }

    private static bool Empty(WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, ReconcileContext context)
    {
        // Operators remove the highest member from the application first.
        IEnumerable<int> slots = service.Spec.HasMembers()
            ? [.. taken.Skip(service.Spec.Replicas).Select(static task => task.Slot).Reverse()]
            : ScaleDownOrder.SlotsToRemove(taken, taken.Count - service.Spec.Replicas);
        foreach (int slot in slots)
        {
            if (!SlotChanges.GiveUp(transaction, service, slot, context)) return false;
        }

        return true;
    }
}
