using Cluster.Api.V1;
using Cluster.DockerApi.Containers;
using Cluster.Model.Addresses;

namespace Cluster.DockerApi.Networks;

/// <summary>Connects standalone containers to this machine's networks, and disconnects them.</summary>
internal sealed class EndpointRoutes(NodeConnection node)
{
    private readonly StandaloneContainerClient _own = new(node);

    public void AddTo(Router router)
    {
        router.Post("/networks/{id}/connect", _own.Answer(ConnectAsync));
        router.Post("/networks/{id}/disconnect", _own.Answer(DisconnectAsync));
    }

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
        string ipv4 = chosen.Text("IPv4Address"), ipv6 = chosen.Text("IPv6Address");
        return NetworkAddress.TryParse(ipv6.Length > 0 ? ipv6 : ipv4, out NetworkAddress address) ? address
            : throw chosen.Wrong("IPv4Address", "an IP address");
    }

    /// <summary>Clients send back what was told of another container, and want none of it. A wish is refused.</summary>
    public static void PassFacts(JsonFields json)
    {
        string mac = json.Text("MacAddress");
        bool isDerived = mac == NetworkJson.MacAddressOf(json.Text("IPAddress"))
            || mac == NetworkJson.MacAddressOf(json.Object("IPAMConfig").Text("IPv4Address"));
        if (!isDerived)
            json.Refuse("MacAddress", "it is derived from the container's address, which --ip sets");
        json.Refuse("DriverOpts", "networks have no options for single containers");
        json.Refuse("GwPriority", "the default route always goes through the node's bridge");
    }

    private async Task ConnectAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync()), endpoint = json.Object("EndpointConfig");
        ConnectContainerRequest request = new() { Container = json.Text("Container"), Network = Read(call["id"], endpoint).ToProto() };
        request.Address = ReadAddress(endpoint).ToString();
        request.Links.Add(endpoint.Texts("Links").Select(LocalContainerReader.ReadLink)
            .Select(static link => new LocalLink { Container = link.Container, Alias = link.Alias }));
        json.RefuseRest();
        await node.LocalNetworks.ConnectContainerAsync(request, node.Soon(call.Ct));
        await call.DoneAsync();
    }

    /// <summary>The force option would make no difference.</summary>
    private async Task DisconnectAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync());
        DisconnectContainerRequest request = new() { Container = json.Text("Container"), Network = call["id"] };
        json.Flag("Force");
        json.RefuseRest();
        await node.LocalNetworks.DisconnectContainerAsync(request, node.Soon(call.Ct));
        await call.DoneAsync();
    }
}
