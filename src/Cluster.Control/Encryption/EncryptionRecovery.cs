using Cluster.Model.Encryption;

namespace Cluster.Control.Encryption;

/// <summary>
/// Keeps traffic encrypted after the cluster was recovered from a state that is older than the setting. Only the nodes
/// know of it then, and each says so when it opens a session, before it gets any assignment of the recovered cluster.
/// </summary>
internal static class EncryptionRecovery
{
    /// <summary>Turns encryption on if the node shows that it was. Returns an error if the node must wait.</summary>
    public static ClusterError? Keep(
        WorkingTransaction transaction,
        NodeId id,
        NodeDescription description,
        Action<string> warn
    )
    {
        if (transaction.Cluster is not { } cluster || transaction.GetNode(id) is not { } node)
            return null;
        if (cluster.Spec.EncryptsTraffic && cluster.Encryption == EncryptionStage.Required)
            return null;
        if (!KnowsBetter(node, description, cluster, transaction.Incarnation))
            return null;
        if (cluster.FeatureLevel < FeatureLevels.Third)
            return FeatureLevels.TooLow("this node encrypts its traffic, and cannot return to the restored cluster");

        // The stages in between would make the nodes send in clear.
        ClusterSpec spec = cluster.Spec with { EncryptsTraffic = true };
        transaction.Put(cluster with { Spec = spec, Encryption = EncryptionStage.Required });
        warn($"Traffic encryption was turned on again, because node {node.Name} used it before the restore");
        return null;
    }

    private static bool KnowsBetter(
        NodeRecord node,
        NodeDescription description,
        ClusterRecord cluster,
        ulong incarnation
    )
    {
        ulong encrypting = description.Encryption?.EncryptingIncarnation ?? 0;
        if (encrypting == 0 || encrypting >= incarnation)
            return false;
        if (cluster.Spec.EncryptsTraffic)
            return true;

        // In both cases, a user has turned encryption off while this node was down.
        bool wasSetLater = cluster.EncryptionSetIn > encrypting;
        bool isKnownToEncrypt = node.Description.Encryption is { Stage: >= EncryptionStage.Sending };
        return !wasSetLater && !isKnownToEncrypt;
    }
}
