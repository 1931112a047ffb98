using Cluster.Agent.Networking;

namespace Cluster.Agent.Local;

/// <summary>Networks of this machine as the kernel's side takes them: each container is a service with one task, without its own address.</summary>
internal static class LocalNetworkTable
{
    /// <param name="networks">All that are there.</param>
    /// <param name="containers">Those that have their network now.</param>
    public static NetworkTable Of(IEnumerable<NetworkRecord> networks, IEnumerable<LocalContainer> containers)
    {
        LocalContainer[] found = [.. containers.Where(static container => !container.Addresses.IsEmpty).OrderBy(static container => container.Id)];
        return new NetworkTable(
            networks.OrderBy(static network => network.Id).Select(Assignment).ToValueList(),
            found.Select(container => Names(container, found)).ToValueList(),
            found.Select(Place).ToValueList());
    }

    private static NetworkAssignment Assignment(NetworkRecord network) =>
        new(network.Id, network.Spec.Name, network.Vni, network.Subnet, IsIngress: false)
        {
            Ipv6Subnet = network.Ipv6Subnet, Mtu = network.Spec.Mtu, IsInternal = network.Spec.IsInternal,
        };

    private static ServiceEndpoint Names(LocalContainer container, LocalContainer[] all) => new()
    {
        Id = new ServiceId(container.Id.Value),
        Name = container.Name,
        Networks = container.Spec.Networks.Where(static network => !network.Id.IsNone)
            .Select(network => network with
            {
                Aliases = [.. network.Aliases, container.Id.ShortText, .. LocalLinks.AliasesOf(container, network.Id, all)],
            }).ToValueList(),
    };

    private static TaskEndpoint Place(LocalContainer container) => new()
    {
        Id = container.Id,
        ServiceId = new ServiceId(container.Id.Value),
        NodeId = default,
        NodeAddress = default,
        Addresses = container.Addresses,
        TakesConnections = true,
    };
}
