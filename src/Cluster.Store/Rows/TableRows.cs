using Cluster.Store.Maps;

namespace Cluster.Store.Rows;

/// <summary>All records of one kind and their indexes, for code that is independent of the kind.</summary>
internal abstract class TableRows : TablePart
{
    public abstract int Count { get; }

    /// <summary>Ordered by key.</summary>
    public abstract IEnumerable<object> All { get; }

    public abstract RowIndex IndexAt(int position);

    /// <summary>Returns the previous record, if there was one.</summary>
    public abstract object? Put(object row);

    /// <summary>Returns the deleted record.</summary>
    public abstract object? Delete(object key);

    /// <summary>
    /// Bulk-loads the empty table with records in key order. This is faster than single puts, and packs the nodes.
    /// </summary>
    public abstract void Load(ReadOnlySpan<object> rows);
}

/// <summary>
/// The typed table of one kind. Every put and delete keeps the indexes in sync. A value that belongs to another record
/// is rejected before anything changes, with an <see cref="InvariantException"/>, since commands check first.
/// </summary>
internal sealed class TableRows<TKey, TRow>(RowKind<TKey, TRow> kind) : TableRows
    where TKey : struct, IComparable<TKey>
    where TRow : class, IEquatable<TRow>
{
    // A mutable struct.
    private SortedMap<TKey, TRow> _rows;
    private RowIndex<TRow>[] _indexes = kind.Indexes;

    public override int Count => _rows.Count;

    public override IEnumerable<TRow> All => _rows.All();

    public override RowIndex IndexAt(int position) => _indexes[position];

    public TRow? Get(in TKey key) => _rows.Get(key);

    /// <summary>Returns the records of keys that exist, as they are at the call.</summary>
    public IEnumerable<TRow> GetEach(IEnumerable<TKey> keys)
    {
        SortedMap<TKey, TRow> frozen = _rows.Freeze();
        return keys.Select(key => frozen.Get(key)!);
    }

    /// <summary>Returns the records from the first to the last key, inclusive.</summary>
    public IEnumerable<TRow> Range(TKey? first, TKey? last) => _rows.Range(first, last);

    public TRow? Put(in TKey key, TRow row)
    {
        Invariant.Check(key.CompareTo(default) != 0, $"a row of {kind.Table} needs a key");
        if (kind.IsExclusive) CheckFree(key, row);
        _rows.Set(key, row, out TRow? before);
        foreach (RowIndex<TRow> index in _indexes) index.Replace(before, row);
        return before;
    }

    public TRow? Delete(in TKey key)
    {
        if (_rows.Get(key) is not { } before) return null;
        foreach (RowIndex<TRow> index in _indexes) index.Replace(before, null);
        _rows.Remove(key);
        return before;
    }

    public override object? Put(object row) => Put(kind.KeyOf((TRow)row), (TRow)row);

    public override object? Delete(object key) => Delete((TKey)key);

    public override void Load(ReadOnlySpan<object> rows)
    {
        Invariant.Check(Count == 0, $"{kind.Table} are loaded at once");
        TRow[] typed = new TRow[rows.Length];
        TKey[] keys = new TKey[rows.Length];
        for (int i = 0; i < typed.Length; i++) keys[i] = kind.KeyOf(typed[i] = (TRow)rows[i]);
        _rows = SortedMap<TKey, TRow>.FromSorted(keys, typed);
        foreach (RowIndex<TRow> index in _indexes) index.Load(typed);
    }

    public override void Freeze()
    {
        _rows.Freeze();
        foreach (RowIndex<TRow> index in _indexes) index.Freeze();
    }

    public override TablePart Copy()
    {
        TableRows<TKey, TRow> copy = (TableRows<TKey, TRow>)MemberwiseClone();
        copy._indexes = Array.ConvertAll(_indexes, static index => index.Copy());
        return copy;
    }

    private void CheckFree(in TKey key, TRow row)
    {
        if (kind.OwnerOf is { } ownerOf && _rows.Get(key) is { } present)
            Invariant.Check(ownerOf(present) == ownerOf(row), $"{key} of {kind.Table} belongs to somebody else and was not given back");
        foreach (RowIndex<TRow> index in _indexes)
        {
            if (index.HolderOf(row) is { } holder)
                Invariant.Check(
                    kind.KeyOf(holder).CompareTo(key) == 0, $"{key} of {kind.Table} has what only one row may have, and {kind.KeyOf(holder)} has it");
        }
    }
}
