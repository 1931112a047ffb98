using Cluster.Model.Addresses;

namespace Cluster.DockerFormat.Reading;

/// <summary>Reads how a standalone container is attached to a network.</summary>
public static class AttachmentReader
{
    /// <summary>Reads a network attachment from Docker's EndpointSettings.</summary>
    public static Model.Specs.NetworkAttachment Read(string network, JsonFields json)
    {
        PassFacts(json);
        return new(network, default, json.Texts("Aliases"));
    }

    /// <summary>Returns the static address that the client chose. None means the next free one.</summary>
    public static NetworkAddress ReadAddress(JsonFields json)
    {
        JsonFields chosen = json.Object("IPAMConfig");
        string ipv4 = chosen.Text("IPv4Address"),
            ipv6 = chosen.Text("IPv6Address");
        return NetworkAddress.TryParse(ipv6.Length > 0 ? ipv6 : ipv4, out NetworkAddress address)
            ? address
            : throw chosen.Wrong("IPv4Address", "an IP address");
    }

    /// <summary>Clients send back what was told of another container, and want none of it. A wish is refused.</summary>
    public static void PassFacts(JsonFields json)
    {
        string mac = json.Text("MacAddress");
        bool isDerived =
            mac == NetworkJson.MacAddressOf(json.Text("IPAddress"))
            || mac == NetworkJson.MacAddressOf(json.Object("IPAMConfig").Text("IPv4Address"));
        if (!isDerived)
            json.Refuse("MacAddress", "it is derived from the container's address, which --ip sets");
        json.Refuse("DriverOpts", "networks have no options for single containers");
        json.Refuse("GwPriority", "the default route always goes through the node's bridge");
    }
}
