using Cluster.Model.Volumes;

namespace Cluster.Api.Calls;

/// <summary>Applies <see cref="VolumeSplit"/> with the network shares that the nodes report.</summary>
public static class VolumeSplitCheck
{
    /// <summary>Returns the names of the service's volumes whose data splits.</summary>
    public static async Task<IReadOnlyList<string>> FindAsync(
        ClusterConnection daemon,
        ServiceSpec spec,
        CancellationToken ct
    )
    {
        // Most services need no list of nodes.
        if (VolumeSplit.Find(spec, shares: []).Count == 0)
        {
            return [];
        }

        List<V1.Node> nodes = await daemon.ListNodesAsync(ct);
        return VolumeSplit.Find(
            spec,
            nodes.SelectMany(static node => Codec.InventoryCodec.InventoryOf(node.Description ?? new()).ShareNames)
        );
    }
}
