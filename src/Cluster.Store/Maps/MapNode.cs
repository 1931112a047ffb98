namespace Cluster.Store.Maps;

/// <summary>
/// A node of a <see cref="SortedMap{TKey,TValue}"/>: a leaf (keys and values) or an inner node (children, each with a
/// lower bound for its keys). The first child's bound is ignored, since all smaller keys go there too. The arrays grow
/// as needed, up to <see cref="Capacity"/>. Only the writer whose <see cref="MapOwner"/> the node carries may change it
/// in place.
/// </summary>
internal sealed class MapNode<TKey, TValue> where TKey : struct, IComparable<TKey>
{
    /// <summary>
    /// Ids are random, so nearly every write to a large map copies a leaf, and the collector later moves that copy.
    /// </summary>
    public const int Capacity = 16;

    /// <summary>A node with fewer entries is merged with a neighbour.</summary>
    public const int Minimum = 5;

    /// <summary>The number of slots by which a full array grows.</summary>
    private const int Step = 4;

    private readonly MapOwner? _owner;

    /// <summary>Most writes change no key, so a copy shares them with its original until one does.</summary>
    private TKey[] _keys;
    private bool _sharesKeys;

    /// <summary>The position behind the key that was inserted last.</summary>
    private byte _behindLast;

    private MapNode(MapOwner? owner, int count, TKey[] keys, TValue[]? values, MapNode<TKey, TValue>[]? children)
    {
        _owner = owner;
        Count = count;
        _keys = keys;
        Values = values;
        Children = children;
    }

    public int Count { get; private set; }

    public ReadOnlySpan<TKey> Keys => _keys;

    /// <summary>Null in inner nodes.</summary>
    public TValue[]? Values { get; private set; }

    /// <summary>Null in leaves.</summary>
    public MapNode<TKey, TValue>[]? Children { get; private set; }

    public bool IsLeaf => Children is null;

    public bool IsFull => Count == Capacity;

    public static MapNode<TKey, TValue> Leaf(MapOwner? owner, ReadOnlySpan<TKey> keys, ReadOnlySpan<TValue> values) =>
        new(owner, keys.Length, keys.ToArray(), values.ToArray(), null);

    public static MapNode<TKey, TValue> Inner(MapOwner? owner, ReadOnlySpan<TKey> keys, ReadOnlySpan<MapNode<TKey, TValue>> children) =>
        new(owner, keys.Length, keys.ToArray(), null, children.ToArray());

    /// <summary>Returns the key's index, or the bitwise complement of its insertion point if it is absent.</summary>
    public int Search(in TKey key)
    {
        TKey[] keys = _keys;
        int low = 0, high = Count - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = keys[middle].CompareTo(key);
            if (order == 0) return middle;
            if (order < 0) low = middle + 1;
            else high = middle - 1;
        }

        return ~low;
    }

    /// <summary>Returns the index of the child that would contain the key. The first bound is ignored.</summary>
    public int ChildIndex(in TKey key)
    {
        TKey[] keys = _keys;
        int low = 1, high = Count - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            if (keys[middle].CompareTo(key) <= 0) low = middle + 1;
            else high = middle - 1;
        }

        return low - 1;
    }

    /// <summary>
    /// Returns how many slots stay when the full node is split for a new one. Ascending keys, such as the slots of a new
    /// service, leave full nodes behind, also in the middle of the map.
    /// </summary>
    public int SplitFor(int at) => at == Count || (at == _behindLast && at > Count / 2) ? at : Count / 2;

    /// <summary>Returns this node if the writer owns it, and otherwise a copy that the writer owns.</summary>
    public MapNode<TKey, TValue> OwnedBy(MapOwner owner) => ReferenceEquals(_owner, owner)
        ? this
        : new(owner, Count, _keys, Values?.AsSpan().ToArray(), Children?.AsSpan().ToArray()) { _sharesKeys = true };

    /// <summary>
    /// Returns an owned node that is about to get one more entry. A copy has room for it, so it is not copied again.
    /// </summary>
    public MapNode<TKey, TValue> OpenedBy(MapOwner owner)
    {
        if (ReferenceEquals(_owner, owner)) return this;
        int length = Math.Min(Capacity, Count + Step);
        return IsLeaf
            ? new(owner, Count, Longer(_keys, length), Longer(Values!, length), null)
            : new(owner, Count, Longer(_keys, length), null, Longer(Children!, length));
    }

    /// <summary>Creates a node from <paramref name="count"/> of the slots.</summary>
    public MapNode<TKey, TValue> Slice(MapOwner owner, int start, int count)
    {
        ReadOnlySpan<TKey> keys = _keys.AsSpan(start, count);
        return Children is null ? Leaf(owner, keys, Values.AsSpan(start, count)) : Inner(owner, keys, Children.AsSpan(start, count));
    }

    public void Insert(int at, in TKey key, TValue value)
    {
        Values = Opened(Values!, at);
        Values[at] = value;
        InsertKey(at, key);
    }

    public void Insert(int at, in TKey key, MapNode<TKey, TValue> child)
    {
        Children = Opened(Children!, at);
        Children[at] = child;
        InsertKey(at, key);
    }

    public void SetBound(int at, in TKey key) => OwnKeys()[at] = key;

    public void RemoveAt(int at)
    {
        Close(OwnKeys(), at);
        if (Values is not null) Close(Values, at);
        if (Children is not null) Close(Children, at);
        Count--;
    }

    public void Truncate(int count)
    {
        Array.Clear(OwnKeys(), count, Count - count);
        if (Values is not null) Array.Clear(Values, count, Count - count);
        if (Children is not null) Array.Clear(Children, count, Count - count);
        Count = count;
    }

    private TKey[] OwnKeys()
    {
        if (_sharesKeys) (_keys, _sharesKeys) = (_keys.AsSpan().ToArray(), false);
        return _keys;
    }

    private void InsertKey(int at, in TKey key)
    {
        _keys = Opened(OwnKeys(), at);
        _keys[at] = key;
        _behindLast = (byte)(at + 1);
        Count++;
    }

    private T[] Longer<T>(T[] items, int length)
    {
        T[] longer = new T[length];
        Array.Copy(items, longer, Count);
        return longer;
    }

    /// <summary>Returns the array with a gap at <paramref name="at"/>, or a longer copy if it was full.</summary>
    private T[] Opened<T>(T[] items, int at)
    {
        if (Count == items.Length)
        {
            // Only ascending keys split an empty node off, and they will fill it.
            T[] longer = new T[Count == 0 ? Capacity : Math.Min(Capacity, Count + Step)];
            Array.Copy(items, longer, at);
            Array.Copy(items, at, longer, at + 1, Count - at);
            return longer;
        }

        Array.Copy(items, at, items, at + 1, Count - at);
        return items;
    }

    private void Close<T>(T[] items, int at)
    {
        Array.Copy(items, at + 1, items, at, Count - at - 1);
        items[Count - 1] = default!;
    }
}
