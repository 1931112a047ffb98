using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Grpc.Core;
using Registry = Cluster.Model.Objects.Registry;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    public override Task<ListRegistriesResponse> ListRegistries(ListRegistriesRequest request, ServerCallContext context) => ReadAsync(
        context, view => new ListRegistriesResponse { Registries = { ClusterOf(view).Registries.Select(RegistryCodec.ToPublicProto) } });

    public override Task<SetRegistryResponse> SetRegistry(SetRegistryRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Registry is null) throw Replies.Refused(ErrorKind.Invalid, "registry: missing");
        RequestId requestId = ReadRequestId(request.RequestId);
        Registry registry = request.Registry.ToModel() with { Name = RegistryName.Parse(request.Registry.Name).OrThrow() };
        registry = RegistryCommands.Complete(control.Committed.Current.Cluster, registry);
        if (RegistryValidator.Validate(registry) is { } error) throw error.ToRpcException();
        if (!request.Unchecked && await checkRegistry(registry, context.CancellationToken) is { } problem) throw problem.ToRpcException();
        if (request.CheckOnly) return new SetRegistryResponse();
        (await control.SubmitAsync(
            ActorOf(context), requestId, RegistryCommands.SetRequest, tx => RegistryCommands.Set(tx, registry), context.CancellationToken)).OrThrow();
        return new SetRegistryResponse();
    });

    public override Task<RemoveRegistryResponse> RemoveRegistry(RemoveRegistryRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        RequestId requestId = ReadRequestId(request.RequestId);
        string name = RegistryName.Parse(request.Name).OrThrow();
        (await control.SubmitAsync(
            ActorOf(context), requestId, RegistryCommands.RemoveRequest, tx => RegistryCommands.Remove(tx, name), context.CancellationToken))
            .OrThrow();
        return new RemoveRegistryResponse();
    });
}
