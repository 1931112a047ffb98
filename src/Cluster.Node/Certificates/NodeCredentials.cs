using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Model.Certificates;
using Cluster.Node.Keys;
using Cluster.Rpc;

namespace Cluster.Node.Certificates;

/// <summary>
/// This node's certificate and trusted roots, for all inbound and outbound connections of its roles. A new certificate
/// takes effect with the next connection. Thread-safe.
/// </summary>
internal sealed class NodeCredentials
{
    private volatile Current _current;

    public NodeCredentials(NodeKeys keys, TimeProvider timeProvider)
    {
        _current = Load(keys);
        Trust = new ClusterTrust(RootsOf(keys), keys.ClusterId, timeProvider);
        ClientTls = new RpcClientTls
        {
            Certificate = () => _current.Context,
            ValidateServer = (_, certificate, chain, _) => Trust.RequireManager(certificate, chain),
        };
    }

    public ClusterTrust Trust { get; }

    /// <summary>Presents this node's certificate, and accepts only this cluster's managers as servers.</summary>
    public RpcClientTls ClientTls { get; }

    public SslStreamCertificateContext ServerCertificate => _current.Context;

    public DateTime NotBeforeUtc => _current.Certificate.NotBefore.ToUniversalTime();

    public DateTime NotAfterUtc => _current.Certificate.NotAfter.ToUniversalTime();

    /// <summary>Whether this machine's time is within the validity period of its own certificate.</summary>
    public bool IsValidNow => Trust.IsValidNow(_current.Certificate);

    /// <summary>Open connections keep the certificate that they started with.</summary>
    public void Replace(NodeKeys keys)
    {
        Trust.Replace(RootsOf(keys));
        _current = Load(keys);
    }

    private static TrustedRoots RootsOf(NodeKeys keys) => new(keys.RootsDer, [], keys.RootGeneration);

    private static Current Load(NodeKeys keys)
    {
        using ECDsa key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(keys.PrivateKeyPkcs8.AsSpan(), out _);
        using X509Certificate2 leaf = X509CertificateLoader.LoadCertificate(keys.CertificateChainDer[0].AsSpan());
        X509Certificate2 certificate = leaf.CopyWithPrivateKey(key);
        X509Certificate2Collection intermediates = [];
        foreach (var der in keys.CertificateChainDer.Skip(1)) intermediates.Add(X509CertificateLoader.LoadCertificate(der.AsSpan()));
        return new Current(certificate, SslStreamCertificateContext.Create(certificate, intermediates, offline: true));
    }

    private sealed record Current(X509Certificate2 Certificate, SslStreamCertificateContext Context);
}
