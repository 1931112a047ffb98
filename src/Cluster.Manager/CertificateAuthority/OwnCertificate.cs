using System.Collections.Immutable;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Control.Commands;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.States;
using Cluster.Store;

namespace Cluster.Manager.Certificates;

/// <summary>
/// A short certificate for this manager itself, for when its own has ended while it was switched off: nobody believes a manager that shows such a
/// one, not even itself, so where all of them slept nobody could renew any. It lets in nobody who does not belong: it takes the root's key, which
/// whoever holds the log has in any case; it is for the node, key and role that the row has; and the others judge it by their rows, which are newer.
/// </summary>
/// <param name="node">This manager's.</param>
/// <param name="own">The certificate that it shows.</param>
/// <param name="signer">Signs.</param>
/// <param name="committed">The rows.</param>
internal sealed class OwnCertificate(NodeId node, Func<SslStreamCertificateContext> own, CertificateSigner signer, Func<StoreSnapshot> committed)
{
    /// <summary>Until the managers have a majority again, and renew it.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    /// <summary>The certificate, and what leads from it to roots of before; DER.</summary>
    public async Task<Result<ImmutableArray<ImmutableArray<byte>>>> IssueAsync(CancellationToken ct)
    {
        if (committed() is not { Cluster: { } cluster } view) return Refusal.FailedPrecondition("this manager does not know its cluster yet");
        using ECDsa key = own().TargetCertificate.GetECDsaPrivateKey()!;
        SigningRequest request = SigningRequest.Of(key);
        if (view.GetNode(node) is not { } row || ManagerCommands.RoleOf(row) != NodeRole.Manager
            || !row.Certificate.PublicKeyDigest.AsSpan().SequenceEqual(request.PublicKeyDigest.AsSpan()))
        {
            return Refusal.FailedPrecondition($"node {node} is no manager with this key, as far as its own log says");
        }

        Result<ImmutableArray<byte>> signed = await signer.SignAsync(
            cluster with { Spec = cluster.Spec with { CertificateExpiry = Lifetime } }, request,
            new CertificateIdentity(cluster.Id, node, NodeRole.Manager), ct);
        return signed.Refusal is { } refusal
            ? refusal
            : ImmutableArray.Create<ImmutableArray<byte>>([signed.Value, .. RootChain.CrossSignatures(cluster)]);
    }
}
