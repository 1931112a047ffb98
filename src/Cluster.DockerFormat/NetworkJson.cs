using System.Globalization;
using Cluster.Model.Addresses;
using Cluster.Model.Naming;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Model.States;

namespace Cluster.DockerFormat;

/// <summary>A network as <c>inspect</c> shows it, in the shape of Docker's API.</summary>
public static class NetworkJson
{
    public const string Driver = "overlay";

    /// <summary>The driver name of networks that a user created on one machine.</summary>
    public const string LocalDriver = "bridge";

    /// <summary>The scope of networks that span all nodes.</summary>
    public const string Scope = "swarm";

    /// <summary>The scope of networks on one machine.</summary>
    public const string LocalScope = "local";

    public static string DriverOf(NetworkRecord network) => network.IsLocal ? LocalDriver : Driver;

    public static string ScopeOf(NetworkRecord network) => network.IsLocal ? LocalScope : Scope;

    public static JsonObject Of(NetworkRecord network) => new()
    {
        ["Name"] = network.Spec.Name,
        ["Id"] = network.Id.ToString(),
        ["Created"] = JsonText.Of(network.Meta.CreatedAt),
        ["Scope"] = ScopeOf(network),
        ["Driver"] = DriverOf(network),
        ["EnableIPv6"] = !network.Ipv6Subnet.IsNone,
        ["IPAM"] = new JsonObject { ["Driver"] = "default", ["Config"] = AddressesOf(network) },
        ["Internal"] = network.Spec.IsInternal,
        ["Attachable"] = network.Spec.IsAttachable,
        ["Ingress"] = network.IsIngress,
        ["Options"] = OptionsOf(network),
        ["Labels"] = JsonText.Of(network.Spec.Labels.Items),
    };

    /// <summary>Formats a network spec with the fields of the resulting network.</summary>
    public static JsonObject Of(NetworkSpec spec)
    {
        JsonObject network = Of(new NetworkRecord { Id = default, Spec = spec, Vni = 0, Subnet = spec.Subnet, Ipv6Subnet = spec.Ipv6Subnet });
        JsonObject json = new() { ["EnableIPv6"] = spec.IsDualStack, ["Attachable"] = spec.IsAttachable };
        foreach (string field in (string[])["IPAM", "Internal", "Options", "Labels"]) json[field] = network[field]!.DeepClone();
        return json;
    }

    /// <summary>Returns a machine's running containers on one of its local networks, keyed by id.</summary>
    public static JsonObject ContainersOn(NetworkRecord network, IEnumerable<Api.V1.LocalContainer> containers)
    {
        JsonObject json = [];
        string id = network.Id.ToString();
        foreach (Api.V1.LocalContainer container in containers)
        {
            if (container.Status.State != Api.V1.LocalContainerState.Running) continue;
            if (container.NetworkAddresses.FirstOrDefault(address => address.NetworkId == id) is not { } own) continue;
            json[container.Id] = ContainerOn(network, container.Id, container.Spec.Name, own.ToModel());
        }

        return json;
    }

    /// <summary>Returns the nodes' standalone containers on a cluster network, keyed by id.</summary>
    public static JsonObject ContainersOn(NetworkRecord network, IEnumerable<Api.V1.Node> nodes)
    {
        JsonObject json = [];
        foreach (Api.V1.Node node in nodes)
        {
            foreach (ContainerAttachment container in node.Description.Attachments.Select(static one => one.ToModel()))
            {
                if (container.Addresses.FirstOrDefault(address => address.NetworkId == network.Id) is not { Address.IsNone: false } own) continue;
                JsonObject shown = ContainerOn(network, container.Id.ToString(), container.Name, own);
                shown["NodeID"] = node.Id;
                json[container.Id.ToString()] = shown;
            }
        }

        return json;
    }

    /// <summary>Whether the service uses the network.</summary>
    public static bool HasOn(NetworkRecord network, ServiceRecord service) =>
        network.IsIngress ? !service.PublishedPorts.IsEmpty : service.Spec.Networks.Any(attachment => attachment.Id == network.Id);

    /// <summary>Formats a service with its virtual IP on the network, and its tasks that have not terminated.</summary>
    public static JsonObject Of(NetworkRecord network, ServiceRecord service, IEnumerable<TaskRecord> tasks) => new()
    {
        ["VIP"] = AddressOn(network, service.Addresses),
        ["VIPv6"] = Ipv6AddressOn(network, service.Addresses),
        ["Ports"] = JsonText.Of(network.IsIngress ? service.PublishedPorts.Select(PortSyntax.Format) : []),
        ["Tasks"] = new JsonArray([.. tasks.Where(task => !task.Status.State.IsTerminal() && AddressOn(network, task.Addresses).Length > 0)
            .OrderBy(task => task.Slot).Select(task => new JsonObject
            {
                ["Name"] = TaskName.Of(service.Spec.Name, task),
                ["EndpointIP"] = AddressOn(network, task.Addresses),
                ["EndpointIPv6"] = Ipv6AddressOn(network, task.Addresses),
                ["NodeID"] = task.NodeId.ToString(),
            })]),
    };

