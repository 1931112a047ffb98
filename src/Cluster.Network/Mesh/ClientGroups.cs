namespace Cluster.Network.Mesh;

/// <summary>
/// Assigns clients, by a hash of their address, to the tasks behind a port with client affinity. Every node computes
/// the same result, and adding or removing a task moves only that task's clients (rendezvous hashing). Pure.
/// </summary>
internal static class ClientGroups
{
    /// <summary>Enough groups to spread clients about evenly over a hundred tasks.</summary>
    private const int Count = 1024;

    /// <summary>Returns an address for each group, or an empty list if there is no choice.</summary>
    public static ValueList<IPAddress> Divide(IReadOnlyList<TaskEndpoint> tasks, Func<TaskEndpoint, IPAddress> addressOf) => tasks.Count < 2
        ? []
        : Enumerable.Range(0, Count).Select(group => addressOf(tasks.MaxBy(task => Weight(task.Id, (ulong)group))!)).ToValueList();

    /// <summary>A pseudo-random weight that is the same on every node: the last step of SplitMix64.</summary>
    private static ulong Weight(TaskId task, ulong group)
    {
        ulong x = unchecked((ulong)task.Value ^ (ulong)(task.Value >> 64) ^ (group * 0x9e3779b97f4a7c15));
        x = unchecked((x ^ (x >> 30)) * 0xbf58476d1ce4e5b9);
        x = unchecked((x ^ (x >> 27)) * 0x94d049bb133111eb);
        return x ^ (x >> 31);
    }
}
