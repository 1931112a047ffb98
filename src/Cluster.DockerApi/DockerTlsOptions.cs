using System.Net;
using System.Net.Security;

namespace Cluster.DockerApi;

/// <summary>The settings for serving Docker's API to users with certificates issued by the cluster.</summary>
public sealed record DockerTlsOptions
{
    public required IPEndPoint Address { get; init; }

    /// <summary>
    /// Returns the server certificate for a client that connected to this local address. Null means that no client is
    /// served now, and the connection is closed.
    /// </summary>
    public required Func<IPAddress, CancellationToken, Task<SslStreamCertificateContext?>> CertificateAsync { get; init; }
}
