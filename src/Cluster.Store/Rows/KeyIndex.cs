using System.Collections.Immutable;
using Cluster.Store.Maps;

namespace Cluster.Store.Rows;

/// <summary>
/// A secondary index of records; a null key leaves a record out. A key that records may share ends with the primary
/// key, which defines the order.
/// </summary>
internal sealed class KeyIndex<TKey, TRow>(Func<TRow, TKey?> keyOf, bool isUnique = false) : RowIndex<TRow>
    where TKey : struct, IComparable<TKey>
    where TRow : class
{
    // A mutable struct.
    private SortedMap<TKey, TRow> _rows;

    public override bool IsUnique => isUnique;

    public IEnumerable<TRow> All => _rows.All();

    public TRow? Get(in TKey key) => _rows.Get(key);

    /// <summary>Returns the records from the first to the last key, inclusive.</summary>
    public IEnumerable<TRow> Range(TKey? first, TKey? last) => _rows.Range(first, last);

    public override TRow? HolderOf(TRow row) => isUnique && keyOf(row) is { } key ? _rows.Get(key) : null;

    public override void Replace(TRow? before, TRow? after)
    {
        TKey? old = before is null ? null : keyOf(before), now = after is null ? null : keyOf(after);
        if (old is { } gone && (now is not { } kept || gone.CompareTo(kept) != 0)) _rows.Remove(gone);
        if (now is { } key) _rows.Set(key, after!);
    }

    public override void Load(TRow[] rows)
    {
        TKey[] keys = new TKey[rows.Length];
        TRow[] values = new TRow[rows.Length];
        int count = 0;
        foreach (TRow row in rows)
        {
            if (keyOf(row) is not { } key) continue;
            (keys[count], values[count]) = (key, row);
            count++;
        }

        Array.Sort(keys, values, 0, count);
        _rows = SortedMap<TKey, TRow>.FromSorted(keys.AsSpan(0, count), values.AsSpan(0, count));
    }

    public override void Freeze() => _rows.Freeze();
}

/// <summary>A digest, ordered by its bytes.</summary>
internal readonly struct DigestKey(ImmutableArray<byte> digest) : IComparable<DigestKey>
{
    private readonly ImmutableArray<byte> _digest = digest;

    public int CompareTo(DigestKey other) => _digest.AsSpan().SequenceCompareTo(other._digest.AsSpan());
}

/// <summary>A name, ordered ordinally.</summary>
internal readonly record struct NameKey(string Name) : IComparable<NameKey>
{
    public int CompareTo(NameKey other) => string.CompareOrdinal(Name, other.Name);
}

/// <summary>A composite key, ordered by its first part and then by its second.</summary>
internal readonly record struct PairKey<TFirst, TSecond>(TFirst First, TSecond Second) : IComparable<PairKey<TFirst, TSecond>>
    where TFirst : struct, IComparable<TFirst>
    where TSecond : struct, IComparable<TSecond>
{
    public int CompareTo(PairKey<TFirst, TSecond> other)
    {
        int order = First.CompareTo(other.First);
        return order == 0 ? Second.CompareTo(other.Second) : order;
    }
}
