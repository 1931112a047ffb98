using Cluster.Model.Encryption;

namespace Cluster.Control.Encryption;

/// <summary>Keeps nodes that cannot encrypt out of the way of a cluster that encrypts its traffic.</summary>
internal static class EncryptionChecks
{
    private const int MaxNamed = 10;

    /// <summary>Refuses to turn encryption on unless every node can follow, even one that is down.</summary>
    public static ClusterError? CheckUpdate(StoreView view, ClusterRecord cluster, ClusterSpec spec)
    {
        if (!spec.EncryptsTraffic || cluster.Spec.EncryptsTraffic)
            return null;
        if (cluster.FeatureLevel < FeatureLevels.Third)
            return FeatureLevels.TooLow("traffic cannot be encrypted");
        string[] unable =
        [
            .. from node in view.Nodes
            where !node.Status.HasLeft
            let obstacle = EncryptionProgress.FindObstacle(node)
            where obstacle is not null
            select $"{node.Name} ({obstacle})",
        ];
        if (unable.Length == 0)
            return null;
        string names = string.Join(", ", unable.Order(StringComparer.Ordinal).Take(MaxNamed));
        string others = unable.Length > MaxNamed ? $" and {unable.Length - MaxNamed} others" : "";
        return ClusterError.FailedPrecondition(
            $"these nodes cannot encrypt traffic: {names}{others}; upgrade or repair them, "
                + "or remove them with 'cluster node rm'"
        );
    }

    /// <summary>
    /// Refuses the join or the session of an older agent. It would ignore the setting, and forward the packets of
    /// clients in clear.
    /// </summary>
    public static ClusterError? CheckAgent(StoreView view, NodeDescription description)
    {
        if (view.Cluster is not { NeedsWireGuard: true } || description.Encryption is not null)
            return null;
        return ClusterError.FailedPrecondition(
            "the cluster encrypts the traffic between its nodes, and this node's clusterd is too old for that: "
                + "upgrade it"
        );
    }

    /// <summary>Returns why the node must get no tasks, or null if it may.</summary>
    public static string? FindObstacle(StoreView view, NodeRecord node) =>
        view.Cluster is { NeedsWireGuard: true } ? EncryptionProgress.FindObstacle(node) : null;
}
