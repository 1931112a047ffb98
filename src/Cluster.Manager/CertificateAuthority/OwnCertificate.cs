using System.Collections.Immutable;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Control.Api;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>
/// Issues a short-lived certificate to this manager itself if its own expired while it was off, or has not begun
/// because the clock was ahead. No manager trusts such a certificate, not even its owner, so if all had been off, none
/// could renew. This admits no outsider: it needs the root key, which any holder of the log has anyway; it is for the
/// node, key and role in the record; and other managers check it against their newer records.
/// </summary>
/// <param name="node">This manager's node id.</param>
/// <param name="own">Returns the certificate that it presents.</param>
/// <param name="signer">Signs the certificate.</param>
/// <param name="committed">Returns the committed state.</param>
internal sealed class OwnCertificate(NodeId node, Func<SslStreamCertificateContext> own, CertificateSigner signer, Func<StoreSnapshot> committed)
{
    /// <summary>The certificate only has to last until the managers have a quorum again and renew it.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    /// <summary>Returns the certificate and the cross-signatures that chain it to former roots, in DER.</summary>
    public async Task<Result<ImmutableArray<ImmutableArray<byte>>>> IssueAsync(CancellationToken ct)
    {
        if (committed() is not { Cluster: { } cluster } view) return ClusterError.FailedPrecondition("this manager does not know its cluster yet");
        using ECDsa key = own().TargetCertificate.GetECDsaPrivateKey()!;
        SigningRequest request = SigningRequest.Of(key);
        if (view.GetNode(node) is not { } row || ManagerCommands.RoleOf(row) != NodeRole.Manager
            || !row.Certificate.PublicKeyDigest.AsSpan().SequenceEqual(request.PublicKeyDigest.AsSpan()))
        {
            return ClusterError.FailedPrecondition($"node {node} is not a manager with this key, according to its own log");
        }

        Result<ImmutableArray<byte>> signed = await signer.SignAsync(
            cluster with { Spec = cluster.Spec with { CertificateExpiry = Lifetime } }, request,
            new CertificateIdentity(cluster.Id, node, NodeRole.Manager), ct);
        return signed.Error is { } error
            ? error
            : ImmutableArray.Create<ImmutableArray<byte>>([signed.Value, .. RootChain.CrossSignatures(cluster)]);
    }
}
