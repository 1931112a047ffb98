using System.Collections.Concurrent;
using System.Collections.Immutable;
using Cluster.Model.Encryption;

namespace Cluster.Control.Dispatcher.Assignments;

/// <summary>
/// All nodes and networks of the cluster and the endpoints on them, at one version. Each item is built once, when one
/// of its source records changes. The directory is immutable and may be read on any thread.
/// </summary>
internal sealed class EndpointDirectory
{
    public static readonly EndpointDirectory Empty =
        new(ItemGroup.Empty, ItemGroup.Empty, ItemGroup.Empty, ImmutableSortedDictionary<ServiceId,
            EndpointGroup>.Empty);

    private readonly ItemGroup _nodes;
    private readonly ItemGroup _networks;
    private readonly ItemGroup _routes;
    private readonly ImmutableSortedDictionary<ServiceId, EndpointGroup> _services;
    private readonly ConcurrentDictionary<ValueList<NetworkId>, EndpointSet> _sets = new();

    // Lazy, because sessions read only some of the versions.
    private readonly Lazy<EndpointSet> _forEveryNode;
    private readonly Lazy<ILookup<NetworkId, (UInt128 Id, ItemGroup Group)>> _unpublishedByNetwork;

    private EndpointDirectory(ItemGroup nodes, ItemGroup networks, ItemGroup routes, ImmutableSortedDictionary<ServiceId, EndpointGroup> services)
    {
        (_nodes, _networks, _routes, _services) = (nodes, networks, routes, services);
        _forEveryNode = new(CollectForEveryNode);
        _unpublishedByNetwork = new(IndexUnpublished);
    }

    /// <summary>
    /// The routes, and the services behind routes and published ports. All nodes share this set, so the work for one
    /// node does not grow with the number of services.
    /// </summary>
    public EndpointSet ForEveryNode => _forEveryNode.Value;

    /// <summary>Returns the further items for a node on these networks, which are given in id order.</summary>
    public EndpointSet Of(ValueList<NetworkId> networks) => _sets.GetOrAdd(networks, Collect);

    public IEnumerable<NodeId> NodesOn(SortedSet<NetworkId> networks) =>
        from service in _services.Values
        where service.Networks.Any(networks.Contains)
        from item in service.Items.Items
        let task = item.Content as TaskEndpoint
        where task is not null && task.Addresses.Any(address => networks.Contains(address.NetworkId))
        select task.NodeId;

    /// <param name="view">The state that includes the changes.</param>
    /// <param name="changes">The changes since this instance was created.</param>
    /// <param name="affected">Receives the affected nodes.</param>
    /// <returns>The same instance if nothing in it has changed.</returns>
    public EndpointDirectory After(StoreView view, IEnumerable<Change> changes, AffectedNodes affected)
    {
        EndpointChanges touched = new(view);
        bool mayRoutesChange = false;
        foreach (Change change in changes)
        {
            touched.Add(change);
            mayRoutesChange = mayRoutesChange || RouteItems.MayChange(view, change, _routes);
        }

        ItemGroup routes = mayRoutesChange && RouteItems.Build(view) is var built && built.Digest != _routes.Digest
            ? built
            : _routes;
        bool hasOtherRoutes = !ReferenceEquals(routes, _routes);
        affected.IsEverybody |= hasOtherRoutes;
        if (touched.IsEmpty && !hasOtherRoutes) return this;

        ItemGroup nodes = _nodes.With(touched.Nodes), networks = _networks.With(touched.Networks);
        Tell(affected, networks);
        if (!ReferenceEquals(nodes, _nodes)) TellAll(affected, networks); // whoever is on a network hears from all nodes
        if (!ReferenceEquals(nodes, _nodes)) affected.IsEverybody |= AreForEverybody(nodes) || AreForEverybody(_nodes);
        ImmutableSortedDictionary<ServiceId, EndpointGroup>.Builder services = _services.ToBuilder();
        bool isOther = hasOtherRoutes || !ReferenceEquals(nodes, _nodes) || !ReferenceEquals(networks, _networks);
        foreach ((ServiceId id, SortedDictionary<AssignmentKey, AssignmentItem?> changed) in touched.Services)
        {
            EndpointGroup before = _services.GetValueOrDefault(id, EndpointGroup.Empty);
            ItemGroup items = before.Items.With(changed);
            if (ReferenceEquals(items, before.Items)) continue;
            EndpointGroup after = new(items);
            if (items.Items.IsEmpty) services.Remove(id);
            else services[id] = after;
            affected.IsEverybody |= before.IsPublished || after.IsPublished;
            affected.Networks.UnionWith(before.Networks.Concat(after.Networks));
            isOther = true;
        }

        return isOther ? new(nodes, networks, routes, services.ToImmutable()) : this;
    }

    private void Tell(AffectedNodes affected, ItemGroup networks)
    {
        ItemDifference difference = new();
        difference.Add(_networks, networks);
        foreach (AssignmentKey key in difference.Put.Select(static item => item.Key).Concat(difference.Removed)) Tell(affected, key);
    }

    private static void TellAll(AffectedNodes affected, ItemGroup networks)
    {
        foreach (AssignmentItem network in networks.Items) Tell(affected, network.Key);
    }

    private static void Tell(AffectedNodes affected, AssignmentKey network)
    {
        if (IsIngress(network)) affected.IsEverybody = true;
        else affected.Networks.Add(new NetworkId(network.Id));
    }

    /// <summary>Then even a node without networks needs all nodes, to set up and test its tunnel.</summary>
    private static bool AreForEverybody(ItemGroup nodes) =>
        nodes.Items is [{ Content: NodeEndpoint { Encryption: not EncryptionStage.Off } or NodeEndpoint { HasFirewalls: true } }, ..];

    private static bool IsIngress(AssignmentKey network) => network.Id == NetworkRecord.IngressId.Value;

    private EndpointSet CollectForEveryNode() => new(
    [
        .. _services.Where(static service => service.Value.IsPublished).Select(static service => (service.Key.Value, service.Value.Items)),
        (EndpointSet.RoutesId, _routes),
    ]);

    private ILookup<NetworkId, (UInt128 Id, ItemGroup Group)> IndexUnpublished() => (
        from service in _services
        where !service.Value.IsPublished
        from network in service.Value.Networks
        select (Network: network, Service: (service.Key.Value, service.Value.Items)))
        .ToLookup(static entry => entry.Network, static entry => entry.Service);

    private EndpointSet Collect(ValueList<NetworkId> networks)
    {
        ItemGroup own = new(
        [
            .. networks.Append(NetworkRecord.IngressId).Distinct().Order()
                .Select(network => _networks.Get(new(AssignmentKind.Network, network.Value))).OfType<AssignmentItem>(),
        ]);
        return new(
        [
            (EndpointSet.NetworksId, own),
            .. networks.SelectMany(network => _unpublishedByNetwork.Value[network])
                .DistinctBy(static service => service.Id).OrderBy(static service => service.Id),
            (EndpointSet.NodesId, own.Items.IsEmpty && !AreForEverybody(_nodes) ? ItemGroup.Empty : _nodes),
        ]);
    }
}
