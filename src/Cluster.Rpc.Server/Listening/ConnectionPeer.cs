using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cluster.Rpc.Server.Listening;

/// <summary>
/// Creates a connection's <see cref="RpcPeer"/> at its first call and stores it with the connection. On unix sockets it
/// also stores the identities that the caller delegates.
/// </summary>
public static class ConnectionPeer
{
    private const int SolSocket = 1;
    private const int SoPeerCred = 17;
    private const int CredentialBytes = 12; // struct ucred: pid, uid, gid

    private static readonly object Key = new();

    /// <summary>Returns the process at the other end of a unix socket, or 0.</summary>
    public static int ProcessOf(Socket socket) => ReadCredentials(socket)?.ProcessId ?? 0;

    internal static RpcPeer Of(HttpContext http)
    {
        IDictionary<object, object?> items = http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items;
        string? vouched = http.Connection.RemoteIpAddress is null ? DelegatedIdentity.Read(http.Request.Headers) : null;
        object key = vouched ?? Key;
        lock (items)
        {
            if (items.TryGetValue(key, out object? known)) return (RpcPeer)known!;
            RpcPeer peer = vouched is null ? Create(http, items) : DelegatedIdentity.Parse(vouched);
            items[key] = peer;
            return peer;
        }
    }

    /// <summary>Returns the peer of a TLS connection, even before its first request.</summary>
    internal static RpcPeer Of(ConnectionContext connection)
    {
        lock (connection.Items)
        {
            if (connection.Items.TryGetValue(Key, out object? known)) return (RpcPeer)known!;
            RpcPeer peer = new()
            {
                Certificate = connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate,
                Intermediates = ClientChain.Of(connection.Items),
                RemoteEndPoint = connection.RemoteEndPoint,
            };
            connection.Items[Key] = peer;
            return peer;
        }
    }

    private static RpcPeer Create(HttpContext http, IDictionary<object, object?> items)
    {
        if (http.Connection.RemoteIpAddress is not { } address)
        {
            (int ProcessId, int UserId)? credentials = ReadCredentials(http.Features.Get<IConnectionSocketFeature>()?.Socket);
            return new RpcPeer { IsLocal = true, ProcessId = credentials?.ProcessId, UserId = credentials?.UserId };
        }
        return new RpcPeer
        {
            Certificate = http.Connection.ClientCertificate,
            Intermediates = ClientChain.Of(items),
            RemoteEndPoint = new IPEndPoint(address, http.Connection.RemotePort),
        };
    }

    private static (int ProcessId, int UserId)? ReadCredentials(Socket? socket)
    {
        if (socket is null) return null;
        try
        {
            Span<byte> credentials = stackalloc byte[CredentialBytes];
            socket.GetRawSocketOption(SolSocket, SoPeerCred, credentials);
            ReadOnlySpan<int> fields = MemoryMarshal.Cast<byte, int>(credentials);
            return (fields[0], fields[1]);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return null; // the connection is gone, and the call with it
        }
    }
}
