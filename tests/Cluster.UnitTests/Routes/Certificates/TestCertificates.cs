using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Manager.Routes;

namespace Cluster.UnitTests.Routes.Certificates;

internal static class TestCertificates
{
    /// <summary>Returns a certificate and its key in PEM.</summary>
    public static string SelfSigned(string host, DateTimeOffset start, int days = 90)
    {
        using ECDsa key = SiteRoot.NewKey();
        CertificateRequest request = new("CN=test", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(SiteRoot.NamesOf(host));
        using X509Certificate2 certificate = request.CreateSelfSigned(start, start.AddDays(days));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    public static string ForLoopback() => SelfSigned("127.0.0.1", TimeProvider.System.GetUtcNow().AddDays(-1));
}
