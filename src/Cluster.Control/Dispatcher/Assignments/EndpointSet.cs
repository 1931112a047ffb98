using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// Groups of endpoints, sorted by id, that several nodes share: all of them, or those on the same networks. The
/// difference from an earlier instance is computed once for all their sessions.
/// </summary>
internal sealed class EndpointSet(ImmutableArray<(UInt128 Id, ItemGroup Group)> groups)
{
    /// <summary>Sorts before the ids of services.</summary>
    public static readonly UInt128 NetworksId = UInt128.Zero;

    /// <summary>Sorts after the ids of services.</summary>
    public static readonly UInt128 NodesId = UInt128.MaxValue;

    /// <summary>Sorts between the ids of services and <see cref="NodesId"/>.</summary>
    public static readonly UInt128 RoutesId = UInt128.MaxValue - 1;

    private readonly ConditionalWeakTable<EndpointSet, ItemDifference> _differences = [];

    public UInt128 Digest { get; } = Sum(groups);

    public IEnumerable<AssignmentItem> Items => groups.SelectMany(static group => group.Group.Items);

    public ItemDifference Since(EndpointSet before) => ReferenceEquals(before, this) ? ItemDifference.None : _differences.GetValue(before, Compare);

    private ItemDifference Compare(EndpointSet before)
    {
        ItemDifference difference = new();
        int next = 0;
        foreach ((UInt128 id, ItemGroup held) in before.Groups)
        {
            for (; next < groups.Length && groups[next].Id < id; next++) difference.Add(ItemGroup.Empty, groups[next].Group);
            bool isStillThere = next < groups.Length && groups[next].Id == id;
            difference.Add(held, isStillThere ? groups[next++].Group : ItemGroup.Empty);
        }

        for (; next < groups.Length; next++) difference.Add(ItemGroup.Empty, groups[next].Group);
        return difference;
    }

    private ImmutableArray<(UInt128 Id, ItemGroup Group)> Groups => groups;

    private static UInt128 Sum(ImmutableArray<(UInt128 Id, ItemGroup Group)> groups)
    {
        UInt128 sum = UInt128.Zero;
        foreach ((_, ItemGroup group) in groups) sum = unchecked(sum + group.Digest);
        return sum;
    }
}
