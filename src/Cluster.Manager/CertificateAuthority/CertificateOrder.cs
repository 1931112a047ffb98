using System.Collections.Immutable;
using Cluster.Control.CertificateAuthority;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.States;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>
/// Keeps signing, which may be slow, out of transactions. The change first runs on a discarded transaction, which
/// records here what must be signed, and then runs again with the signed certificate. If it needs a different
/// certificate by then, it gets none.
/// </summary>
internal sealed class CertificateOrder : ICertificateIssuer
{
    private static readonly ImmutableArray<byte> Placeholder = [0];

    public CertificateIdentity? Identity { get; private set; }

    public ImmutableArray<byte> Issue(ReadOnlySpan<byte> subjectPublicKeyInfoDer, NodeId node, NodeRole role, ClusterId cluster)
    {
        Identity = new CertificateIdentity(cluster, node, role);
        return Placeholder;
    }

    /// <summary>
    /// Returns an issuer that hands out the certificate only for its identity, and only while the root that signed it
    /// is still the issuing root.
    /// </summary>
    public static ICertificateIssuer Fulfilled(
        CertificateIdentity identity, RootAuthority issuedBy, ClusterRecord present, ImmutableArray<byte> certificateDer) =>
        new Signed(identity, RootChain.Issuing(present) == issuedBy ? certificateDer : []);

    private sealed class Signed(CertificateIdentity identity, ImmutableArray<byte> certificateDer) : ICertificateIssuer
    {
        public ImmutableArray<byte> Issue(ReadOnlySpan<byte> subjectPublicKeyInfoDer, NodeId node, NodeRole role, ClusterId cluster) =>
            new CertificateIdentity(cluster, node, role) == identity ? certificateDer : [];
    }
}
