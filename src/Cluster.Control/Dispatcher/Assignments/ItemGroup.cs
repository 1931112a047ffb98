using System.Collections.Immutable;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// Items that change together, sorted by key. The group is immutable, so many nodes can share one instance.
/// </summary>
internal sealed class ItemGroup(ImmutableArray<AssignmentItem> items, UInt128? digest = null)
{
    public static readonly ItemGroup Empty = new([]);

    public ImmutableArray<AssignmentItem> Items => items;

    public UInt128 Digest { get; } = digest ?? Sum(items);

    public AssignmentItem? Get(AssignmentKey key) => Find(key, 0) is var at && at < items.Length && items[at].Key == key ? items[at] : null;

    /// <summary>
    /// Returns the group with these items stored, or removed where null. Returns the same instance if nothing changes.
    /// </summary>
    /// <param name="changes">Sorted by key.</param>
    public ItemGroup With(IReadOnlyCollection<KeyValuePair<AssignmentKey, AssignmentItem?>> changes)
    {
        ImmutableArray<AssignmentItem>.Builder next = ImmutableArray.CreateBuilder<AssignmentItem>(items.Length + changes.Count);
        int from = 0;
        bool isOther = false;
        UInt128 sum = Digest;
        foreach ((AssignmentKey key, AssignmentItem? item) in changes)
        {
            int at = Find(key, from);
            next.AddRange(items.AsSpan(from, at - from));
            AssignmentItem? before = at < items.Length && items[at].Key == key ? items[at] : null;
            from = before is null ? at : at + 1;
            bool isSame = before?.Digest == item?.Digest;
            isOther |= !isSame;
            sum = unchecked(sum - (before?.Digest ?? 0) + (item?.Digest ?? 0));
            if ((isSame ? before : item) is { } present) next.Add(present);
        }

        if (!isOther) return this;
        next.AddRange(items.AsSpan(from, items.Length - from));
        return new(next.DrainToImmutable(), sum);
    }

    /// <summary>Returns the index of the key, or its insertion point.</summary>
    private int Find(AssignmentKey key, int from)
    {
        int to = items.Length;
        while (from < to)
        {
            int middle = from + ((to - from) / 2);
            if (items[middle].Key.CompareTo(key) < 0) from = middle + 1;
            else to = middle;
        }

        return from;
    }

    private static UInt128 Sum(ImmutableArray<AssignmentItem> items)
    {
        UInt128 sum = UInt128.Zero;
        foreach (AssignmentItem item in items) sum = unchecked(sum + item.Digest);
        return sum;
    }
}
