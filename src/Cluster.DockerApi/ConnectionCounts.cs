using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Cluster.DockerApi;

/// <summary>
/// Counts Docker client connections: the open ones, and those that closed without a request, as half-open ones do.
/// Thread-safe.
/// </summary>
public sealed class ConnectionCounts
{
    private long _open, _silent;

    public long Open => Interlocked.Read(ref _open);

    /// <summary>The number of connections that closed without a request since startup.</summary>
    public long Silent => Interlocked.Read(ref _silent);

    /// <summary>Must be installed before any other handler of the listener's connections.</summary>
    internal void Count(ListenOptions listener) => listener.Use(next => async connection =>
    {
        Interlocked.Increment(ref _open);
        try
        {
            await next(connection);
        }
        finally
        {
            Interlocked.Decrement(ref _open);
            if (!connection.Items.ContainsKey(typeof(ConnectionCounts))) Interlocked.Increment(ref _silent);
        }
    });

    /// <summary>Records that the connection has had a request.</summary>
    internal static void Note(HttpContext http) =>
        http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items[typeof(ConnectionCounts)] = true;
}
