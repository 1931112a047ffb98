using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;

namespace Cluster.Cli.Certificates;

/// <summary>Reads certificates and keys from users' PEM files.</summary>
internal static class PemFile
{
    private const long MaxBytes = 64 << 10;

    /// <summary>Returns the file's first certificate as DER.</summary>
    public static ByteString ReadCertificate(string path) => ParseCertificate(Read(path), path);

    /// <param name="source">Names the text in an error.</param>
    public static ByteString ParseCertificate(string pem, string source)
    {
        try
        {
            using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
            return ByteString.CopyFrom(certificate.RawData);
        }
        catch (CryptographicException e)
        {
            throw new CliException($"{source} contains no PEM certificate: {e.Message}");
        }
    }

    /// <summary>Returns an ECDSA or RSA key as PKCS#8.</summary>
    public static ByteString ReadKey(string path)
    {
        string pem = Read(path);
        if (pem.Contains("ENCRYPTED", StringComparison.Ordinal))
            throw new CliException($"{path} contains an encrypted key: give it unencrypted, as 'openssl pkcs8 -topk8 -nocrypt' writes it");
        try
        {
            using ECDsa key = ECDsa.Create();
            key.ImportFromPem(pem);
            return ByteString.CopyFrom(key.ExportPkcs8PrivateKey());
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return ReadRsaKey(path, pem);
        }
    }

    private static ByteString ReadRsaKey(string path, string pem)
    {
        try
        {
            using RSA key = RSA.Create();
            key.ImportFromPem(pem);
            return ByteString.CopyFrom(key.ExportPkcs8PrivateKey());
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new CliException($"{path} contains no PEM-encoded ECDSA or RSA key");
        }
    }

    private static string Read(string path)
    {
        if (new FileInfo(path) is { Exists: true, Length: > MaxBytes }) throw new CliException($"{path} is too large for a certificate or a key");
        return InputFile.ReadText(path);
    }
}
