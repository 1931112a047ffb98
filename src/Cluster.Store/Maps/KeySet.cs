using System.Collections;

namespace Cluster.Store.Maps;

/// <summary>
/// An immutable set that is written one key at a time and read whole, in order. A write only notes its key in front of
/// the earlier set, where a tree would copy a path. Once there are many notes, they are merged into a sorted array.
/// </summary>
internal sealed class KeySet<TKey> : IReadOnlyCollection<TKey> where TKey : struct, IComparable<TKey>
{
    public static readonly KeySet<TKey> Empty = new([]);

    /// <summary>A set has at most so many notes, and one more for each so many keys. So a write costs the same at any size.</summary>
    private const int Notes = 8;

    private readonly TKey[] _sorted;
    private readonly KeySet<TKey>? _earlier;
    private readonly TKey _noted;
    private readonly int _notes;

    public KeySet(TKey[] sorted) => (_sorted, Count) = (sorted, sorted.Length);

    private KeySet(KeySet<TKey> earlier, in TKey noted, int count) =>
        (_sorted, _earlier, _noted, _notes, Count) = (earlier._sorted, earlier, noted, earlier._notes + 1, count);

    public int Count { get; }

    /// <summary>The key must be absent.</summary>
    public KeySet<TKey> With(in TKey key) => Note(key, Count + 1);

    /// <summary>The key must be present.</summary>
    public KeySet<TKey> Without(in TKey key) => Note(key, Count - 1);

    public IEnumerator<TKey> GetEnumerator() => ((IEnumerable<TKey>)Merge()).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private KeySet<TKey> Note(in TKey key, int count)
    {
        KeySet<TKey> next = new(this, key, count);
        return _notes < Notes + (count / Notes) ? next : new(next.Merge());
    }

    /// <summary>A key is added and removed in turns, so it is present if it occurs an odd number of times.</summary>
    private TKey[] Merge()
    {
        if (_notes == 0) return _sorted;
        TKey[] noted = new TKey[_notes], merged = new TKey[Count];
        for (KeySet<TKey> set = this; set._notes > 0; set = set._earlier!) noted[set._notes - 1] = set._noted;
        Array.Sort(noted);
        (int read, int written) = (0, 0);
        for (int next = 0; next < noted.Length;)
        {
            TKey key = noted[next];
            while (read < _sorted.Length && _sorted[read].CompareTo(key) < 0) merged[written++] = _sorted[read++];
            bool isPresent = read < _sorted.Length && _sorted[read].CompareTo(key) == 0;
            if (isPresent) read++;
            for (; next < noted.Length && noted[next].CompareTo(key) == 0; next++) isPresent = !isPresent;
            if (isPresent) merged[written++] = key;
        }

        _sorted.AsSpan(read).CopyTo(merged.AsSpan(written));
        return merged;
    }
}
