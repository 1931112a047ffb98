namespace Cluster.Control.Api;

/// <summary>Stamps revisions with their time and author.</summary>
internal static class RevisionStamps
{
    /// <summary>An author who is root on a node is stored with the node's name, because the history outlives nodes.</summary>
    public static RevisionStamp Of(WorkingTransaction transaction, int number)
    {
        RevisionStamp stamp = new(number, transaction.Now, transaction.Actor);
        if (transaction.Cluster is not { FeatureLevel: >= FeatureLevels.Third })
        {
            return stamp;
        }

        if (
            transaction.Actor.Split(':', 2) is not ["local" or "node", var text]
            || !NodeId.TryParse(text, out NodeId id)
        )
        {
            return stamp;
        }

        return stamp with
        {
            NodeName = transaction.GetNode(id)?.Spec.Name ?? "",
        };
    }
}
