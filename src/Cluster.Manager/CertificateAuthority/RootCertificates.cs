using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Certificates;
using Cluster.Model.Objects;
using Cluster.Model.Validation;

namespace Cluster.Manager.CertificateAuthority;

/// <summary>
/// Creates and imports a cluster's root CAs. A created root uses ECDSA P-256 and lasts 20 years (Swarm's values).
/// </summary>
internal static class RootCertificates
{
    /// <summary>A root cannot be renewed, so one that is created by a clock that is ahead must stay valid after the correction.</summary>
    public static readonly TimeSpan Backdating = Model.Certificates.ClusterTrust.RenewalGrace;

    private const int Years = 20;
    private const int MinRsaBits = 2048;

    /// <summary>The minimum remaining validity of an imported root (Swarm's value).</summary>
    private static readonly TimeSpan MinLeft = TimeSpan.FromDays(365);

    /// <summary>The error for an external CA without a root certificate; no root is created for it.</summary>
    public static ClusterError MustBeGiven =>
        ClusterError.Invalid("an external CA signs with its own root: specify that root's certificate (--ca-cert)");

    public static RootAuthority Create(ClusterId clusterId, DateTimeOffset now)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        X500DistinguishedNameBuilder subject = new();
        subject.AddOrganizationName(clusterId.ToString());
        subject.AddCommonName("cluster-ca");
        CertificateRequest request = new(subject.Build(), key, HashAlgorithmName.SHA256);
        AddAuthorityExtensions(request);
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using X509Certificate2 root = request.CreateSelfSigned(now - Backdating, now.AddYears(Years));
        return new RootAuthority([.. root.RawData], [.. key.ExportPkcs8PrivateKey()]);
    }

    /// <summary>
    /// Signs the new root's subject and key with the old root, so that clients that trust the old root also trust the
    /// new one.
    /// </summary>
    public static ImmutableArray<byte> CrossSign(RootAuthority old, ReadOnlySpan<byte> newRootDer, DateTimeOffset now)
    {
        using X509Certificate2 newRoot = X509CertificateLoader.LoadCertificate(newRootDer);
        CertificateRequest request = new(newRoot.SubjectName, newRoot.PublicKey, HashAlgorithmName.SHA256);
        AddAuthorityExtensions(request);
        request.CertificateExtensions.Add(newRoot.Extensions.OfType<X509SubjectKeyIdentifierExtension>().First());
        return RootAuthorityIssuer.Sign(
            old, request, now - Backdating, new DateTimeOffset(newRoot.NotAfter.ToUniversalTime(), TimeSpan.Zero));
    }

    /// <summary>Imports a root that was created elsewhere.</summary>
    /// <param name="certificateDer">The certificate.</param>
    /// <param name="keyPkcs8">Its key, or empty if an external CA signs with it.</param>
    /// <param name="known">Roots whose keys it must not reuse, since it would be a different certificate for the same
    /// CA.</param>
    /// <param name="now">The wall clock time.</param>
    public static Result<RootAuthority> Import(
        ReadOnlySpan<byte> certificateDer, ReadOnlySpan<byte> keyPkcs8, IEnumerable<ImmutableArray<byte>> known, DateTimeOffset now)
    {
        if (certificateDer.Length > ClusterSpecValidator.MaxRootBytes || keyPkcs8.Length > ClusterSpecValidator.MaxRootBytes)
            return ClusterError.Invalid($"the root's certificate or key is too large: up to {ClusterSpecValidator.MaxRootBytes} bytes are allowed");
        try
        {
            using X509Certificate2 root = X509CertificateLoader.LoadCertificate(certificateDer);
            if (Check(root, now) is { } error) return error;
            foreach (ImmutableArray<byte> other in known)
            {
                using X509Certificate2 before = X509CertificateLoader.LoadCertificate(other.AsSpan());
                if (PublicKeys.AreSame(before.PublicKey, root.PublicKey))
                    return ClusterError.Invalid("the new root has the key of a current or former root: it must have a new key");
            }

            if (keyPkcs8.Length > 0)
            {
                using RootKey key = RootKey.Load(keyPkcs8);
                if (!PublicKeys.AreSame(key.PublicKey, root.PublicKey))
                    return ClusterError.Invalid("the root's key does not match its certificate");
            }

            return new RootAuthority([.. root.RawData], [.. keyPkcs8]);
        }
        catch (CryptographicException e)
        {
            return ClusterError.Invalid($"the root's certificate or key cannot be read ({e.Message})");
        }
    }

    /// <summary>Checks that a cross-signature created elsewhere chains the new root to the old one.</summary>
    public static ClusterError? CheckCrossSignature(
        ReadOnlySpan<byte> crossSignedDer, ReadOnlySpan<byte> newRootDer, ReadOnlySpan<byte> oldRootDer, DateTimeOffset now)
    {
        if (crossSignedDer.Length > ClusterSpecValidator.MaxRootBytes)
            return ClusterError.Invalid($"the cross-signed certificate is too large: up to {ClusterSpecValidator.MaxRootBytes} bytes are allowed");
        try
        {
            using X509Certificate2 cross = X509CertificateLoader.LoadCertificate(crossSignedDer);
            using X509Certificate2 newRoot = X509CertificateLoader.LoadCertificate(newRootDer);
            using X509Certificate2 oldRoot = X509CertificateLoader.LoadCertificate(oldRootDer);
            bool isOfNew = cross.SubjectName.RawData.AsSpan().SequenceEqual(newRoot.SubjectName.RawData) && IsAuthority(cross)
                && PublicKeys.AreSame(cross.PublicKey, newRoot.PublicKey);
            return isOfNew && IsSignedBy(cross, oldRoot, now)
                ? null
                : ClusterError.Invalid("the cross-signed certificate must have the new root's subject and key, and be signed by the current root");
        }
        catch (CryptographicException e)
        {
            return ClusterError.Invalid($"the cross-signed certificate cannot be read ({e.Message})");
        }
    }

    private static ClusterError? Check(X509Certificate2 root, DateTimeOffset now)
    {
        if (!root.SubjectName.RawData.AsSpan().SequenceEqual(root.IssuerName.RawData) || !IsSignedBy(root, root, now))
            return ClusterError.Invalid("the root's certificate is not self-signed, or not valid now");
        if (!IsAuthority(root)) return ClusterError.Invalid("the root's certificate is not a CA certificate (basic constraints, key usage)");
        if (root.Extensions.OfType<X509BasicConstraintsExtension>().First().HasPathLengthConstraint)
            return ClusterError.Invalid("the root's certificate has a path length constraint, which would prevent CA rotation");
        if (!root.Extensions.OfType<X509SubjectKeyIdentifierExtension>().Any())
            return ClusterError.Invalid("the root's certificate has no subject key identifier");
        if (root.NotAfter.ToUniversalTime() < (now + MinLeft).UtcDateTime)
            return ClusterError.Invalid($"the root's certificate expires at {root.NotAfter.ToUniversalTime():u}: at least a year must be left");
        using RSA? rsa = root.GetRSAPublicKey();
        using ECDsa? ecdsa = root.GetECDsaPublicKey();
        return ecdsa is not null || rsa?.KeySize >= MinRsaBits
            ? null
            : ClusterError.Invalid($"the root's key must be ECDSA, or RSA of at least {MinRsaBits} bits");
    }

    private static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault()?.CertificateAuthority == true
        && certificate.Extensions.OfType<X509KeyUsageExtension>().FirstOrDefault()?.KeyUsages.HasFlag(X509KeyUsageFlags.KeyCertSign) != false;

    private static bool IsSignedBy(X509Certificate2 certificate, X509Certificate2 root, DateTimeOffset now) =>
        CertificateChain.Length(certificate, [], [root], now.UtcDateTime, out _) > 0;

    private static void AddAuthorityExtensions(CertificateRequest request)
    {
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(certificateAuthority: true, hasPathLengthConstraint: false, pathLengthConstraint: 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true));
    }
}

internal static class PublicKeys
{
    public static bool AreSame(PublicKey a, PublicKey b) => a.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(b.ExportSubjectPublicKeyInfo());
}
