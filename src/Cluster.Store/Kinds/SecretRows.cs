using Cluster.Store.Rows;

namespace Cluster.Store.Kinds;

/// <summary>Secrets and configs.</summary>
internal static class FileRows
{
    public static readonly KeyIndex<PairKey<int, NameKey>, FileRecord> ByName = new(
        static row => row.IsReplaced ? null : NameOf(row.Kind, row.Name), isUnique: true);

    /// <summary>Those that no name stands for any more.</summary>
    public static readonly KeyIndex<FileId, FileRecord> Replaced = new(static row => row.IsReplaced ? row.Id : null);

    public static readonly RowKind<FileId, FileRecord> Kind = new(Table.Files, static row => row.Id)
    {
        Meta = new(static row => row.Meta, static (row, meta) => row with { Meta = meta }),
        Indexes = [ByName, Replaced],
    };

    /// <summary>Names are unique within a kind.</summary>
    public static PairKey<int, NameKey> NameOf(FileKind kind, string name) => new((int)kind, new(name));
}
