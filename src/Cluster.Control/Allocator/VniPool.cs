namespace Cluster.Control.Allocator;

/// <summary>
/// Allocates the VXLAN network identifiers (VNIs) that separate traffic between nodes. A VNI is not reused soon: a
/// partitioned node may still run containers on a removed network, and they must not reach the containers of a new one.
/// </summary>
internal static class VniPool
{
    /// <summary>The VNI of the ingress network, which is also Swarm's first VNI.</summary>
    public const int Ingress = 4096;

    /// <summary>A VNI has 24 bits.</summary>
    private const int Count = (1 << 24) - 1 - Ingress;

    /// <summary>
    /// Derives the VNI from the store version, which only grows, so a VNI recurs after 16 million changes.
    /// </summary>
    public static int Next(WorkingTransaction transaction)
    {
        for (ulong version = transaction.NextVersion; ; version++)
        {
            int vni = Ingress + 1 + (int)(version % Count);
            if (transaction.FindNetworkByVni(vni) is null) return vni;
        }
    }
}
