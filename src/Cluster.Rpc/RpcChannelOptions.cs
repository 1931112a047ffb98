using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;

namespace Cluster.Rpc;

/// <summary>Options of an <see cref="RpcChannel"/>.</summary>
public sealed record RpcChannelOptions
{
    public const int DefaultMaxMessageBytes = 4 << 20;

    public required RpcAddress Address { get; init; }

    /// <summary>Opens a connection in place of a socket, for an address from <see cref="RpcAddress.Relayed"/>.</summary>
    public Func<CancellationToken, Task<Stream>>? Dial { get; init; }

    /// <summary>Null for plain HTTP/2: unix sockets and tests.</summary>
    public RpcClientTls? Tls { get; init; }

    /// <summary>Sent with every call, except for keys that the call sets itself.</summary>
    public Metadata? DefaultMetadata { get; init; }

    /// <summary>A larger response ends its call with ResourceExhausted.</summary>
    public int MaxReceiveMessageBytes { get; init; } = DefaultMaxMessageBytes;

    /// <summary>A larger request is rejected with ResourceExhausted before it is sent.</summary>
    public int MaxSendMessageBytes { get; init; } = int.MaxValue;

    /// <summary>
    /// The timeout for connecting, including the TLS handshake. A call's deadline may end it earlier.
    /// </summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// After this long without a frame from the server a ping is sent, also while no call is active. Off by default: servers written with
    /// grpc-go (containerd) close a connection that is pinged more often than every five minutes.
    /// </summary>
    public TimeSpan KeepAlivePingDelay { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Spares an idle connection its pings. Only the next call then finds out that it is dead, so the caller must retry.</summary>
    public bool PingsOnlyDuringCalls { get; init; }

    /// <summary>Without an answer to a ping within this time, the connection is closed and its calls end with Unavailable.</summary>
    public TimeSpan KeepAlivePingTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>A connection older than this takes no new calls, so that renewed certificates come into use. Infinite by default.</summary>
    public TimeSpan MaxConnectionAge { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Each call waits for the task that this returns, for example while its server starts.</summary>
    public Func<Task>? ServerStart { get; init; }

    /// <summary>Open further connections when a server's limit of streams per connection is reached, instead of waiting.</summary>
    public bool UseMultipleConnections { get; init; } = true;
}

/// <summary>
/// The TLS settings of a channel. The functions are called for every new connection, on any thread, so that
/// certificates and roots can be replaced while the channel is in use. Open connections keep the ones with which they
/// started.
/// </summary>
public sealed class RpcClientTls
{
    /// <summary>The name that the server's certificate must have; the address's host when null.</summary>
    public string? ServerName { get; init; }

    /// <summary>
    /// Returns the client's certificate with the intermediates to send, or null for none. Create the context once per
    /// certificate
    /// (<see cref="SslStreamCertificateContext.Create(X509Certificate2, X509Certificate2Collection?, bool)"/>,
    /// offline), not once per connection.
    /// </summary>
    public Func<SslStreamCertificateContext?>? Certificate { get; init; }

    /// <summary>
    /// The roots to which the server's certificate must chain, or null for none. The system's roots never count, and
    /// nothing is downloaded.
    /// </summary>
    public Func<X509Certificate2Collection>? TrustedRoots { get; init; }

    /// <summary>
    /// Makes the final decision on the server's certificate, given the errors found. If it is null, any error rejects
    /// the connection.
    /// </summary>
    public RemoteCertificateValidationCallback? ValidateServer { get; init; }
}
