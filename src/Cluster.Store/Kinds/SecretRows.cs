using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>The table of secrets and configs.</summary>
internal static class SecretRows
{
    public static readonly KeyIndex<PairKey<int, NameKey>, SecretRecord> ByName = new(
        static row => row.IsReplaced ? null : NameOf(row.Kind, row.Name), isUnique: true);

    /// <summary>Indexes the replaced revisions, to which no name resolves any more.</summary>
    public static readonly KeyIndex<SecretId, SecretRecord> Replaced = new(static row => row.IsReplaced ? row.Id : null);

    public static readonly RowKind<SecretId, SecretRecord> Kind = new(Table.Secrets, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByName, Replaced],
    };

    /// <summary>Names are unique within a kind.</summary>
    public static PairKey<int, NameKey> NameOf(SecretKind kind, string name) => new((int)kind, new(name));
}
