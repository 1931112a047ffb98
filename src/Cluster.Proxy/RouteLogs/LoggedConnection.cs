using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Connections;

namespace Cluster.Proxy.RouteLogs;

/// <summary>The access log's entry for a connection whose requests the proxy does not read. One method ends it.</summary>
/// <param name="scheme">"tcp" or "tls".</param>
/// <param name="host">The name in the TLS handshake, or a route such as "tcp:5432".</param>
internal sealed class LoggedConnection(AccessLog log, ConnectionContext connection, string scheme, string host)
{
    private readonly long _began = log.Time.GetTimestamp();

    public TimeProvider Time => log.Time;

    public LiveRoute? Route { get; init; }

    /// <summary>The task of the latest attempt.</summary>
    public Backend? Backend { get; set; }

    /// <summary>Why the proxy has ended the connection, if it has.</summary>
    public string? Remark { get; set; }

    public void Complete(long bytes, string remark = "") => End(V1.RouteLogKind.Unspecified, Remark ?? remark, bytes);

    public void Refuse(string reason) => End(V1.RouteLogKind.ClientError, reason, bytes: 0);

    public void Fail(string reason, long bytes = 0) => End(V1.RouteLogKind.ServerError, reason, bytes);

    private void End(V1.RouteLogKind kind, string reason, long bytes)
    {
        V1.RouteLogEntry entry = new()
        {
            Client = AccessLog.ClientOf((connection.RemoteEndPoint as IPEndPoint)?.Address),
            Scheme = scheme,
            Host = host,
            Bytes = bytes,
            DurationTicks = log.Time.GetElapsedTime(_began).Ticks,
            TaskId = Backend?.Id ?? "",
            Reason = reason,
        };
        log.Add(kind, entry, Route);
    }
}
