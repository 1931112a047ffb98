using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;

namespace Cluster.Rpc.Server;

/// <summary>
/// How a program that has taken a TLS connection itself calls a server of the same machine as whoever is at its other end: it says which certificate
/// the handshake has proved, and the call is judged by that as if it had come by TLS. Believed on unix sockets only: who may open one may do more
/// anyway.
/// </summary>
public static class VouchedPeer
{
    /// <summary>Of the certificate; base64 makes a third more of it, and headers are limited.</summary>
    public const int MaxCertificateBytes = 8 << 10;

    private const string Header = "cluster-vouched-peer";

    /// <summary>For all calls of a channel.</summary>
    public static Metadata ToHeaders(X509Certificate2 certificate, IPEndPoint remoteEndPoint)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(certificate.RawDataMemory.Length, MaxCertificateBytes);
        return new Metadata { { Header, $"{remoteEndPoint} {Convert.ToBase64String(certificate.RawDataMemory.Span)}" } };
    }

    /// <summary>Null: the call is the local caller's own.</summary>
    internal static string? Read(Microsoft.AspNetCore.Http.IHeaderDictionary headers) =>
        headers.TryGetValue(Header, out Microsoft.Extensions.Primitives.StringValues value) ? value.ToString() : null;

    /// <exception cref="FormatException">It is not what <see cref="ToHeaders"/> makes: the call fails.</exception>
    internal static RpcPeer Parse(string value)
    {
        int space = value.IndexOf(' ', StringComparison.Ordinal);
        if (space < 0) throw new FormatException($"{Header} has no certificate");
        return new RpcPeer
        {
            Certificate = X509CertificateLoader.LoadCertificate(Convert.FromBase64String(value[(space + 1)..])),
            RemoteEndPoint = IPEndPoint.Parse(value[..space]),
        };
    }
}
