using System.Net;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;

namespace Cluster.Rpc.Server;

/// <summary>
/// Lets a program that has terminated a TLS connection call a server on the same machine on behalf of its client. It
/// passes the certificate that the handshake proved, and the call is authorized as if it had come over TLS. This is
/// trusted only on unix sockets, whose users have more rights anyway.
/// </summary>
public static class DelegatedIdentity
{
    /// <summary>The maximum certificate size. Base64 adds a third, and headers are limited.</summary>
    public const int MaxCertificateBytes = 8 << 10;

    private const string Header = "cluster-vouched-peer";

    /// <summary>Returns the headers for all calls on a channel.</summary>
    public static Metadata ToHeaders(X509Certificate2 certificate, IPEndPoint remoteEndPoint)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(certificate.RawDataMemory.Length, MaxCertificateBytes);
        return new Metadata { { Header, $"{remoteEndPoint} {Convert.ToBase64String(certificate.RawDataMemory.Span)}" } };
    }

    /// <summary>Returns null if the local caller acts for itself.</summary>
    internal static string? Read(Microsoft.AspNetCore.Http.IHeaderDictionary headers) =>
        headers.TryGetValue(Header, out Microsoft.Extensions.Primitives.StringValues value) ? value.ToString() : null;

    /// <exception cref="FormatException">The value was not created by <see cref="ToHeaders"/>; the call
    /// fails.</exception>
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
