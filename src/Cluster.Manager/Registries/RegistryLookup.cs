using Cluster.Api.Codec;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Store;

namespace Cluster.Manager.Registries;

/// <summary>Answers a node that asks for a registry's settings and logins, running credential helpers for it.</summary>
/// <param name="helpers">The credential helpers of this manager.</param>
/// <param name="self">This manager, which errors of helpers name.</param>
internal sealed class RegistryLookup(CredentialHelperCache helpers, NodeId self)
{
    public async Task<V1.GetRegistryResponse> AnswerAsync(
        StoreView view,
        NodeId node,
        V1.GetRegistryRequest request,
        CancellationToken ct
    )
    {
        if (view.Cluster?.Registries.FirstOrDefault(known => known.Name == request.Name) is not { } registry)
        {
            return new V1.GetRegistryResponse();
        }

        if (!request.HasRepository)
        {
            return new V1.GetRegistryResponse
            {
                Registry = (await ForOlderNodeAsync(view, node, registry, ct)).ToProto(),
            };
        }

        V1.GetRegistryResponse response = new() { Registry = SettingsOf(registry).ToProto() };
        if (request.Repository.Length == 0)
        {
            return response;
        }

        foreach (RegistryLogin login in LoginGrants.For(view, node, registry, request.Repository))
        {
            Result<RegistryLogin> resolved = await ResolveAsync(registry.Name, login, request.Refused, ct);
            if (resolved.Error is { } error)
            {
                response.Problem = OnThisManager(view, error).Message;
                continue;
            }

            response.Logins.Add(resolved.Value.ToProto());
        }

        return response;
    }

    /// <summary>Returns the settings with the one user and password that a check of the registry is to use.</summary>
    public async Task<Result<Registry>> ForCheckAsync(
        StoreView view,
        Registry registry,
        RegistryLogin login,
        CancellationToken ct
    )
    {
        if (login.CredentialHelper.Length == 0)
        {
            return WithLogin(registry, login);
        }

        Result<RegistryLogin> renewed = await helpers.RenewAsync(login.CredentialHelper, registry.Name, ct);
        if (renewed.Error is { } error)
        {
            return OnThisManager(view, error);
        }

        return WithLogin(registry, renewed.Value);
    }

    private static Registry SettingsOf(Registry registry) => WithLogin(registry, RegistryLogin.Anonymous);

    private static Registry WithLogin(Registry registry, RegistryLogin login) =>
        registry with
        {
            User = login.User,
            Password = login.Password,
            Logins = [],
        };

    private async Task<Registry> ForOlderNodeAsync(StoreView view, NodeId node, Registry registry, CancellationToken ct)
    {
        RegistryLogin login = LoginGrants.ForOlderNode(view, node, registry) ?? RegistryLogin.Anonymous;
        Result<RegistryLogin> resolved = await ResolveAsync(registry.Name, login, [], ct);

        // It would take a mirror's path for a part of the host.
        ValueList<string> mirrors = registry
            .Mirrors.Where(static mirror => !mirror.Contains('/', StringComparison.Ordinal))
            .ToValueList();
        return WithLogin(registry with { Mirrors = mirrors }, resolved.IsOk ? resolved.Value : RegistryLogin.Anonymous);
    }

    private async Task<Result<RegistryLogin>> ResolveAsync(
        string registry,
        RegistryLogin login,
        IReadOnlyCollection<string> refused,
        CancellationToken ct
    )
    {
        if (login.CredentialHelper.Length == 0)
        {
            return login;
        }

        Result<RegistryLogin> result = await helpers.GetAsync(login.CredentialHelper, registry, refused, ct);
        if (result.Error is { } error)
        {
            return error;
        }

        return login with
        {
            User = result.Value.User,
            Password = result.Value.Password,
        };
    }

    private ClusterError OnThisManager(StoreView view, ClusterError error) =>
        ClusterError.FailedPrecondition($"on manager {view.GetNode(self)?.Spec.Name}, {error.Message}");
}
