namespace Cluster.Control.Volumes;

/// <summary>
/// Releases the volume data that a service waits for, so that its tasks start elsewhere. Only slots that are waiting
/// now are affected, so the request loses nothing while all tasks run.
/// </summary>
internal static class VolumeRelease
{
    /// <summary>Returns the claims to write.</summary>
    public static Result<IReadOnlyList<VolumeClaim>> Find(WorkingTransaction transaction, ServiceRecord service)
    {
        if (!VolumeClaims.AreKept(transaction))
            return FeatureLevels.TooLow("no service waits for volumes");
        List<VolumeClaim> released = [];
        foreach (IGrouping<int, TaskRecord> slot in transaction.TasksOfService(service.Id).Where(static task => task.IsCurrent())
            .GroupBy(static task => task.Slot))
        {
            // The waiting task's predecessor may still run; it is stopped once the new task no longer waits.
            if (slot.FirstOrDefault(static task => task.NodeId.IsNone && task.SlotNode.IsNone) is not { } waiting) continue;
            if (transaction.GetTemplate(waiting.Template) is not { } template) continue;
            ServiceVolumes volumes = new(service, template, slot.Key);
            if (!VolumeAffinity.Of(transaction, service, volumes, slot.Key).IsBound) continue;
            foreach (string volume in volumes.All)
            {
                VolumeClaimKey key = new(service.Spec.Name, slot.Key, volume);
                VolumeClaim claim = transaction.GetVolumeClaim(key) ?? new(key, default, transaction.Now);
                released.Add(VolumeClaims.Released(transaction, claim, transaction.Now));
            }
        }

        return released.Count > 0 ? released : ClusterError.FailedPrecondition(
            $"no task of service {service.Spec.Name} waits for a node with its volumes, so there is nothing to release");
    }
}
