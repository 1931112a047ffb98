using System.Runtime.InteropServices;
using Cluster.Store.Maps;

namespace Cluster.Store.Rows;

/// <summary>
/// Counts the records for each key. It is used for keys that many records share, where listing them would cost too
/// much.
/// </summary>
internal sealed class CountIndex<TKey, TRow>(Func<TRow, TKey> keyOf) : RowIndex<TRow>
    where TKey : struct, IComparable<TKey>, IEquatable<TKey>
    where TRow : class
{
    // A mutable struct. It contains only keys that some record has.
    private SortedMap<TKey, int> _counts;

    public int Of(in TKey key) => _counts.Get(key);

    public override void Replace(TRow? before, TRow? after)
    {
        if (before is not null && after is not null && keyOf(before).Equals(keyOf(after))) return;
        if (before is not null) Add(keyOf(before), -1);
        if (after is not null) Add(keyOf(after), 1);
    }

    public override void Load(TRow[] rows)
    {
        Dictionary<TKey, int> counts = [];
        foreach (TRow row in rows) CollectionsMarshal.GetValueRefOrAddDefault(counts, keyOf(row), out _)++;
        foreach ((TKey key, int count) in counts) Add(key, count);
    }

    public override void Freeze() => _counts.Freeze();

    private void Add(in TKey key, int by)
    {
        int count = _counts.Get(key) + by;
        if (count == 0) _counts.Remove(key);
        else _counts.Set(key, count);
    }
}
