using System.Security.Cryptography.X509Certificates;

namespace Cluster.Rpc;

/// <summary>
/// Defines how the peer's certificate chain is built in a TLS handshake. Every handshake needs a policy. Without one,
/// the framework downloads missing issuers from the addresses in any peer's certificate, and the handshake waits for
/// that.
/// </summary>
public static class HandshakeChainPolicy
{
    /// <param name="roots">The trusted roots, or null for the system's roots. Pass none where a callback decides alone:
    /// OpenSSL sorts the system's roots anew for each chain, which costs more than the rest of the handshake.</param>
    public static X509ChainPolicy Create(X509Certificate2Collection? roots)
    {
        var policy = new X509ChainPolicy { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        if (roots is null) return policy;
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(roots);
        return policy;
    }
}
