using Cluster.Model.Addresses;
using Cluster.Model.Members;

namespace Cluster.Compose.Sections;

/// <summary>
/// Reads a service's <c>network_mode</c> and <c>networks</c>, which is a list of names or a map with aliases. On each
/// of its networks a service also resolves by its name in the file.
/// </summary>
internal static class ServiceNetworks
{
    private const string Addresses = "the cluster assigns addresses; services find each other by name";

    private static readonly Dictionary<string, string> Refused = new(StringComparer.Ordinal)
    {
        ["interface_name"] = "interfaces are named eth0, eth1 and so on; let the program use its host name",
    };

    private static readonly Dictionary<string, string> Idle = new(StringComparer.Ordinal)
    {
        ["driver_opts"] = "options are given to the network, at the top of the file",
        ["gw_priority"] = "outgoing traffic is routed through the node",
        ["ipv6_address"] = Addresses,
        ["link_local_ips"] = Addresses,
        ["mac_address"] = Addresses,
        ["priority"] = "the order of a service's networks has no effect",
    };

    public static (NetworkMode Mode, ValueList<NetworkAttachment> Networks) Read(string service, FieldMap map, Declarations declared)
    {
        Field networks = map["networks"], networkMode = map["network_mode"].UnlessEmpty();
        if (networkMode.IsPresent)
        {
            if (OtherContainer.Refuse(networkMode, "network", "put both on one network, where they find each other by name"))
                return (NetworkMode.Bridge, []);
            NetworkMode mode = networkMode.Choice(("bridge", NetworkMode.Bridge), ("host", NetworkMode.Host), ("none", NetworkMode.None))
                ?? NetworkMode.Bridge;
            if (networks.IsPresent) networks.Error("a service has either networks or a network_mode");

            // On Docker's default bridge, containers find each other only by links. Here the stack's default network is
            // used, as for services that name none.
            if (networks.IsPresent || mode != NetworkMode.Bridge) return (mode, []);
        }

        List<(string Network, ValueList<string> Aliases, NetworkAddress Address)> attachments = [];
        HashSet<string> keys = new(StringComparer.Ordinal);
        List<(Field Field, string Key, ValueList<string> Aliases, NetworkAddress Address)> references = References(networks);
        foreach ((Field field, string key, ValueList<string> aliases, NetworkAddress address) in references)
        {
            if (declared.Use(field, key) is not { } network) continue;
            if (!keys.Add(key)) field.Error($"network {key} is given twice");
            if (network is { IsExternal: true, Name: "host" or "none" })
            {
                // Swarm stack files select these modes this way.
                if (references.Count > 1) field.Error($"with the network {network.Name} a service can have no others");
                return (network.Name == "host" ? NetworkMode.Host : NetworkMode.None, []);
            }

            // Docker's bridge is the way out, which every container has. Alone it means network_mode: bridge.
            if (IsDockersBridge(network) && references.Count == 1)
                network = declared.Use(field, StackNames.DefaultNetwork)!;
            if (!IsDockersBridge(network)) attachments.Add((network.Name, aliases, address));
        }

        // Two keys may refer to the same external network.
        return (NetworkMode.Bridge, attachments.GroupBy(static one => one.Network).OrderBy(static one => one.Key, StringComparer.Ordinal)
            .Select(one => new NetworkAttachment(one.Key, default, one.SelectMany(static part => part.Aliases)
                .Append(service).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToValueList())
            {
                Address = one.Max(static part => part.Address),
            }).ToValueList());
    }

    /// <summary>Released versions ignored fixed addresses, so a file that has one where none is possible still deploys.</summary>
    public static ServiceSpec DropImpossibleAddresses(ServiceSpec service, Field networks)
    {
        if (!service.HasFixedAddress() || service.FindFixedAddressObstacle() is not { } obstacle) return service;
        networks.Warn($"ipv4_address has no effect: {obstacle}");
        return service.WithoutFixedAddresses();
    }

    private static NetworkAddress AddressOf(Field field)
    {
        if (field.UnlessEmpty().Text() is not { } text) return default;
        if (NetworkAddress.TryParse(text.Trim(), out NetworkAddress address) && address.IsV4) return address;
        field.Error($"'{text}' is not an IPv4 address, such as 10.0.1.5");
        return default;
    }

    private static bool IsDockersBridge(Declaration network) => network is { IsExternal: true, Name: "bridge" };

    private static List<(Field Field, string Key, ValueList<string> Aliases, NetworkAddress Address)> References(Field networks)
    {
        List<(Field, string, ValueList<string>, NetworkAddress)> references = [];
        if (networks.IsMap)
        {
            foreach ((string key, Field field) in networks.Named())
            {
                FieldMap map = field.Map();
                references.Add((field, key, map["aliases"].Texts(), AddressOf(map["ipv4_address"])));
                map.Done(Refused, Idle);
            }
        }
        else
        {
            foreach (Field item in networks.Items())
                if (item.Text() is { } key) references.Add((item, key, [], default));
        }

        if (references.Count == 0) references.Add((networks, StackNames.DefaultNetwork, [], default));
        return references;
    }
}
