using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Model.Certificates;

/// <summary>The roots that a cluster's members currently trust, and those they trusted before. Immutable.</summary>
public sealed class TrustedRoots
{
    /// <param name="trustedDer">The root and, during a rotation, the new root.</param>
    /// <param name="formerDer">Roots that are no longer trusted. A peer with a certificate from one of them is told
    /// so.</param>
    /// <param name="generation">Counts the changes; see <see cref="ClusterRecord.RootGeneration"/>.</param>
    public TrustedRoots(IEnumerable<ImmutableArray<byte>> trustedDer, IEnumerable<ImmutableArray<byte>> formerDer, ulong generation)
    {
        TrustedDer = [.. trustedDer];
        Invariant.Check(TrustedDer.Length > 0, "no root is trusted");
        Trusted = [.. TrustedDer.Select(Load)];
        Former = [.. formerDer.Select(Load)];
        Generation = generation;
        Digest = DigestOf(TrustedDer);
    }

    public TrustedRoots(X509Certificate2 root)
        : this([ImmutableArray.Create(root.RawDataMemory.Span)], [], generation: 0)
    {
    }

    public ImmutableArray<ImmutableArray<byte>> TrustedDer { get; }

    public ImmutableArray<X509Certificate2> Trusted { get; }

    public ImmutableArray<X509Certificate2> Former { get; }

    public ulong Generation { get; }

    /// <summary>The digest of <see cref="TrustedDer"/>. Nodes with equal digests trust the same roots.</summary>
    public ImmutableArray<byte> Digest { get; }

    public static TrustedRoots Of(ClusterRecord cluster) =>
        new(RootChain.Trusted(cluster), cluster.FormerRoots.Select(root => root.CertificateDer), cluster.RootGeneration);

    public bool AreThoseOf(ClusterRecord cluster) =>
        Generation == cluster.RootGeneration && AreSame(Trusted, [.. RootChain.Trusted(cluster)])
            && AreSame(Former, [.. cluster.FormerRoots.Select(static root => root.CertificateDer)]);

    /// <summary>SHA-256 over the digests of the roots, in their order.</summary>
    public static ImmutableArray<byte> DigestOf(IEnumerable<ImmutableArray<byte>> trustedDer)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (ImmutableArray<byte> root in trustedDer) hash.AppendData(SHA256.HashData(root.AsSpan()));
        return [.. hash.GetHashAndReset()];
    }

    private static bool AreSame(ImmutableArray<X509Certificate2> roots, ImmutableArray<byte>[] der) =>
        roots.Length == der.Length && roots.Zip(der).All(static pair => pair.First.RawDataMemory.Span.SequenceEqual(pair.Second.AsSpan()));

    private static X509Certificate2 Load(ImmutableArray<byte> der) => X509CertificateLoader.LoadCertificate(der.AsSpan());
}
