using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Api.V1;
using Cluster.Model.Addresses;
using Cluster.Model.Certificates;

namespace Cluster.Node.Certificates;

/// <summary>
/// The CA's validated response to this node: a certificate for this key that chains to the roots, the roots to trust
/// from now on, and the managers' addresses.
/// </summary>
internal sealed record IssuedIdentity(
    CertificateIdentity Identity, ImmutableArray<ImmutableArray<byte>> CertificateChainDer, ImmutableArray<string> Managers, ulong Incarnation)
{
    /// <summary>The current root, and the next one during a rotation.</summary>
    private const int MaxRoots = 2;

    public required TrustedRoots Roots { get; init; }

    /// <summary>
    /// The Raft member that the cluster has on record for this node. 0 if there is none; null if the manager's version
    /// does not report it.
    /// </summary>
    public ulong? RaftMemberId { get; init; }

    /// <summary>The port on which every node receives overlay traffic.</summary>
    public int DataPathPort { get; init; } = ClusterPorts.Tunnel;

    public static Result<IssuedIdentity> Read(IssueNodeCertificateResponse answer, TrustedRoots present, ECDsa key, TimeProvider timeProvider)
    {
        bool isWhole = ClusterId.TryParse(answer.ClusterId, out ClusterId cluster) & NodeId.TryParse(answer.NodeId, out NodeId node);
        if (!isWhole || answer.CertificateChainDer.Count == 0 || answer.RootCertificateDer.Count > MaxRoots)
        {
            return ClusterError.FailedPrecondition(
                "the manager's response names no cluster, node or certificate: its version is incompatible with this node's");
        }

        try
        {
            using X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(answer.CertificateChainDer[0].Span);
            X509Certificate2Collection intermediates =
                [.. answer.CertificateChainDer.Skip(1).Select(der => X509CertificateLoader.LoadCertificate(der.Span))];
            TrustedRoots roots = answer.RootCertificateDer.Count == 0
                ? present
                : new TrustedRoots(answer.RootCertificateDer.Select(der => ImmutableArray.Create(der.Span)), [], answer.RootGeneration);

            // The certificate must chain to both the previously trusted roots and the new ones; nothing else is
            // trusted.
            CertificateIdentity? identity = new ClusterTrust(present, cluster, timeProvider).Verify(certificate, intermediates, out string error);
            if (identity is not null) identity = new ClusterTrust(roots, cluster, timeProvider).Verify(certificate, intermediates, out error);
            if (identity is null)
                return ClusterError.FailedPrecondition(
                    $"the manager issued a certificate that is not valid here: {error}; check both machines' clocks");
            using ECDsa? issuedFor = certificate.GetECDsaPublicKey();
            if (identity.NodeId != node || issuedFor is null
                || !issuedFor.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.ExportSubjectPublicKeyInfo()))
            {
                return ClusterError.FailedPrecondition("the manager issued a certificate for another node or key");
            }

            return new IssuedIdentity(identity, [.. answer.CertificateChainDer.Select(
                der => ImmutableArray.Create(der.Span))], [.. answer.Managers], answer.Incarnation)
            {
                Roots = roots,
                RaftMemberId = answer.RootCertificateDer.Count == 0 ? null : answer.RaftMemberId,
                DataPathPort = answer.DataPathPort is > 0 and <= ushort.MaxValue ? answer.DataPathPort : ClusterPorts.Tunnel,
            };
        }
        catch (CryptographicException e)
        {
            return ClusterError.FailedPrecondition($"the manager's response cannot be read: {e.Message}");
        }
    }
}
