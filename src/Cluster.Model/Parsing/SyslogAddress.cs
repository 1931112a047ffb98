using System.Globalization;
using System.Net;

namespace Cluster.Model.Parsing;

/// <summary>
/// Where a syslog server listens, as Docker writes it: <c>udp</c>, <c>tcp</c> or <c>tcp+tls://HOST:PORT</c>, or a
/// socket.
/// </summary>
/// <param name="Transport">How it is reached.</param>
/// <param name="Place">A host's name or address, or the path of a socket.</param>
/// <param name="Port">0 for a socket.</param>
public sealed record SyslogAddress(SyslogTransport Transport, string Place, int Port)
{
    /// <summary>The node's local syslog socket.</summary>
    public static readonly SyslogAddress Local = new(SyslogTransport.LocalDatagrams, "/dev/log", 0);

    private const int UsualPort = 514, TlsPort = 6514;

    public static Result<SyslogAddress> Parse(string text)
    {
        int end = text.IndexOf("://", StringComparison.Ordinal);
        string rest = end < 0 ? "" : text[(end + 3)..];
        SyslogAddress? address = (end < 0 ? "" : text[..end]) switch
        {
            "udp" => OfHost(SyslogTransport.Udp, rest),
            "tcp" => OfHost(SyslogTransport.Tcp, rest),
            "tcp+tls" => OfHost(SyslogTransport.Tls, rest),
            "unix" => OfPath(SyslogTransport.LocalStream, rest),
            "unixgram" => OfPath(SyslogTransport.LocalDatagrams, rest),
            _ => null,
        };
        return address is not null
            ? address
            : ClusterError.Invalid(
                $"'{text}' is not a syslog server address: write udp://HOST:PORT, tcp://HOST:PORT, "
                    + "tcp+tls://HOST:PORT, unix:///PATH or unixgram:///PATH");
    }

    private static SyslogAddress? OfPath(SyslogTransport transport, string path) =>
        path.StartsWith('/') ? new SyslogAddress(transport, path, 0) : null;

    private static SyslogAddress? OfHost(SyslogTransport transport, string text)
    {
        int colon = text.LastIndexOf(':');
        // Colons are part of an IPv6 address, unless they follow its closing bracket.
        if (colon > 0 && text.IndexOf(':', StringComparison.Ordinal) < colon && text[colon - 1] != ']') colon = -1;
        string host = (colon < 0 ? text : text[..colon]).Trim('[', ']');
        int port = transport == SyslogTransport.Tls ? TlsPort : UsualPort;
        bool isPort =
            colon < 0 || (int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out port) && port is > 0 and < 65536);
        return isPort && (IPAddress.TryParse(host, out _) || Uri.CheckHostName(host) == UriHostNameType.Dns)
            ? new SyslogAddress(transport, host, port)
            : null;
    }
}

public enum SyslogTransport
{
    Udp,
    Tcp,
    LocalStream,
    LocalDatagrams,
    Tls,
}
