using Cluster.Store.Maps;

namespace Cluster.Store.Rows;

/// <summary>The net changes of a transaction in one table.</summary>
internal abstract class TableChanges : TablePart
{
    public abstract int Count { get; }

    /// <summary>Ordered by key.</summary>
    public abstract void AddTo(List<Change> list);
}

internal sealed class TableChanges<TKey, TRow>(Table table) : TableChanges
    where TKey : struct, IComparable<TKey>
    where TRow : class
{
    // A mutable struct.
    private SortedMap<TKey, RowChange<TRow>> _changes;

    public override int Count => _changes.Count;

    /// <summary>
    /// Gets the record as it was before the transaction, if it has changed. A record without a noted change is as it
    /// was.
    /// </summary>
    public bool TryGetBefore(in TKey key, out TRow? before)
    {
        bool isNoted = _changes.TryGet(key, out RowChange<TRow> noted);
        before = noted.Before;
        return isNoted;
    }

    /// <summary>Notes a change to a record whose value before the transaction was <paramref name="before"/>.</summary>
    public void Note(in TKey key, TRow? before, TRow? now)
    {
        if (ReferenceEquals(before, now)) _changes.Remove(key);
        else _changes.Set(key, new(before, now));
    }

    public override void AddTo(List<Change> list)
    {
        if (Count == 0) return;
        foreach (RowChange<TRow> change in _changes.All()) list.Add(new(table, change.Before, change.After));
    }

    public override void Freeze() => _changes.Freeze();

    public override TablePart Copy() => (TablePart)MemberwiseClone();
}

/// <summary>A record before the transaction and now; each is null if the record does not exist at that point.</summary>
internal readonly record struct RowChange<TRow>(TRow? Before, TRow? After) where TRow : class;
