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

namespace Cluster.Manager.Certificates;

/// <summary>
/// This manager's certificate once more, for the same key, with the names and addresses by which people reach the machine: their programs compare
/// these, where members of the cluster go by the subject. Made when it is first wanted, and again when half of its life is over, when the node's own
/// is another, when another root issues, and for an address that it lacks. Thread-safe.
/// </summary>
/// <param name="node">This manager's.</param>
/// <param name="advertised">host:port, by which others reach it.</param>
/// <param name="own">The certificate that it shows to members.</param>
/// <param name="signer">Signs.</param>
/// <param name="committed">The rows.</param>
/// <param name="time">The time.</param>
internal sealed class AddressedCertificate(
    NodeId node, string advertised, Func<SslStreamCertificateContext> own, CertificateSigner signer, Func<StoreSnapshot> committed, TimeProvider time)
    : IDisposable
{
    /// <summary>Above that, those that nobody has asked for lately go.</summary>
    private const int MaxAddresses = 64;

    private readonly SemaphoreSlim _turn = new(1);
    private volatile Made? _made;

    /// <param name="addresses">That it must have; others may be in it, too.</param>
    /// <param name="ct">Gives up.</param>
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

    /// <summary>Also one that is to be renewed, where that is not possible now: an authority elsewhere may be down.</summary>
    private SslStreamCertificateContext? FindGood(IReadOnlyCollection<string> addresses) =>
        _made is { } made && Now < made.EndUtc && committed().Cluster is { } cluster
            && made.IssuerDer.AsSpan().SequenceEqual(RootChain.Issuing(cluster).CertificateDer.AsSpan()) && addresses.All(made.Addresses.Contains)
            ? made.Context
            : null;

    private async Task<Result<SslStreamCertificateContext>> MakeAsync(IReadOnlyCollection<string> wanted, CancellationToken ct)
    {
        SslStreamCertificateContext shown = own();
        if (committed() is not { Cluster: { } cluster } view || view.GetNode(node) is not { } row)
            return Refusal.FailedPrecondition("this manager does not know its cluster yet: try again");
        using ECDsa key = shown.TargetCertificate.GetECDsaPrivateKey()!;
        SigningRequest request = SigningRequest.Of(key);
        ImmutableSortedSet<string> addresses =
            ImmutableSortedSet.Create(StringComparer.Ordinal, [.. wanted, RpcAddress.Parse(advertised).Host, row.Spec.Name]);
        if (_made is { } before && before.Addresses.Count + addresses.Count <= MaxAddresses) addresses = addresses.Union(before.Addresses);
        Result<ImmutableArray<byte>> signed = await signer.SignAsync(
            cluster, request, new CertificateIdentity(cluster.Id, node, NodeRole.Manager), [.. addresses.Where(IsAddress)], ct);
        if (signed.Refusal is { } refusal) return FindGood(wanted) is { } good ? good : refusal;

        using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(signed.Value.AsSpan());
        X509Certificate2Collection between =
            [.. RootChain.CrossSignatures(cluster).Select(static der => X509CertificateLoader.LoadCertificate(der.AsSpan()))];
        SslStreamCertificateContext context = SslStreamCertificateContext.Create(certificate.CopyWithPrivateKey(key), between, offline: true);
        DateTime end = certificate.NotAfter.ToUniversalTime();
        _made = new Made(shown, RootChain.Issuing(cluster).CertificateDer, addresses, Now + (end - Now) / 2, end, context);
        return context;
    }

    /// <summary>A node may be called what no certificate can say.</summary>
    private static bool IsAddress(string text) => TextRules.IsHostname(text) || System.Net.IPAddress.TryParse(text, out _);

    /// <param name="Own">Beside which it was made.</param>
    /// <param name="IssuerDer">The root that issued it.</param>
    /// <param name="Addresses">Those in it, and those that cannot be.</param>
    /// <param name="RenewUtc">When the next one is due.</param>
    /// <param name="EndUtc">When it is good for nothing any more.</param>
    /// <param name="Context">To show.</param>
    private sealed record Made(
        SslStreamCertificateContext Own, ImmutableArray<byte> IssuerDer, ImmutableSortedSet<string> Addresses, DateTime RenewUtc, DateTime EndUtc,
        SslStreamCertificateContext Context);
}
