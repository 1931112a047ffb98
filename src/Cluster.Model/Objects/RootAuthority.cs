using System.Collections.Immutable;
using System.Security.Cryptography;

namespace Cluster.Model.Objects;

/// <summary>The root certificate (DER) and its key (PKCS#8), which is empty when an external authority signs. Never printed.</summary>
public sealed record RootAuthority(ImmutableArray<byte> CertificateDer, ImmutableArray<byte> KeyPkcs8)
{
    public bool HasKey => !KeyPkcs8.IsDefaultOrEmpty;

    /// <summary>Returns the SHA-256 of a root certificate, which identifies it in records and tokens.</summary>
    public static ImmutableArray<byte> DigestOf(ImmutableArray<byte> certificateDer) => [.. SHA256.HashData(certificateDer.AsSpan())];

    public bool Equals(RootAuthority? other) =>
        other is not null && CertificateDer.AsSpan().SequenceEqual(other.CertificateDer.AsSpan())
        && KeyPkcs8.AsSpan().SequenceEqual(other.KeyPkcs8.AsSpan());

    public override int GetHashCode() => CertificateDer.IsDefaultOrEmpty ? 0 : CertificateDer.Length;

    public override string ToString() => "***";
}

/// <summary>Derives the issuing root, the trusted roots and the cross-signatures from the cluster record.</summary>
public static class RootChain
{
    /// <summary>The root that issues certificates now.</summary>
    public static RootAuthority Issuing(ClusterRecord cluster) => cluster.Rotation?.Target ?? cluster.Root;

    /// <summary>
    /// Returns the intermediates sent with a certificate from the issuing root, newest first. Each links a root to its
    /// predecessor.
    /// </summary>
    public static ImmutableArray<ImmutableArray<byte>> CrossSignatures(ClusterRecord cluster)
    {
        IEnumerable<ImmutableArray<byte>> former = cluster.FormerRoots.Items.Reverse().Select(root => root.CrossSignedDer);
        return cluster.Rotation is { } rotation ? [rotation.CrossSignedDer, .. former] : [.. former];
    }

    /// <summary>
    /// Returns the roots that nodes should trust: the current root and, during a rotation, the new one.
    /// </summary>
    public static ImmutableArray<ImmutableArray<byte>> Trusted(ClusterRecord cluster) =>
        cluster.Rotation is { } rotation ? [cluster.Root.CertificateDer, rotation.Target.CertificateDer] : [cluster.Root.CertificateDer];
}

/// <summary>
/// A root CA rotation in progress. The target issues certificates, and both roots are trusted. Never printed.
/// </summary>
/// <param name="Target">The new root.</param>
/// <param name="CrossSignedDer">The target's subject and key, signed by the current root, so that nodes that know only
/// the current root trust the target.</param>
/// <param name="JoinSecrets">The join secrets that take effect when the rotation ends.</param>
public sealed record RootRotation(RootAuthority Target, ImmutableArray<byte> CrossSignedDer, JoinSecrets JoinSecrets)
{
    public bool Equals(RootRotation? other) =>
        other is not null && Target == other.Target && CrossSignedDer.AsSpan().SequenceEqual(other.CrossSignedDer.AsSpan())
            && JoinSecrets == other.JoinSecrets;

    public override int GetHashCode() => Target.GetHashCode();

    public override string ToString() => "***";
}

/// <summary>A root that a rotation has replaced.</summary>
/// <param name="CrossSignedDer">The successor's subject and key, signed by this root.</param>
public sealed record FormerRoot(ImmutableArray<byte> CertificateDer, ImmutableArray<byte> CrossSignedDer)
{
    public bool Equals(FormerRoot? other) =>
        other is not null && CertificateDer.AsSpan().SequenceEqual(other.CertificateDer.AsSpan())
            && CrossSignedDer.AsSpan().SequenceEqual(other.CrossSignedDer.AsSpan());

    public override int GetHashCode() => CertificateDer.IsDefaultOrEmpty ? 0 : CertificateDer.Length;
}
