using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Manager.CertificateAuthority;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Testing.Connections;

namespace Cluster.UnitTests.Manager.CertificateAuthority;

/// <summary>
/// An authority on loopback that speaks CFSSL's signing protocol over HTTPS with a certificate of its own root. What it signs can be changed, to
/// see what becomes of wrong answers.
/// </summary>
internal sealed class SigningServer : IDisposable
{
    private readonly RootAuthority _root = RootCertificates.Create(new ClusterId(4242), TimeProvider.System.GetUtcNow());
    private readonly X509Certificate2 _certificate;
    private readonly HttpsServer _server;

    public SigningServer()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=signing server", key, HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder names = new();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 bare = X509CertificateLoader.LoadCertificate(SignWith(_root, request).RawData);
        _certificate = bare.CopyWithPrivateKey(key);
        _server = new HttpsServer(new IPEndPoint(IPAddress.Loopback, 0), _certificate, (_, order) => Answer ?? (200, Sign(order)));
    }

    public byte[] RootDer => [.. _root.CertificateDer];

    public byte[] RootKey => [.. _root.KeyPkcs8];

    public string Url => $"https://127.0.0.1:{_server.Port}/api/v1/cfssl/sign";

    public int Asked { get; private set; }

    /// <summary>The last order.</summary>
    public JsonObject? Order { get; private set; }

    /// <summary>Changes what is signed.</summary>
    public Action<CertificateRequest>? Spoil { get; set; }

    /// <summary>Signs another subject.</summary>
    public string? Subject { get; set; }

    /// <summary>Signs with another root.</summary>
    public RootAuthority? SignRoot { get; set; }

    /// <summary>Signs another key.</summary>
    public PublicKey? OtherKey { get; set; }

    public TimeSpan Lifetime { get; set; } = TimeSpan.FromDays(10);

    /// <summary>In place of an answer.</summary>
    public (int Status, string Body)? Answer { get; set; }

    public void Dispose()
    {
        _server.Dispose();
        _certificate.Dispose();
    }

    private string Sign(string text)
    {
        Asked++;
        Order = (JsonObject)JsonNode.Parse(text)!;
        CertificateRequest csr = CertificateRequest.LoadSigningRequestPem(Order["certificate_request"]!.ToString(), HashAlgorithmName.SHA256);
        JsonNode subject = Order["subject"]!;
        X500DistinguishedNameBuilder name = new();
        name.AddOrganizationName(subject["names"]![0]!["O"]!.ToString());
        name.AddOrganizationalUnitName(subject["names"]![0]!["OU"]!.ToString());
        name.AddCommonName(subject["CN"]!.ToString());
        CertificateRequest request = new(
            Subject is null ? name.Build() : new X500DistinguishedName(Subject), OtherKey ?? csr.PublicKey, HashAlgorithmName.SHA256);
        Spoil?.Invoke(request);
        using X509Certificate2 certificate = SignWith(SignRoot ?? _root, request);
        return new JsonObject
        {
            ["success"] = true,
            ["result"] = new JsonObject { ["certificate"] = certificate.ExportCertificatePem() },
            ["errors"] = new JsonArray(),
        }.ToJsonString();
    }

    private X509Certificate2 SignWith(RootAuthority root, CertificateRequest request)
    {
        DateTimeOffset now = TimeProvider.System.GetUtcNow();
        DateTimeOffset end = Order?["NotAfter"] is { } asked
            ? DateTimeOffset.Parse(asked.ToString(), CultureInfo.InvariantCulture)
            : now + (Lifetime == default ? TimeSpan.FromDays(1) : Lifetime);
        return X509CertificateLoader.LoadCertificate(RootAuthorityIssuer.Sign(root, request, now.AddHours(-1), end).AsSpan());
    }
}
