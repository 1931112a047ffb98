using Cluster.Control.Api;
using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Routes;

/// <summary>
/// Decides which other hosts may use the certificates that routes name with <c>cert=</c>. Anybody can write any name into
/// a certificate, so its names alone give no right to another stack's host.
/// </summary>
internal sealed class OwnCertificates(StoreView view, IEnumerable<HostRoute> routes, DateTimeOffset now)
{
    private readonly Offer[] _offers =
    [
        .. routes.Where(static route => route.Spec.Certificate.Length > 0).Select(route => Read(view, route.Spec, now)),
    ];

    /// <summary>Returns the certificate that covers a host and expires last, or null.</summary>
    /// <param name="users">The routes that need the host's certificate.</param>
    public SharedCertificate? Find(string host, IEnumerable<HostRoute> users) =>
        Covering(host)
            .Where(offer => MayServe(offer, host, users))
            .Select(static offer => offer.Usable!)
            .MaxBy(static one => one.Validity.NotAfter);

    /// <summary>Whether any certificate covers a host, with or without the right to.</summary>
    public bool Cover(string host) => Covering(host).Any();

    /// <summary>Whether a secret is unusable for now, as it is between the updates of a certificate and of its key.</summary>
    public bool IsBroken(string secret, string host, IEnumerable<HostRoute> users)
    {
        Offer[] named = Array.FindAll(_offers, offer =>
            offer.Route.Certificate == secret && MayServe(offer, host, users)
        );
        return named.Length > 0 && named.All(static offer => offer.Usable is null);
    }

    private static Offer Read(StoreView view, RouteSpec route, DateTimeOffset now)
    {
        SecretRecord? chain = view.FindSecretByName(SecretKind.Secret, route.Certificate);
        SharedCertificate? certificate = SharedCertificate.Of(
            chain,
            view.FindSecretByName(SecretKind.Secret, route.Key)
        );
        bool isValid = certificate?.Validity.NotBefore <= now && now < certificate.Validity.NotAfter;
        string? stack = chain is null ? null : Model.Backups.BackupLabels.OwnerOf(chain.Labels);
        return new(route, stack, stack is not null && IsScoped(view, stack), isValid ? certificate : null);
    }

    private static bool IsScoped(StoreView view, string stack) =>
        Scopes.WriterScopes.All(view).Any(scope => scope.Covers(stack));

    private IEnumerable<Offer> Covering(string host) =>
        _offers.Where(offer => offer.Usable?.Validity.Covers(host) == true);

    private bool MayServe(Offer offer, string host, IEnumerable<HostRoute> users)
    {
        // Only identities without a scope can write a secret outside stacks.
        if (
            offer.Stack is null
            || users.All(user => StackMembers.StackOf(view.GetService(user.Service)) == offer.Stack)
        )
        {
            return true;
        }

        return !offer.IsScoped && offer.Route.Host == (SiteValidity.WildcardOf(host) ?? host);
    }

    /// <param name="Stack">The stack of the secret.</param>
    /// <param name="IsScoped">Whether an identity with a scope can change that stack.</param>
    private sealed record Offer(RouteSpec Route, string? Stack, bool IsScoped, SharedCertificate? Usable);
}

/// <summary>A route for which the proxies terminate TLS.</summary>
internal sealed record HostRoute(ServiceId Service, RouteSpec Spec);
