using Cluster.Store.Maps;

namespace Cluster.Store.Rows;

/// <summary>
/// Lists the keys of the records in each group; the default group leaves a record out. Unlike in a
/// <see cref="KeyIndex{TKey,TRow}"/>, a change within a group costs nothing, but readers must look each record up.
/// </summary>
internal sealed class GroupIndex<TGroup, TKey, TRow>(Func<TRow, TGroup> groupOf, Func<TRow, TKey> keyOf) : RowIndex<TRow>
    where TGroup : struct, IComparable<TGroup>, IEquatable<TGroup>
    where TKey : struct, IComparable<TKey>
    where TRow : class
{
    // A mutable struct. It contains no empty set.
    private SortedMap<TGroup, KeySet<TKey>> _groups;

    public KeySet<TKey> Of(in TGroup group) => _groups.Get(group) ?? KeySet<TKey>.Empty;

    public override void Replace(TRow? before, TRow? after)
    {
        TGroup old = before is null ? default : groupOf(before), now = after is null ? default : groupOf(after);
        if (old.Equals(now)) return;
        if (!old.Equals(default)) Set(old, Of(old).Without(keyOf(before!)));
        if (!now.Equals(default)) Set(now, Of(now).With(keyOf(after!)));
    }

    public override void Load(TRow[] rows)
    {
        foreach (IGrouping<TGroup, TKey> group in rows.GroupBy(groupOf, keyOf))
            if (!group.Key.Equals(default)) Set(group.Key, new([.. group]));
    }

    public override void Freeze() => _groups.Freeze();

    private void Set(in TGroup group, KeySet<TKey> keys)
    {
        if (keys.Count == 0) _groups.Remove(group);
        else _groups.Set(group, keys);
    }
}
