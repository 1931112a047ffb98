using Cluster.Store.Kinds;

namespace Cluster.Store;

/// <summary>
/// A change to one record: created (no <paramref name="Before"/>), replaced, or deleted (no <paramref name="After"/>).
/// Both have the table's record type from Cluster.Model.Objects, so a pattern such as <c>{ After: TaskRecord task }</c>
/// selects and casts.
/// </summary>
public readonly record struct Change(Table Table, object? Before, object? After)
{
    /// <summary>Creates the change for a record of any kind; one of the two arguments may be null.</summary>
    public static Change Of<TRow>(TRow? before, TRow? after)
        where TRow : class, IEquatable<TRow> => new(Schema.OfRow((after ?? before)!).Table, before, after);

    public bool IsCreation => Before is null;

    public bool IsDeletion => After is null;

    /// <summary>The new record, or the old one for a deletion.</summary>
    public object Row => After ?? Before!;
}
