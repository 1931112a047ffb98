using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Client.Contexts;

/// <summary>Loads a certificate with its key, in a form that this system's TLS library can present.</summary>
internal static class ClientCertificate
{
    public static X509Certificate2 Load(string certificatePem, string keyPem)
    {
        X509Certificate2 inMemory = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        if (!OperatingSystem.IsWindows())
        {
            return inMemory;
        }

        // Windows signs handshakes in another process, which cannot use a key that is only in memory. Importing puts
        // the key into the user's key store, and disposing deletes it there.
        using (inMemory)
        {
            byte[] exported = inMemory.Export(X509ContentType.Pkcs12);
            X509Certificate2 stored = X509CertificateLoader.LoadPkcs12(
                exported,
                password: null,
                X509KeyStorageFlags.UserKeySet
            );
            CryptographicOperations.ZeroMemory(exported);
            AppDomain.CurrentDomain.ProcessExit += (_, _) => stored.Dispose();
            return stored;
        }
    }
}
