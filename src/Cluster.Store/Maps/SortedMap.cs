using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Cluster.Store.Maps;

/// <summary>
/// A persistent map sorted by key (a copy-on-write B+ tree). <see cref="Freeze"/> returns a copy in constant time that
/// shares all nodes. Both sides then copy a node before changing it, so neither sees the other's writes. Between two
/// freezes, a writer changes its own copies in place. Enumerating also freezes, so the map may be written meanwhile and
/// the enumeration shows the state at the call. A frozen copy without a writer may be read on any thread. Copy the map
/// only with <see cref="Freeze"/>, never by assignment.
/// </summary>
internal struct SortedMap<TKey, TValue> where TKey : struct, IComparable<TKey>
{
    private MapNode<TKey, TValue>? _root;
    private MapOwner? _owner;
    private int _count;

    public readonly int Count => _count;

    /// <summary>
    /// Builds a map from strictly ascending keys. This is much faster than single writes, and packs the nodes.
    /// </summary>
    public static SortedMap<TKey, TValue> FromSorted(ReadOnlySpan<TKey> keys, ReadOnlySpan<TValue> values) =>
        new() { _root = MapBuilding.Build(keys, values), _count = keys.Length };

    public SortedMap<TKey, TValue> Freeze()
    {
        if (_owner is not null) _owner = null;
        return this;
    }

    public readonly bool TryGet(in TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        value = default;
        MapNode<TKey, TValue>? node = _root;
        if (node is null) return false;
        while (node.Children is { } children) node = children[node.ChildIndex(key)];
        int at = node.Search(key);
        if (at < 0) return false;
        value = node.Values![at];
        return true;
    }

    public readonly TValue? Get(in TKey key) => TryGet(key, out TValue? value) ? value : default;

    /// <summary>Adds the key or replaces its value.</summary>
    public void Set(in TKey key, TValue value) => Set(key, value, out _);

    /// <param name="previous">The value that was replaced, if there was one.</param>
    public void Set(in TKey key, TValue value, out TValue? previous)
    {
        _owner ??= new MapOwner();
        if (MapWriting.Set(ref _root, _owner, key, value, out previous)) _count++;
    }

    /// <summary>Returns whether the key was present.</summary>
    public bool Remove(in TKey key)
    {
        if (!TryGet(key, out _)) return false;
        _owner ??= new MapOwner();
        MapWriting.Remove(ref _root, _owner, key);
        _count--;
        return true;
    }

    /// <summary>Returns all values in key order.</summary>
    public MapRange<TKey, TValue> All()
    {
        Freeze();
        return new(_root, null, null);
    }

    /// <summary>
    /// Returns the values of the keys from <paramref name="first"/> to <paramref name="last"/>, inclusive.
    /// </summary>
    public MapRange<TKey, TValue> Range(TKey? first, TKey? last)
    {
        Freeze();
        return new(_root, first, last);
    }
}

/// <summary>The identity of one writer. Nodes that carry it are not yet shared and may be changed in place.</summary>
internal sealed class MapOwner;

/// <summary>
/// The values of a key range, as of the time when the range was requested. Enumerating it again gives the same result.
/// </summary>
internal sealed class MapRange<TKey, TValue>(MapNode<TKey, TValue>? root, TKey? first, TKey? last) : IEnumerable<TValue>
    where TKey : struct, IComparable<TKey>
{
    public MapEnumerator<TKey, TValue> GetEnumerator() => new(root, first, last);

    IEnumerator<TValue> IEnumerable<TValue>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
