namespace Cluster.Control.Allocator;

/// <summary>
/// Releases the host ports and addresses of a task, in the transaction that terminates or deletes the task.
/// </summary>
internal static class TaskClaims
{
    /// <summary>The maximum number of records that releasing all claims deletes.</summary>
    public static int CountOf(TaskRecord task) => task.HostPorts.Count + task.Addresses.Count;

    public static void Release(StoreView view, TaskRecord task, IRowWriter writer)
    {
        foreach (PortClaim claim in HostPortClaims.Of(view, task)) writer.Delete(claim);
        foreach (AttachedAddress address in task.Addresses)
        {
            if (view.GetAddressClaim(address) is { } claim && claim.Owner == task.Id.Value) writer.Delete(claim);
        }
    }
}
