namespace Cluster.Control.Allocation;

/// <summary>Ports of its node and addresses that a task has for itself. It gives them back in the transaction that ends or deletes it.</summary>
internal static class TaskClaims
{
    /// <summary>Rows that giving all back deletes at most.</summary>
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
