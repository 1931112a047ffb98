using Cluster.Proxy.Http;
using Cluster.Proxy.Routing;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;

namespace Cluster.Proxy.RouteLogs;

/// <summary>Decides what the proxy logs of requests and connections. Thread-safe, and never blocks.</summary>
internal sealed class AccessLog(TimeProvider time) : IAsyncDisposable
{
    private const int MaxPath = 1024;
    private const int MaxReason = 512;
    private const int MaxHeader = 256;
    private const int MaxMethod = 32;

    private volatile AccessLogWriter? _writer;
    private volatile AccessLogMode _mode;

    public TimeProvider Time => time;

    public bool IsOn => _writer is not null && _mode != AccessLogMode.Off;

    /// <inheritdoc cref="AccessLogWriter.Error"/>
    public string Error => _writer?.Error ?? "";

    /// <summary>For one caller at a time. The first directory stays.</summary>
    public void Configure(AccessLogMode mode, string directory)
    {
        _mode = mode;
        if (directory.Length > 0)
        {
            _writer ??= new(directory, time);
        }
    }

    /// <summary>Logs a connection that is closed before it has a route.</summary>
    public void Refused(ConnectionContext connection, string scheme, string reason, string host = "") =>
        new LoggedConnection(this, connection, scheme, host).Refuse(reason);

    public void AddResponse(V1.RouteLogEntry entry, LiveRoute? route)
    {
        V1.RouteLogKind kind = entry.Status switch
        {
            >= StatusCodes.Status500InternalServerError => V1.RouteLogKind.ServerError,
            >= StatusCodes.Status400BadRequest => V1.RouteLogKind.ClientError,
            _ => V1.RouteLogKind.Unspecified,
        };
        Add(kind, entry, route);
    }

    public void Add(V1.RouteLogKind kind, V1.RouteLogEntry entry, LiveRoute? route)
    {
        bool isWanted = kind != V1.RouteLogKind.Unspecified || _mode != AccessLogMode.Errors;
        if (!IsOn || !isWanted)
        {
            return;
        }

        entry.Service = route?.Tasks.Service ?? "";
        entry.ServiceId = route?.Tasks.ServiceId ?? "";
        entry.Host = Shorten(entry.Host, MaxHeader);
        entry.Method = Shorten(entry.Method, MaxMethod);
        entry.Path = Shorten(entry.Path, MaxPath);
        entry.UserAgent = Shorten(entry.UserAgent, MaxHeader);
        entry.Reason = Shorten(entry.Reason, MaxReason);
        _writer!.Add(kind, entry);
    }

    /// <summary>Returns the path of a request line's URL. Its query and user name are left out, as they often are secrets.</summary>
    public static string PathOf(string? target)
    {
        if (target is not ['/', ..])
        {
            bool isUrl = Uri.TryCreate(target, UriKind.Absolute, out Uri? url) && url.Host.Length > 0;
            return isUrl ? PathOf("/" + url!.AbsolutePath.TrimStart('/')) : "";
        }

        int end = target.AsSpan().IndexOfAny('?', '#');
        return end < 0 ? target : target[..end];
    }

    public static string ClientOf(IPAddress? address) =>
        address is null ? "" : RequestHandler.Unmapped(address).ToString();

    public ValueTask DisposeAsync() => _writer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static string Shorten(string text, int max) =>
        text.Length <= max ? text : string.Concat(text.AsSpan(0, max - 1), "…");
}
