namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>The difference between two sets of item groups.</summary>
internal sealed class ItemDifference
{
    public static readonly ItemDifference None = new();

    /// <summary>New or changed items.</summary>
    public List<AssignmentItem> Put { get; } = [];

    public List<AssignmentKey> Removed { get; } = [];

    public void Add(ItemGroup before, ItemGroup after)
    {
        if (ReferenceEquals(before, after)) return;
        int next = 0;
        foreach (AssignmentItem held in before.Items)
        {
            // Most items are shared, and to read one is to wait for the memory.
            if (next < after.Items.Length && ReferenceEquals(after.Items[next], held))
            {
                next++;
                continue;
            }

            for (; next < after.Items.Length && after.Items[next].Key.CompareTo(held.Key) < 0; next++) Put.Add(after.Items[next]);
            if (next == after.Items.Length || after.Items[next].Key != held.Key)
            {
                Removed.Add(held.Key);
                continue;
            }

            if (after.Items[next].Digest != held.Digest) Put.Add(after.Items[next]);
            next++;
        }

        for (; next < after.Items.Length; next++) Put.Add(after.Items[next]);
    }
}
