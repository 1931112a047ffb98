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
        if (json.Text("MacAddress") != NetworkJson.MacAddressOf(json.Text("IPAddress")))
            json.Refuse("MacAddress", "it is derived from the container's address, which --ip sets");
        json.Refuse("DriverOpts", "networks have no options for single containers");
        json.Refuse("GwPriority", "the default route always goes through the node's bridge");
    }

    private async Task ConnectAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync()), endpoint = json.Object("EndpointConfig");
        ConnectContainerRequest request = new() { Container = json.Text("Container"), Network = Read(call["id"], endpoint).ToProto() };
        request.Address = ReadAddress(endpoint).ToString();
        string[] links = [.. endpoint.Texts("Links")];
        json.RefuseRest();
        if (links.Length > 0) await CheckLinksAsync(request.Container, links, call.Ct);
        await node.LocalNetworks.ConnectContainerAsync(request, node.Soon(call.Ct));
        await call.DoneAsync();
    }

    /// <summary>docker-compose repeats the links for each network, but they apply to all networks.</summary>
    private async Task CheckLinksAsync(string container, string[] links, CancellationToken ct)
    {
        ListContainersRequest request = new() { Container = container };
        LocalContainerSpec spec = (await node.Containers.ListContainersAsync(request, node.Soon(ct))).Containers[0].Spec;
        if (links.FirstOrDefault(link => !spec.ToModel().Links.Contains(LocalContainerReader.ReadLink(link))) is { } unknown)
            throw ApiException.Invalid($"EndpointConfig.Links: {spec.Name} was created without the link {unknown}: create it with that");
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
