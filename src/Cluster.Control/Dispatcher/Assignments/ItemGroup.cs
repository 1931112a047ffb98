using System.Collections.Immutable;

namespace Cluster.Control.Assignments;

/// <summary>Items that change together, by key. Never changes itself: where many nodes hold the same group, it is there once.</summary>
internal sealed class ItemGroup(ImmutableArray<AssignmentItem> items)
{
    public static readonly ItemGroup Empty = new([]);

    public ImmutableArray<AssignmentItem> Items => items;

    public UInt128 Digest { get; } = Sum(items);

    /// <summary>The group with these items put, or gone (null); the same one when nothing differs.</summary>
    public ItemGroup With(SortedDictionary<AssignmentKey, AssignmentItem?> changes)
    {
        ImmutableArray<AssignmentItem>.Builder next = ImmutableArray.CreateBuilder<AssignmentItem>(items.Length + changes.Count);
        int from = 0;
        bool isOther = false;
        foreach ((AssignmentKey key, AssignmentItem? item) in changes)
        {
            int at = Find(key, from);
            next.AddRange(items.AsSpan(from, at - from));
            AssignmentItem? before = at < items.Length && items[at].Key == key ? items[at] : null;
            from = before is null ? at : at + 1;
            bool isSame = before?.Digest == item?.Digest;
            isOther |= !isSame;
            if ((isSame ? before : item) is { } present) next.Add(present);
        }

        if (!isOther) return this;
        next.AddRange(items.AsSpan(from, items.Length - from));
        return new(next.DrainToImmutable());
    }

    /// <summary>Where the key is, or would be.</summary>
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
