using System.Net;
using System.Net.Security;
using Cluster.Model;
using Cluster.Rpc;
using Microsoft.Extensions.Logging;

namespace Cluster.Daemon.Wiring;

/// <summary>
/// Provides the TLS certificate for one of the daemon's user-facing servers while the node is a manager. Clients verify
/// the name that they dialed: one that the cluster knows, the option's host, or the address that they reached.
/// </summary>
/// <param name="option">The option that enabled the server.</param>
/// <param name="address">The HOST:PORT from the option.</param>
/// <param name="listening">The resolved address.</param>
/// <param name="roles">Supplies the manager role, if it runs.</param>
/// <param name="logger">Logs why clients are rejected.</param>
internal sealed partial class ServerCertificate(string option, string address, IPEndPoint listening, DaemonRoles roles, ILogger logger)
{
    private readonly string _host = RpcAddress.Parse(address).Host;

    /// <summary>The last problem logged. It is not repeated, since any client can connect arbitrarily often.</summary>
    private string _problem = "";

    /// <summary>Returns null if no client can be served now.</summary>
    public async Task<SslStreamCertificateContext?> GetAsync(IPAddress reached, CancellationToken ct)
    {
        bool isAnywhere = listening.Address.Equals(IPAddress.Any) || listening.Address.Equals(IPAddress.IPv6Any);
        string[] addresses = isAnywhere ? ["localhost", reached.ToString()] : ["localhost", reached.ToString(), _host];
        Result<SslStreamCertificateContext> certificate = roles.Manager is { } manager
            ? await manager.CertifyAsync(addresses, ct)
            : ClusterError.FailedPrecondition("this node is not a manager, and only managers serve it over TLS");
        if (certificate.Error is not { } error) return certificate.Value;
        if (Interlocked.Exchange(ref _problem, error.Message) != error.Message) LogNoCertificate(logger, option, error.Message);
        return null;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "clusterd closes connections to {Option}: {Reason}")]
    private static partial void LogNoCertificate(ILogger logger, string option, string reason);
}
