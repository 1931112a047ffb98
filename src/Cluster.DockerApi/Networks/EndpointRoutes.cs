using Cluster.Api.V1;
using Cluster.DockerApi.Containers;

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

    private async Task ConnectAsync(ApiCall call)
    {
        JsonFields json = new(await call.BodyAsync()), endpoint = json.Object("EndpointConfig");
        ConnectContainerRequest request = new() { Container = json.Text("Container") };
        request.Network = AttachmentReader.Read(call["id"], endpoint).ToProto();
        request.Address = AttachmentReader.ReadAddress(endpoint).ToString();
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
