using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Model.Objects;
using Grpc.Core;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    public override Task<GetNetworkResponse> GetNetwork(GetNetworkRequest request, ServerCallContext context) =>
        ReadAsync(context, view => new GetNetworkResponse { Network = Lookup.Network(view, request.Network).OrThrow().ToProto() });

    public override Task<ListNetworksResponse> ListNetworks(ListNetworksRequest request, ServerCallContext context) => ReadAsync(context, view =>
    {
        NetworkId after = new(ReadOptionalId(request.AfterNetworkId, "after_network_id"));
        ListPage<NetworkRecord, Network> page = ListPage.Of(
            view.Networks.SkipWhile(network => network.Id.CompareTo(after) <= 0 && !after.IsNone),
            request.Limit,
            MaxListedNetworks,
            network => network.ToProto());
        return new ListNetworksResponse { Networks = { page.Items }, NextAfterNetworkId = page.HasMore ? page.Items[^1].Id : "" };
    });

    public override Task<CreateNetworkResponse> CreateNetwork(CreateNetworkRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Spec is null) throw Replies.Refused(ErrorKind.Invalid, "spec: missing");
        RequestId requestId = ReadRequestId(request.RequestId);
        Model.Specs.NetworkSpec spec = request.Spec.ToModel();
        NetworkRecord network = (await control.SubmitAsync(
            ActorOf(context), requestId, NetworkCommands.CreateRequest, tx => NetworkCommands.Create(tx, spec, ids), context.CancellationToken))
            .OrThrow();
        return new CreateNetworkResponse { Network = network.ToProto() };
    });

    public override Task<RemoveNetworkResponse> RemoveNetwork(RemoveNetworkRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        NetworkId id = new(ReadId(request.NetworkId, "network_id"));
        RequestId requestId = ReadRequestId(request.RequestId);
        (await control.SubmitAsync(
            ActorOf(context), requestId, NetworkCommands.RemoveRequest, tx => NetworkCommands.Remove(tx, id), context.CancellationToken)).OrThrow();
        return new RemoveNetworkResponse();
    });
}
