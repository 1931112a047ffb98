using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Cluster.Rpc.Server.Listening;

/// <summary>Builds the options for one handshake from the functions of <see cref="RpcServerTls"/>.</summary>
internal static class TlsHandshake
{
    public static async ValueTask<SslServerAuthenticationOptions> CreateOptionsAsync(TlsHandshakeCallbackContext context)
    {
        // All agents of a lost manager come at once. One that has given up meanwhile costs no handshake.
        await LowPriority.WaitAsync(context.Connection.ConnectionClosed);
        var (tls, protocols) = ((RpcServerTls, IReadOnlyList<RpcProtocol>))context.State!;
        context.AllowDelayedClientCertificateNegotation = false;
        SslServerAuthenticationOptions options = CreateOptions(tls, context.Connection.Items);
        options.ApplicationProtocols = [SslApplicationProtocol.Http2, .. protocols.Select(protocol => new SslApplicationProtocol(protocol.Name))];
        return options;
    }

    private static SslServerAuthenticationOptions CreateOptions(RpcServerTls tls, IDictionary<object, object?> connectionItems)
    {
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = tls.Certificate(),
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            // A resumed session would skip the check of a certificate that was valid earlier.
            AllowTlsResume = false,
        };
        if (tls.ClientCertificate == RpcClientCertificateMode.None) return options;

        options.ClientCertificateRequired = true; // asks for it; whether it may be missing is decided below
        options.CertificateChainPolicy = HandshakeChainPolicy.Create(tls.TrustedRoots?.Invoke() ?? []);
        options.RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
        {
            if (certificate is null) return tls.ClientCertificate == RpcClientCertificateMode.Optional;
            ClientChain.Keep(connectionItems, certificate as X509Certificate2, chain);
            return tls.ValidateClient?.Invoke(sender, certificate, chain, errors) ?? errors == SslPolicyErrors.None;
        };
        return options;
    }
}

/// <summary>
/// Stores the intermediate certificates that a client sent with its connection, because they are visible only during
/// the handshake.
/// </summary>
internal static class ClientChain
{
    /// <summary>Further certificates are dropped; no real chain is that long.</summary>
    private const int MaxCertificates = 8;

    private static readonly object Key = new();

    /// <summary>Stores copies, because the handshake's certificate objects do not outlive it.</summary>
    public static void Keep(IDictionary<object, object?> items, X509Certificate2? certificate, X509Chain? chain)
    {
        if (chain is null || chain.ChainPolicy.ExtraStore.Count == 0) return;
        X509Certificate2[] sent =
        [
            .. chain.ChainPolicy.ExtraStore.Where(
                other => !other.RawDataMemory.Span.SequenceEqual(certificate is null ? default : certificate.RawDataMemory.Span))
                .Take(MaxCertificates).Select(other => X509CertificateLoader.LoadCertificate(other.RawDataMemory.Span)),
        ];
        lock (items) items[Key] = sent;
    }

    public static IReadOnlyList<X509Certificate2> Of(IDictionary<object, object?> items)
    {
        lock (items) return items.TryGetValue(Key, out object? sent) ? (X509Certificate2[])sent! : [];
    }
}
