using Cluster.Store.Maps;

namespace Cluster.Store.Rows;

/// <summary>
/// Indexes records by the objects that they refer to, of which there may be several. Keys end with the record's primary
/// key, and a duplicate key counts once.
/// </summary>
internal sealed class ReferenceIndex<TKey, TRow>(Func<TRow, IEnumerable<TKey>> keysOf) : RowIndex<TRow>
    where TKey : struct, IComparable<TKey>
    where TRow : class
{
    // A mutable struct.
    private SortedMap<TKey, TRow> _rows;

    /// <summary>Returns the records from the first to the last key, inclusive.</summary>
    public IEnumerable<TRow> Range(TKey? first, TKey? last) => _rows.Range(first, last);

    public override void Replace(TRow? before, TRow? after)
    {
        if (before is not null) foreach (TKey key in keysOf(before)) _rows.Remove(key);
        if (after is not null) foreach (TKey key in keysOf(after)) _rows.Set(key, after);
    }

    public override void Load(TRow[] rows)
    {
        foreach (TRow row in rows) Replace(null, row);
    }

    public override void Freeze() => _rows.Freeze();
}
