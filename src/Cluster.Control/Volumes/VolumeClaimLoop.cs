namespace Cluster.Control.Volumes;

/// <summary>
/// Creates the volume claims for tasks that ran before claims existed, when the cluster reaches
/// <see cref="FeatureLevels.Second"/>. Later tasks claim their volumes in the transaction that reports them as running
/// (<see cref="Dispatcher.TaskStatusUpdates"/>).
/// </summary>
internal sealed class VolumeClaimLoop : IControlLoop
{
    public void OnEvent(Change change, WorkQueue queue)
    {
        if (change is { Before: ClusterRecord before, After: ClusterRecord after }) queue.Other |= before.FeatureLevel != after.FeatureLevel;
        if (change is { Before: null, After: ServiceRecord service }) queue.Services.Add(service.Id);

        // A bind mount holds only a single replica.
        if (change is { Before: ServiceRecord was, After: ServiceRecord now } && VolumeSplit.MaxReplicasOf(now.Spec) <= 1
            && VolumeSplit.MaxReplicasOf(was.Spec) > 1 && now.Spec.Container.Mounts.Any(MountData.IsDataPath)) queue.Services.Add(now.Id);
    }

    public ReconcileResult Reconcile(WorkingTransaction transaction, WorkQueue queue, ReconcileContext context)
    {
        if (queue.Other) queue.Services.UnionWith(transaction.Services.Select(static service => service.Id));
        queue.Other = false;
        if (!VolumeClaims.AreKept(transaction)) queue.Services.Clear();
        while (queue.Services.Count > 0 && context.MayStart(1))
        {
            ServiceId id = queue.Services.Min;
            if (!Claim(transaction, id, context)) break;
            queue.Services.Remove(id);
        }

        return ReconcileResult.Done with { MoreWork = !queue.IsEmpty };
    }

    /// <summary>Returns false if the budget ran out before the work was done.</summary>
    private static bool Claim(WorkingTransaction transaction, ServiceId id, ReconcileContext context)
    {
        if (transaction.GetService(id) is not { Spec.Container.Mounts.IsEmpty: false }) return true;
        foreach (TaskRecord task in transaction.TasksOfService(id).Where(static task => task.IsCurrent()))
        {
            context.Examined(1);

            // A new leader comes here too, and must not take a claim from the data that it names.
            List<VolumeClaim> claims =
            [
                .. VolumeClaims.FindChanges(transaction, task, context.Now)
                    .Where(claim => claim.Key.IsPath || transaction.GetVolumeClaim(claim.Key) is null),
            ];
            if (!context.HasRoom(claims.Count)) return false;
            foreach (VolumeClaim claim in claims) context.Put(claim);
        }

        return true;
    }
}
