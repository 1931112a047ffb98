using System.Text;

namespace Cluster.Proxy.Http;

/// <summary>Creates HTTP handlers that add nothing to a request, and keep nothing of a response.</summary>
internal static class OutgoingHandler
{
    /// <summary>Shorter than the 5 s after which many servers close a connection, perhaps just as a request is sent.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(4);

    public static SocketsHttpHandler Create() =>
        new()
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = IdleTime,
            RequestHeaderEncodingSelector = static (name, request) =>
            {
                RequestDelivery.OnHeaderWritten(name, request);
                return Encoding.Latin1;
            },
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.Latin1,
        };
}
