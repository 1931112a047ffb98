using Cluster.Agent.Networking;
using Cluster.Model.Validation;

namespace Cluster.Agent.Standalone;

/// <summary>
/// Converts local networks to the network driver's table. Each container becomes a service with one task and no virtual
/// IP.
/// </summary>
internal static class LocalNetworkTable
{
    /// <param name="networks">All local networks.</param>
    /// <param name="containers">The containers whose network is currently set up.</param>
    public static NetworkTable Of(IEnumerable<NetworkRecord> networks, IEnumerable<StandaloneContainer> containers)
    {
        StandaloneContainer[] found =
            [.. containers.Where(static container => !container.Addresses.IsEmpty).OrderBy(static container => container.Id)];
        return new NetworkTable(
            networks.OrderBy(static network => network.Id).Select(Assignment).ToValueList(),
            found.Select(container => Names(container, found)).ToValueList(),
            found.Select(Place).ToValueList());
    }

    private static NetworkAssignment Assignment(NetworkRecord network) =>
        new(network.Id, ShortName(network.Spec.Name, network.Id), network.Vni, network.Subnet, IsIngress: false)
        {
            Ipv6Subnet = network.Ipv6Subnet, Mtu = network.Spec.Mtu, IsInternal = network.Spec.IsInternal,
        };

    private static ServiceEndpoint Names(StandaloneContainer container, StandaloneContainer[] all) => new()
    {
        Id = new ServiceId(container.Id.Value),
        Name = container.NameOnNetworks,
        Networks = container.Spec.Networks.Where(static network => !network.Id.IsNone)
            .Select(network => network with
            {
                Name = ShortName(network.Name, network.Id),
                Aliases = StandaloneSpecValidator.ResolvableOf(
                    [.. network.Aliases, container.Id.ShortText, .. LocalLinks.AliasesOf(container, network.Id, all)]),
            }).ToValueList(),
    };

    private static TaskEndpoint Place(StandaloneContainer container) => new()
    {
        Id = container.Id,
        ServiceId = new ServiceId(container.Id.Value),
        NodeId = default,
        NodeAddress = default,
        Addresses = container.Addresses,
        TakesConnections = true,
        Hostname = container.Spec.Container.Hostname ?? "",
    };

    /// <summary>The name of a network is a domain in DNS, where a long one does not fit.</summary>
    private static string ShortName(string name, NetworkId id) =>
        StandaloneSpecValidator.IsLongName(name) ? id.ToString() : name;
}
