using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

internal static class NodeRows
{
    public static readonly KeyIndex<DigestKey, NodeRecord> ByPublicKey = new(
        static row => row.Certificate.PublicKeyDigest.IsDefaultOrEmpty ? null : new(row.Certificate.PublicKeyDigest), isUnique: true);

    /// <summary>
    /// Indexes nodes by name, except those that NodeNameLoop has yet to name. It ignores case, as constraints do.
    /// </summary>
    public static readonly KeyIndex<NameKey, NodeRecord> ByName = new(
        static row => row.Spec.Name.Length == 0 ? null : KeyOf(row.Spec.Name), isUnique: true);

    /// <summary>Indexes the nodes that have announced themselves as members of the Raft group.</summary>
    public static readonly KeyIndex<NodeId, NodeRecord> Managers = new(static row => row.Manager is null ? null : row.Id);

    public static readonly RowKind<NodeId, NodeRecord> Kind = new(Table.Nodes, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Stamp = WithSpecVersion,
        Indexes = [ByPublicKey, ByName, Managers],
    };

    public static NameKey KeyOf(string name) => new(name.ToUpperInvariant());

    /// <summary>Commands and several loops change the spec of a node, and none of them may forget this.</summary>
    private static NodeRecord WithSpecVersion(WorkingTransaction transaction, NodeRecord node, NodeRecord before) =>
        transaction.Cluster is { FeatureLevel: >= FeatureLevels.Fourth }
            ? node with { SpecVersion = node.Spec == before.Spec ? before.SpecVersion : transaction.NextVersion }
            : node;
}
