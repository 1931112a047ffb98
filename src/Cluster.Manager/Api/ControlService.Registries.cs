using Cluster.Api.Codec;
using Cluster.Api.Errors;
using Cluster.Api.V1;
using Cluster.Control.Api;
using Cluster.Manager.Registries;
using Cluster.Model.Parsing;
using Cluster.Model.Validation;
using Cluster.Store;
using Grpc.Core;
using Registry = Cluster.Model.Objects.Registry;
using RegistryLogin = Cluster.Model.Objects.RegistryLogin;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Manager.Api;

internal sealed partial class ControlService
{
    public required RegistryLookup RegistryLookup { get; init; }

    /// <summary>Makes the image lookups that the calling method starts try these logins first.</summary>
    public required Action<IEnumerable<Registry>> UseLogins { get; init; }

    public override Task<ListRegistriesResponse> ListRegistries(ListRegistriesRequest request, ServerCallContext context) => ReadAsync(
        context, view => new ListRegistriesResponse { Registries = { ClusterOf(view).Registries.Select(RegistryCodec.ToPublicProto) } });

    public override Task<SetRegistryResponse> SetRegistry(SetRegistryRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        if (request.Registry is null) throw Replies.Refused(ErrorKind.Invalid, "registry: missing");
        RequestId requestId = ReadRequestId(request.RequestId);

        // A helper runs as root on the managers, and hands out the access that their machines have at a cloud provider.
        bool isAdministrator = authorizer.CallerOf(context) is { User: null } or { Role: >= Model.Certificates.UserRole.Administrator };
        if (request.CredentialHelper.Length > 0 && !isAdministrator)
            throw Replies.Refused(ErrorKind.PermissionDenied, "only an administrator may set a credential helper, because the managers run it");
        Registry registry = ReadRegistry(request);
        StoreSnapshot view = control.Committed.Current;
        Registry complete = RegistryCommands.Complete(view.Cluster, registry);
        if (RegistryValidator.Validate(complete) is { } error) throw error.ToRpcException();
        if (!request.Unchecked) await CheckRegistryAsync(view, registry, complete, context.CancellationToken);
        if (request.CheckOnly) return new SetRegistryResponse();
        (await control.SubmitAsync(
            ActorOf(context), requestId, RegistryCommands.SetRequest, tx => RegistryCommands.Set(tx, registry), context.CancellationToken)).OrThrow();
        return new SetRegistryResponse();
    });

    public override Task<RemoveRegistryResponse> RemoveRegistry(RemoveRegistryRequest request, ServerCallContext context) => Replies.Of(async () =>
    {
        RequestId requestId = ReadRequestId(request.RequestId);
        RepositoryPrefix name = RepositoryPrefix.Parse(request.Name).OrThrow();
        (await control.SubmitAsync(
            ActorOf(context), requestId, RegistryCommands.RemoveRequest, tx => RegistryCommands.Remove(tx, name.Registry, name.Path),
            context.CancellationToken)).OrThrow();
        return new RemoveRegistryResponse();
    });

    /// <summary>Returns what the request changes.</summary>
    private static Registry ReadRegistry(SetRegistryRequest request)
    {
        if (request.Registry.Logins.Count > 0)
            throw Replies.Refused(ErrorKind.Invalid, "registry.logins: set one login at a time, with repository, credential_helper and service");
        Registry registry = request.Registry.ToModel() with { Name = RegistryName.Parse(request.Registry.Name).OrThrow() };
        RegistryLogin login = new() { Repository = request.Repository, CredentialHelper = request.CredentialHelper, Service = request.Service };
        if (login == RegistryLogin.Anonymous) return registry;
        return registry with { User = "", Password = "", Logins = [login with { User = registry.User, Password = registry.Password }] };
    }

    /// <summary>Checks the given login; or, if only settings were given, the stored login that covers the most.</summary>
    private async Task CheckRegistryAsync(StoreSnapshot view, Registry given, Registry complete, CancellationToken ct)
    {
        RegistryLogin login = given.AllLogins().FirstOrDefault()
            ?? complete.AllLogins().LastOrDefault(static stored => stored.Service.Length == 0)
            ?? complete.AllLogins().FirstOrDefault(RegistryLogin.Anonymous);
        Registry tried = (await RegistryLookup.ForCheckAsync(view, complete, login, ct)).OrThrow();
        if (await checkRegistry(tried, ct) is { } problem) throw problem.ToRpcException();
    }
}
