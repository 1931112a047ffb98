using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace Cluster.Rpc.Server;

/// <summary>
/// The other end of a connection. There is one object per connection, so derived data can be cached with it.
/// </summary>
public sealed class RpcPeer
{
    /// <summary>
    /// The validated certificate that the client presented. Null without TLS, or if none was requested or presented.
    /// </summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The other certificates that the client sent, a few at most. They are not validated.</summary>
    public IReadOnlyList<X509Certificate2> Intermediates { get; init; } = [];

    /// <summary>True for a unix socket.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Null for a unix socket.</summary>
    public EndPoint? RemoteEndPoint { get; init; }

    /// <summary>The effective user of the client process when it connected; unix sockets only.</summary>
    public int? UserId { get; init; }

    /// <summary>The client process when it connected; unix sockets only.</summary>
    public int? ProcessId { get; init; }

    public override string ToString() => IsLocal ? "unix" : RemoteEndPoint?.ToString() ?? "unknown";
}
