namespace Cluster.Control.Allocation;

/// <summary>
/// The numbers by which packets between nodes are told apart. A number is not given again soon: a node that was cut off may still run containers on a
/// network that was removed, and they are not to meet those of a new one.
/// </summary>
internal static class VniPool
{
    /// <summary>Of the ingress network; Swarm's first.</summary>
    public const int Ingress = 4096;

    /// <summary>A VNI has 24 bits.</summary>
    private const int Count = (1 << 24) - 1 - Ingress;

    /// <summary>Versions only grow, so the number that belongs to one comes back after 16 million changes.</summary>
    public static int Next(WorkingTransaction transaction)
    {
        for (ulong version = transaction.NextVersion; ; version++)
        {
            int vni = Ingress + 1 + (int)(version % Count);
            if (transaction.FindNetworkByVni(vni) is null) return vni;
        }
    }
}
