using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Login;
using Cluster.Rpc.Server;

namespace Cluster.Dashboard.Server.Login;

/// <summary>
/// A browser's session: a user certificate, and a signature by its key over a fixed text. The key is discarded after
/// signing. So no server stores a session, a certificate alone does not make a cookie, and a cookie cannot be used for
/// TLS. The managers validate the certificate with every call, like any other.
/// </summary>
internal static class SessionCookie
{
    public const string Name = DashboardRoute.CookiePrefix + "session";

    private static ReadOnlySpan<byte> Purpose => "cluster dashboard session\n"u8;

    public static string Create(ReadOnlySpan<byte> certificateDer, ECDsa key)
    {
        byte[] signed = [.. Purpose, .. certificateDer];
        byte[] signature = key.SignData(signed, HashAlgorithmName.SHA256);
        return $"{Base64Url.EncodeToString(certificateDer)}.{Base64Url.EncodeToString(signature)}";
    }

    /// <summary>Returns the certificate, not yet validated, or null if the cookie does not prove its key.</summary>
    public static X509Certificate2? Read(string cookie)
    {
        if (cookie.Length > DelegatedIdentity.MaxCertificateBytes || cookie.Split('.') is not [var first, var second])
        {
            return null;
        }

        try
        {
            byte[] der = Base64Url.DecodeFromChars(first);
            byte[] signature = Base64Url.DecodeFromChars(second);
            byte[] signed = [.. Purpose, .. der];
            X509Certificate2 certificate = X509CertificateLoader.LoadCertificate(der);
            using ECDsa? key = certificate.GetECDsaPublicKey();
            return key?.VerifyData(signed, signature, HashAlgorithmName.SHA256) == true ? certificate : null;
        }
        catch (Exception e) when (e is FormatException or CryptographicException)
        {
            return null;
        }
    }
}
