using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Routes;

namespace Cluster.Manager.Routes;

/// <summary>The cluster's own root for sites. Its certificates serve until an ACME server has issued one.</summary>
internal static class SiteRoot
{
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private static readonly TimeSpan RootLife = TimeSpan.FromDays(20 * 365), SiteLife = TimeSpan.FromDays(90),
        Skew = TimeSpan.FromHours(1);

    public static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    /// <summary>Returns new settings with a root and the key of an ACME account.</summary>
    public static RouteSettings Create(ClusterId cluster, DateTimeOffset now)
    {
        using ECDsa key = NewKey(), account = NewKey();
        CertificateRequest request = new($"CN=Sites of cluster {cluster}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using X509Certificate2 root = request.CreateSelfSigned(now - CertificateAuthority.RootCertificates.Backdating, now + RootLife);
        return new()
        {
            SiteRoot = root.ExportCertificatePem(),
            SiteRootKey = key.ExportPkcs8PrivateKeyPem(),
            AccountKey = account.ExportPkcs8PrivateKeyPem(),
        };
    }

    /// <summary>Returns a certificate and its key in PEM.</summary>
    public static string Issue(RouteSettings settings, string host, DateTimeOffset now)
    {
        using X509Certificate2 root = X509Certificate2.CreateFromPem(settings.SiteRoot);
        using ECDsa key = NewKey(), rootKey = ECDsa.Create();
        rootKey.ImportFromPem(settings.SiteRootKey);
        CertificateRequest request = new("CN=Cluster site", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(NamesOf(host == RouteSpec.AnyHost ? "localhost" : host));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid(ServerAuthentication)], critical: false));
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(root, true, false));
        using X509Certificate2 site = request.Create(
            root.SubjectName, X509SignatureGenerator.CreateForECDsa(rootKey), now - Skew, now + SiteLife,
            RandomNumberGenerator.GetBytes(16));
        return $"{site.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    public static X509Extension NamesOf(string host)
    {
        SubjectAlternativeNameBuilder names = new();
        if (IPAddress.TryParse(host, out IPAddress? address)) names.AddIpAddress(address);
        else names.AddDnsName(host);
        return names.Build();
    }
}
