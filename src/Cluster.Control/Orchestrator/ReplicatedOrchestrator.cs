namespace Cluster.Control.Orchestration;

/// <summary>As many taken slots as a replicated service wants, the lowest free numbers first.</summary>
internal static class ReplicatedSlots
{
    /// <summary>False: the budget ended before all was done.</summary>
    public static bool Reconcile(
        WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, DecisionContext context) =>
        taken.Count <= service.Spec.Replicas ? Fill(service, taken, context) : Empty(transaction, service, taken, context);

    private static bool Fill(ServiceRecord service, IReadOnlyList<TaskRecord> taken, DecisionContext context)
    {
        int missing = service.Spec.Replicas - taken.Count;
        int next = 0;
        bool waits = SlotChanges.MustWait(service, taken);
        for (int slot = 1; missing > 0; slot++)
        {
            if (next < taken.Count && taken[next].Slot == slot)
            {
                next++;
                continue;
            }

            if (!context.HasRoom(1)) return false;
            SlotChanges.Take(service, slot, default, taken.Count > 0, waits, context);
            missing--;
        }

        return true;
    }

    private static bool Empty(WorkingTransaction transaction, ServiceRecord service, IReadOnlyList<TaskRecord> taken, DecisionContext context)
    {
        foreach (int slot in ScaleDownOrder.SlotsToRemove(taken, taken.Count - service.Spec.Replicas))
        {
            if (!SlotChanges.GiveUp(transaction, service, slot, context)) return false;
        }

        return true;
    }
}
