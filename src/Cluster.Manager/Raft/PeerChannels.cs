using System.Collections.Concurrent;
using Cluster.Model.Certificates;
using Cluster.Rpc;

namespace Cluster.Manager.Raft;

/// <summary>
/// Opens mutual TLS connections to other managers. The other end must be a manager of this cluster, whatever its
/// address.
/// </summary>
internal static class PeerChannels
{
    // Raft notices a silent member within seconds, but its connection may hang for minutes when the machine is gone.
    private static readonly TimeSpan PingDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(3);

    // A TLS handshake on a busy machine takes hundreds of milliseconds.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    /// <param name="isRetried">Whether all its calls are repeated after a failure, so that it need not be watched while idle.</param>
    /// <exception cref="FormatException">The address is invalid.</exception>
    public static RpcChannel Open(PeerOptions options, string address, bool isRetried = false) => new(new RpcChannelOptions
    {
        Address = RpcAddress.Parse(address),
        Tls = new RpcClientTls
        {
            ServerName = CertificateIdentity.ManagerUnit,
            Certificate = options.Certificate,
            ValidateServer = (_, certificate, chain, _) => options.Trust.RequireManager(certificate, chain),
        },
        ConnectTimeout = ConnectTimeout,
        KeepAlivePingDelay = PingDelay,
        KeepAlivePingTimeout = PingTimeout,
        PingsOnlyDuringCalls = isRetried,
    });
}

/// <summary>Channels to other managers for short calls, one per address, opened on demand. Thread-safe.</summary>
internal sealed class ManagerChannels(Func<string, RpcChannel> open) : IDisposable
{
    // There is one for each manager seen so far, so only a handful.
    private readonly ConcurrentDictionary<string, RpcChannel> _channels = new(StringComparer.Ordinal);

    public RpcChannel To(string address) => _channels.GetOrAdd(address, open);

    public void Dispose()
    {
        foreach (RpcChannel channel in _channels.Values) channel.Dispose();
    }
}
