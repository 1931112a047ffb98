namespace Cluster.Control.Volumes;

/// <summary>Compares what nodes report with the data that is expected of them.</summary>
internal static class ReportedVolumes
{
    /// <summary>Returns the volume of this name that the node has, or null.</summary>
    public static HeldVolume? LiveVolume(this NodeRecord node, string name) => node.Description.Inventory.Live(name);

    /// <summary>Returns the node's entry for a volume and its id, of any kind and generation, or null.</summary>
    public static HeldVolume? EntryFor(this NodeRecord node, string name, VolumeIdentity identity) =>
        identity.IsNone
            ? null
            : node.Description.Inventory.Named(name).FirstOrDefault(held => held.Identity.Id == identity.Id);

    public static bool IsMember(this NodeRecord? node) => node is { Status.HasLeft: false };

    /// <summary>Returns the nodes that may have newer data than a recovered cluster knows of.</summary>
    public static IEnumerable<NodeRecord> UnheardNodes(StoreView view) =>
        view.Nodes.Where(static node => node.Status is { IsUnheard: true, HasLeft: false });

    public static DataState StateOf(StoreView view, ClaimedVolume volume)
    {
        if (view.GetNode(volume.NodeId) is not { Status.HasLeft: false } node)
        {
            return DataState.NodeGone;
        }

        if (node.Status.IsUnheard || volume.IsInTransit)
        {
            return DataState.Unknown;
        }

        if (node.LiveVolume(volume.Name) is not { } live)
        {
            bool isMissing = !volume.IsNew && IsCertainlyAbsent(node.Description, volume);
            return isMissing ? DataState.Missing : DataState.Unknown;
        }

        if (live.Identity.Satisfies(volume.Identity))
        {
            return DataState.Present;
        }

        return live.Identity.Id == volume.Identity.Id ? DataState.Older : DataState.Different;
    }

    private static bool IsCertainlyAbsent(NodeDescription node, ClaimedVolume volume)
    {
        if (node.IdentifiesVolumes)
        {
            // Nodes do not report anonymous volumes, which a service can nevertheless mount by name.
            bool mayBeAnonymous = AnonymousVolume.IsGenerated(volume.Name);
            return !node.Inventory.IsIncomplete && !(mayBeAnonymous && volume.Identity.IsNone);
        }

        // An older agent reports only names, and late. They are exact only in the first report after a recovery.
        return volume.IsUnconfirmed && node.Lacks(volume.Name);
    }
}

/// <summary>Whether a node has the data that is expected of it.</summary>
internal enum DataState
{
    /// <summary>Its report does not say. The node still checks before it mounts the volume.</summary>
    Unknown,
    Present,
    Missing,

    /// <summary>It has an earlier generation of the volume.</summary>
    Older,

    /// <summary>It has another volume of the same name.</summary>
    Different,

    /// <summary>It has left the cluster or was removed.</summary>
    NodeGone,
}