    /// <summary>Formats an endpoint's address with the subnet's prefix length.</summary>
    public static string AddressOn(NetworkRecord network, AttachedAddress address) =>
        string.Create(CultureInfo.InvariantCulture, $"{address.Address}/{network.Subnet.PrefixLength}");

    /// <summary>The MAC address of a container's interface follows from its IPv4 address; empty without one.</summary>
    public static string MacAddressOf(string address) =>
        NetworkAddress.TryParse(address, out NetworkAddress parsed) && parsed.IsV4
            ? "02:42:" + string.Join(':', parsed.ToIPAddress().GetAddressBytes()
                .Select(static part => part.ToString("x2", CultureInfo.InvariantCulture)))
            : "";

    /// <summary>Formats a task's network attachment from its record.</summary>
    public static JsonObject Attachment(NetworkRecord network, AttachedAddress address) => new()
    {
        ["Network"] = new JsonObject
        {
            ["ID"] = network.Id.ToString(),
            ["Version"] = new JsonObject { ["Index"] = network.Meta.Version },
            ["Spec"] = new JsonObject
            {
                ["Name"] = network.Spec.Name,
                ["Labels"] = JsonText.Of(network.Spec.Labels.Items),
                ["DriverConfiguration"] = new JsonObject { ["Name"] = Driver },
                ["Ingress"] = network.IsIngress,
                ["Scope"] = Scope,
            },
            ["DriverState"] = new JsonObject { ["Name"] = Driver, ["Options"] = OptionsOf(network) },
            ["IPAMOptions"] = new JsonObject { ["Driver"] = new JsonObject { ["Name"] = "default" }, ["Configs"] = AddressesOf(network) },
        },
        ["Addresses"] = JsonText.Of([AddressOn(network, address)]),
    };

    private static JsonObject ContainerOn(NetworkRecord network, string id, string name, AttachedAddress address) => new()
    {
        ["Name"] = name,
        ["EndpointID"] = id,
        ["IPv4Address"] = AddressOn(network, address),
        ["IPv6Address"] = network.Ipv6Subnet.IsNone ? "" : string.Create(
            CultureInfo.InvariantCulture, $"{Ipv6AddressOn(network, [address])}/{network.Ipv6Subnet.PrefixLength}"),
        ["MacAddress"] = MacAddressOf(address.Address.ToString()),
    };

    private static JsonArray AddressesOf(NetworkRecord network)
    {
        JsonObject json = new() { ["Subnet"] = network.Subnet.ToString() };
        if (!network.Spec.IpRange.IsNone) json["IPRange"] = network.Spec.IpRange.ToString();
        if (!network.Spec.Gateway.IsNone) json["Gateway"] = network.Spec.Gateway.ToString();
        if (!network.Spec.AuxiliaryAddresses.IsEmpty)
            json["AuxiliaryAddresses"] = JsonText.Of(
                network.Spec.AuxiliaryAddresses.Select(auxiliary => KeyValuePair.Create(auxiliary.Name, auxiliary.Address.ToString())));
        JsonObject ipv6 = new() { ["Subnet"] = network.Ipv6Subnet.ToString() };
        if (!network.Spec.Ipv6Range.IsNone) ipv6["IPRange"] = network.Spec.Ipv6Range.ToString();
        if (!network.Spec.Ipv6Gateway.IsNone) ipv6["Gateway"] = network.Spec.Ipv6Gateway.ToString();
        // Avoid collection expressions, which add items through a method that native code does not support.
        return network.Ipv6Subnet.IsNone ? new JsonArray(json) : new JsonArray(json, ipv6);
    }

    private static JsonObject OptionsOf(NetworkRecord network)
    {
        JsonObject json = [];
        if (!network.IsLocal) json["com.docker.network.driver.overlay.vxlanid_list"] = network.Vni.ToString(CultureInfo.InvariantCulture);
        if (network.Spec.IsEncrypted) json["encrypted"] = "";
        if (network.Spec.Mtu > 0) json["com.docker.network.driver.mtu"] = network.Spec.Mtu.ToString(CultureInfo.InvariantCulture);
        return json;
    }

    private static string AddressOn(NetworkRecord network, ValueList<AttachedAddress> addresses)
    {
        NetworkAddress address = addresses.FirstOrDefault(attached => attached.NetworkId == network.Id).Address;
        return address.ToString();
    }

    /// <summary>Returns an empty string if the network has no IPv6.</summary>
    private static string Ipv6AddressOn(NetworkRecord network, ValueList<AttachedAddress> addresses)
    {
        NetworkAddress address = addresses.FirstOrDefault(attached => attached.NetworkId == network.Id).Address;
        return network.Ipv6Subnet.IsNone || address.IsNone ? "" : network.Ipv6Subnet.AddressOf(address).ToString();
    }
}
