using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.Specs;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>
/// Signs certificates as the cluster record specifies: through external CAs if it names any, and otherwise with the
/// root key. It never falls back from one to the other. Safe on any thread.
/// </summary>
internal sealed class CertificateSigner(ExternalSigner external, TimeProvider timeProvider)
{
    /// <summary>Signs a node's certificate.</summary>
    public Task<Result<ImmutableArray<byte>>> SignAsync(
        ClusterRecord cluster, SigningRequest request, CertificateIdentity identity, CancellationToken ct) =>
        SignAsync(cluster, request, identity, [], ct);

    /// <summary>Signs a node's certificate with the names and addresses by which clients reach it.</summary>
    public Task<Result<ImmutableArray<byte>>> SignAsync(
        ClusterRecord cluster, SigningRequest request, CertificateIdentity identity, ImmutableArray<string> addresses, CancellationToken ct) =>
        SignAsync(
            cluster,
            new ExternalOrder(cluster, request, identity, addresses),
            root => RootAuthorityIssuer.Issue(
                root, request.PublicKey, identity, timeProvider.GetUtcNow(), cluster.Spec.CertificateExpiry, addresses),
            ct);

    /// <summary>Signs a user's certificate. An external CA may choose the expiry itself.</summary>
    public Task<Result<ImmutableArray<byte>>> SignAsync(
        ClusterRecord cluster, SigningRequest request, UserIdentity identity, DateTimeOffset end, CancellationToken ct) => SignAsync(
        cluster,
        new ExternalOrder(cluster, request, identity, end),
        root =>
        {
            DateTimeOffset now = timeProvider.GetUtcNow();
            return RootAuthorityIssuer.Issue(root, request.PublicKey, identity, now, end - now);
        },
        ct);

    private async Task<Result<ImmutableArray<byte>>> SignAsync(
        ClusterRecord cluster, ExternalOrder order, Func<RootAuthority, ImmutableArray<byte>> issue, CancellationToken ct)
    {
        RootAuthority root = RootChain.Issuing(cluster);
        if (External(cluster, root) is { Count: > 0 } authorities) return await external.SignAsync(authorities, order, ct);
        if (!root.HasKey) return NoKey;
        return CheckClock(root) is { } error ? error : issue(root);
    }

    /// <summary>A certificate that is dated outside its root's validity would replace a good one with one that is never valid.</summary>
    private ClusterError? CheckClock(RootAuthority root)
    {
        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(root.CertificateDer.AsSpan());
        DateTime now = timeProvider.GetUtcNow().UtcDateTime;
        DateTime begin = certificate.NotBefore.ToUniversalTime();
        DateTime end = certificate.NotAfter.ToUniversalTime();
        if (now >= begin && now <= end) return null;
        return ClusterError.FailedPrecondition(
            $"the cluster's root certificate is valid from {begin:u} to {end:u}, but the manager's time is {now:u}: check its clock ('timedatectl')");
    }

    private static ClusterError NoKey => ClusterError.FailedPrecondition(
        "the managers do not have the root's key, and no external CA signs for it: name one with 'cluster node ca --rotate --external-ca …'");

    private static List<ExternalAuthority> External(ClusterRecord cluster, RootAuthority root) =>
        [.. cluster.Spec.ExternalAuthorities.Where(authority => authority.SignsFor(root.CertificateDer))];
}
