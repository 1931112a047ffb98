using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Cluster.Control.Assignments;

/// <summary>
/// All nodes and networks of the cluster and who is found on them, at one version. Each item is made once, when a row that it comes from has changed.
/// Never changes itself; may be read on any thread.
/// </summary>
internal sealed class EndpointDirectory
{
    public static readonly EndpointDirectory Empty = new(ItemGroup.Empty, ItemGroup.Empty, ImmutableSortedDictionary<ServiceId, EndpointGroup>.Empty);

    private readonly ItemGroup _nodes;
    private readonly ItemGroup _networks;
    private readonly ImmutableSortedDictionary<ServiceId, EndpointGroup> _services;
    private readonly ConcurrentDictionary<ValueList<NetworkId>, EndpointSet> _sets = new();

    private EndpointDirectory(ItemGroup nodes, ItemGroup networks, ImmutableSortedDictionary<ServiceId, EndpointGroup> services) =>
        (_nodes, _networks, _services) = (nodes, networks, services);

    /// <summary>What a node on these networks is told, in the order of their ids.</summary>
    public EndpointSet Of(ValueList<NetworkId> networks) => _sets.GetOrAdd(networks, Collect);

    public IEnumerable<NodeId> NodesOn(SortedSet<NetworkId> networks) =>
        from service in _services.Values
        where service.Networks.Any(networks.Contains)
        from item in service.Items.Items
        let task = item.Content as TaskEndpoint
        where task is not null && task.Addresses.Any(address => networks.Contains(address.NetworkId))
        select task.NodeId;

    /// <param name="view">The state with the changes.</param>
    /// <param name="changes">Since this one was made.</param>
    /// <param name="audience">Is told whom it concerns.</param>
    /// <returns>The same one when nothing of it has changed.</returns>
    public EndpointDirectory After(StoreView view, IEnumerable<Change> changes, Audience audience)
    {
        EndpointChanges touched = new(view);
        foreach (Change change in changes) touched.Add(change);
        if (touched.IsEmpty) return this;

        ItemGroup nodes = _nodes.With(touched.Nodes), networks = _networks.With(touched.Networks);
        Tell(audience, networks);
        if (!ReferenceEquals(nodes, _nodes)) TellAll(audience, networks); // whoever is on a network hears from all nodes
        ImmutableSortedDictionary<ServiceId, EndpointGroup>.Builder services = _services.ToBuilder();
        bool isOther = !ReferenceEquals(nodes, _nodes) || !ReferenceEquals(networks, _networks);
        foreach ((ServiceId id, SortedDictionary<AssignmentKey, AssignmentItem?> changed) in touched.Services)
        {
            EndpointGroup before = _services.GetValueOrDefault(id, EndpointGroup.Empty);
            ItemGroup items = before.Items.With(changed);
            if (ReferenceEquals(items, before.Items)) continue;
            EndpointGroup after = new(items);
            if (items.Items.IsEmpty) services.Remove(id);
            else services[id] = after;
            audience.IsEverybody |= before.IsPublished || after.IsPublished;
            audience.Networks.UnionWith(before.Networks.Concat(after.Networks));
            isOther = true;
        }

        return isOther ? new(nodes, networks, services.ToImmutable()) : this;
    }

    private void Tell(Audience audience, ItemGroup networks)
    {
        ItemDifference difference = new();
        difference.Add(_networks, networks);
        foreach (AssignmentKey key in difference.Put.Select(static item => item.Key).Concat(difference.Removed)) Tell(audience, key);
    }

    private static void TellAll(Audience audience, ItemGroup networks)
    {
        foreach (AssignmentItem network in networks.Items) Tell(audience, network.Key);
    }

    private static void Tell(Audience audience, AssignmentKey network)
    {
        if (IsIngress(network)) audience.IsEverybody = true;
        else audience.Networks.Add(new NetworkId(network.Id));
    }

    private static bool IsIngress(AssignmentKey network) => network.Id == NetworkRecord.IngressId.Value;

    private EndpointSet Collect(ValueList<NetworkId> networks)
    {
        ItemGroup own = new([.. _networks.Items.Where(item => IsIngress(item.Key) || networks.Contains(new NetworkId(item.Key.Id)))]);
        ImmutableArray<(UInt128 Id, ItemGroup Group)> groups =
        [
            (EndpointSet.NetworksId, own),
            .. _services.Where(service => service.Value.IsPublished || service.Value.IsOnAnyOf(networks))
                .Select(static service => (service.Key.Value, service.Value.Items)),
        ];
        if (!own.Items.IsEmpty) return new(groups.Add((EndpointSet.NodesId, _nodes)));
        return groups.Length == 1 ? EndpointSet.Empty : new(groups);
    }
}
