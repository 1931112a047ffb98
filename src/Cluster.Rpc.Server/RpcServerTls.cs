using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Rpc.Server;

/// <summary>
/// The TLS settings of an endpoint. The functions are called for every handshake, on any thread, so that certificates
/// and roots can be replaced while the server runs. Open connections keep the ones with which they started.
/// </summary>
public sealed class RpcServerTls
{
    /// <summary>
    /// Returns the server's certificate with the intermediates to send. Create the context once per certificate
    /// (<see cref="SslStreamCertificateContext.Create(X509Certificate2, X509Certificate2Collection?, bool)"/>,
    /// offline), not once per handshake.
    /// </summary>
    public required Func<SslStreamCertificateContext> Certificate { get; init; }

    public RpcClientCertificateMode ClientCertificate { get; init; } = RpcClientCertificateMode.Required;

    /// <summary>
    /// The roots to which a client's certificate must chain, or null for none. The system's roots never count, and
    /// nothing is downloaded.
    /// </summary>
    public Func<X509Certificate2Collection>? TrustedRoots { get; init; }

    /// <summary>
    /// Makes the final decision on a client's certificate, given the errors found. It is not called for a client that
    /// presents none. If it is null, any error rejects the connection.
    /// </summary>
    public RemoteCertificateValidationCallback? ValidateClient { get; init; }
}

/// <summary>Whether a client must present a certificate.</summary>
public enum RpcClientCertificateMode
{
    Required,

    /// <summary>
    /// A client without a certificate is admitted, with none in its <see cref="RpcPeer"/>. A certificate that is
    /// presented must be valid.
    /// </summary>
    Optional,

    /// <summary>No certificate is requested.</summary>
    None,
}
