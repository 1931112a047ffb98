using System.Collections.Immutable;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Model.Validation;
using Cluster.Rpc;
using Cluster.Store;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>
/// A second certificate for this manager's key, with the names and addresses by which users reach the machine. Their
/// clients check those, whereas cluster members check the subject. It is issued on first use, and again at half its
/// lifetime, when the node's own certificate changes, when another root issues, or when an address is missing.
/// Thread-safe.
/// </summary>
/// <param name="node">This manager's node id.</param>
/// <param name="advertised">The host:port at which others reach it.</param>
/// <param name="own">Returns the certificate that it presents to members.</param>
/// <param name="signer">Signs the certificate.</param>
/// <param name="committed">Returns the committed state.</param>
/// <param name="time">The clock.</param>
internal sealed class AddressedCertificate(
    NodeId node, string advertised, Func<SslStreamCertificateContext> own, CertificateSigner signer, Func<StoreSnapshot> committed, TimeProvider time)
    : IDisposable
{
    /// <summary>Above this number, addresses that were not requested recently are dropped.</summary>
    private const int MaxAddresses = 64;

    private readonly SemaphoreSlim _turn = new(1);
    private volatile Made? _made;

    /// <param name="addresses">The addresses that the certificate must contain; it may contain others.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<Result<SslStreamCertificateContext>> GetAsync(IReadOnlyCollection<string> addresses, CancellationToken ct)
    {
        if (Find(addresses) is { } known) return known;
        await _turn.WaitAsync(ct);
        try
        {
            return Find(addresses) is { } meanwhile ? meanwhile : await MakeAsync(addresses, ct);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private DateTime Now => time.GetUtcNow().UtcDateTime;

    private SslStreamCertificateContext? Find(IReadOnlyCollection<string> addresses) =>
        _made is { } made && ReferenceEquals(made.Own, own()) && Now < made.RenewUtc ? FindGood(addresses) : null;

    /// <summary>
    /// Returns a valid certificate even if it is due for renewal, which may be impossible while an external CA is down.
    /// </summary>
    private SslStreamCertificateContext? FindGood(IReadOnlyCollection<string> addresses) =>
        _made is { } made && Now >= made.BeginUtc && Now < made.EndUtc && committed().Cluster is { } cluster
            && made.IssuerDer.AsSpan().SequenceEqual(RootChain.Issuing(cluster).CertificateDer.AsSpan()) && addresses.All(made.Addresses.Contains)
            ? made.Context
            : null;

    private async Task<Result<SslStreamCertificateContext>> MakeAsync(IReadOnlyCollection<string> wanted, CancellationToken ct)
    {
        SslStreamCertificateContext shown = own();
        if (committed() is not { Cluster: { } cluster } view || view.GetNode(node) is not { } row)
            return ClusterError.FailedPrecondition("this manager does not know its cluster yet: try again");
        using ECDsa key = shown.TargetCertificate.GetECDsaPrivateKey()!;
        SigningRequest request = SigningRequest.Of(key);
        ImmutableSortedSet<string> addresses =
            ImmutableSortedSet.Create(StringComparer.Ordinal, [.. wanted, RpcAddress.Parse(advertised).Host, row.Spec.Name]);
        if (_made is { } before && before.Addresses.Count + addresses.Count <= MaxAddresses) addresses = addresses.Union(before.Addresses);
        Result<ImmutableArray<byte>> signed = await signer.SignAsync(
            cluster, request, new CertificateIdentity(cluster.Id, node, NodeRole.Manager), [.. addresses.Where(IsAddress)], ct);
        if (signed.Error is { } error) return FindGood(wanted) is { } good ? good : error;

        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(signed.Value.AsSpan());
        X509Certificate2Collection between =
            [.. RootChain.CrossSignatures(cluster).Select(static der => X509CertificateLoader.LoadCertificate(der.AsSpan()))];
        SslStreamCertificateContext context = SslStreamCertificateContext.Create(certificate.CopyWithPrivateKey(key), between, offline: true);
        DateTime end = certificate.NotAfter.ToUniversalTime();
        _made = new Made(shown, RootChain.Issuing(cluster).CertificateDer, addresses, Now + (end - Now) / 2, end, context);
        return context;
    }

    /// <summary>A node's name may be invalid in a certificate.</summary>
    private static bool IsAddress(string text) => TextRules.IsHostname(text) || System.Net.IPAddress.TryParse(text, out _);

    /// <param name="Own">The node's own certificate when this one was issued.</param>
    /// <param name="IssuerDer">The root that issued it.</param>
    /// <param name="Addresses">The addresses in it, plus those that a certificate cannot hold.</param>
    /// <param name="RenewUtc">The time at which renewal is due.</param>
    /// <param name="EndUtc">The expiry time.</param>
    /// <param name="Context">The TLS context to present.</param>
    private sealed record Made(
        SslStreamCertificateContext Own, ImmutableArray<byte> IssuerDer, ImmutableSortedSet<string> Addresses, DateTime RenewUtc, DateTime EndUtc,
        SslStreamCertificateContext Context)
    {
        /// <summary>The time is before this only after the clock was set back.</summary>
        public DateTime BeginUtc { get; } = Context.TargetCertificate.NotBefore.ToUniversalTime();
    }
}
