using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Rpc;

/// <summary>A server's address: a TCP host and port, or the path of a unix socket.</summary>
public sealed record RpcAddress
{
    private const string UnixPrefix = "unix://";

    private RpcAddress(string host, int port, string? unixPath)
    {
        Host = host;
        Port = port;
        UnixPath = unixPath;
    }

    /// <summary>Name or IP address; "localhost" for a unix socket.</summary>
    public string Host { get; }

    /// <summary>0 for a unix socket.</summary>
    public int Port { get; }

    public string? UnixPath { get; }

    /// <summary>The name of a server that is reached through <see cref="RpcChannelOptions.Dial"/>; otherwise null.</summary>
    public string? RelayName { get; private init; }

    public static RpcAddress Relayed(string name) => new("localhost", port: 0, unixPath: null) { RelayName = name };

    public static RpcAddress Tcp(string host, int port)
    {
        ArgumentException.ThrowIfNullOrEmpty(host);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(port);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(port, ushort.MaxValue);
        return new RpcAddress(host.Trim('[', ']'), port, unixPath: null);
    }

    public static RpcAddress Unix(string path)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        return new RpcAddress("localhost", port: 0, path);
    }

    /// <summary>Reads "host:port", "[ipv6]:port" or "unix:///path".</summary>
    /// <exception cref="FormatException">The text is none of these.</exception>
    public static RpcAddress Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.StartsWith(UnixPrefix, StringComparison.Ordinal) && text.Length > UnixPrefix.Length) return Unix(text[UnixPrefix.Length..]);
        int colon = text.LastIndexOf(':');
        bool isBracketed = text.StartsWith('[') && colon > 0 && text[colon - 1] == ']';
        bool isPlain = colon > 0 && text.IndexOf(':', StringComparison.Ordinal) == colon;
        if ((isBracketed || isPlain)
            && int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int port)
            && port is > 0 and <= ushort.MaxValue)
        {
            return Tcp(text[..colon], port);
        }
        throw new FormatException($"'{text}' is not an address: write host:port, [ipv6]:port or unix:///path.");
    }

    /// <summary>The endpoint on which a server listens for this host and port.</summary>
    /// <exception cref="SocketException">The host name is unknown.</exception>
    public async Task<IPEndPoint> ResolveAsync(CancellationToken ct)
    {
        if (IPAddress.TryParse(Host, out IPAddress? ip)) return new IPEndPoint(ip, Port);
        IPAddress[] found = await Dns.GetHostAddressesAsync(Host, ct);
        return found.Length > 0
            ? new IPEndPoint(found[0], Port)
            : throw new SocketException((int)SocketError.HostNotFound);
    }

    public override string ToString() => RelayName
        ?? (UnixPath is not null ? UnixPrefix + UnixPath : string.Create(CultureInfo.InvariantCulture, $"{BracketedHost}:{Port}"));

    /// <summary>
    /// The authority that calls carry. TLS is below HTTP (see <see cref="Client.Connector"/>), so the scheme is always
    /// http.
    /// </summary>
    internal Uri BaseUri => Port == 0 ? new Uri("http://localhost/") : new Uri($"http://{this}/");

    private string BracketedHost => Host.Contains(':') ? $"[{Host}]" : Host;
}
