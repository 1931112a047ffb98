using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Cluster.Model.Parsing;
using Cluster.Rpc;

namespace Cluster.Containers.Logs.Forwarding;

/// <summary>
/// A syslog server behind TLS, which is connected with the first line. The files with certificates are read then, so
/// renewed ones count from the next connection on. Every failure is an <see cref="IOException"/> or one of the socket.
/// </summary>
internal sealed class TlsReceiver(SyslogAddress address, LogTarget target, string hostname) : ILogReceiver
{
    private const int MaxFileBytes = 1 << 20;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp);
    private SslStream? _stream;
    private Task? _closed;

    /// <summary>Why this node cannot use the files that the options name; null: it can.</summary>
    public static string? Missing(LogTarget target)
    {
        try
        {
            OptionsOf(target, host: "");
            return null;
        }
        catch (IOException e)
        {
            return $"log driver {target.Driver}: {e.Message}";
        }
    }

    public async ValueTask SendAsync(ContainerLogLine line, CancellationToken ct)
    {
        _stream ??= await ConnectAsync(ct);
        _closed ??= WaitForCloseAsync(_stream);
        if (_closed.IsCompleted) throw new SocketException((int)SocketError.ConnectionReset);

        // As with Docker, the newer format has its length in front (RFC 5425), and the older one ends with its line.
        byte[] message = SyslogMessage.Encode(target, line, hostname, isLocal: false);
        bool isCounted = target.Options.GetValueOrDefault("syslog-format") is "rfc5424" or "rfc5424micro";
        byte[] framed = isCounted
            ? [.. Encoding.ASCII.GetBytes(message.Length.ToString(CultureInfo.InvariantCulture) + " "), .. message]
            : [.. message, (byte)'\n'];
        await _stream.WriteAsync(framed, ct);
    }

    public void Dispose()
    {
        _stream?.Dispose();
        _socket.Dispose();
    }

    /// <summary>A server sends nothing but messages of TLS itself, so a read ends only with the connection.</summary>
    private static async Task WaitForCloseAsync(SslStream stream)
    {
        try
        {
            await stream.CopyToAsync(Stream.Null, bufferSize: 256);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or AuthenticationException)
        {
            // The next line finds the connection closed.
        }
    }

    private static SslClientAuthenticationOptions OptionsOf(LogTarget target, string host)
    {
        try
        {
            X509Certificate2Collection? roots = Read(LogDriver.TlsRoots) is { } pem ? CertificatesIn(pem) : null;
            SslClientAuthenticationOptions options = new()
            {
                TargetHost = host, CertificateChainPolicy = HandshakeChainPolicy.Create(roots),
            };
            if (bool.TryParse(target.Options.GetValueOrDefault(LogDriver.TlsSkipVerify), out bool skips) && skips)
                options.RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null;
            if (Read(LogDriver.TlsCertificate) is { } chain)
            {
                X509Certificate2 own = X509Certificate2.CreateFromPem(chain, Read(LogDriver.TlsKey));
                options.ClientCertificateContext =
                    SslStreamCertificateContext.Create(own, CertificatesIn(chain), offline: true);
            }

            return options;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or UnauthorizedAccessException)
        {
            throw new IOException($"the files of the syslog-tls options cannot be used: {e.Message}", e);
        }

        // Devices and pipes have no length, and reading them might never end.
        string? Read(string option)
        {
            if (!target.Options.TryGetValue(option, out string? path)) return null;
            FileInfo file =
                new(File.Exists(path) ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path : path);
            return file is { Exists: true, Length: > 0 and <= MaxFileBytes }
                ? File.ReadAllText(file.FullName)
                : throw new IOException($"{option}: this node has no PEM file {path}");
        }
    }

    private static X509Certificate2Collection CertificatesIn(string pem)
    {
        X509Certificate2Collection all = [];
        all.ImportFromPem(pem);
        return all.Count > 0 ? all : throw new CryptographicException("a file contains no PEM certificate");
    }

    private async Task<SslStream> ConnectAsync(CancellationToken ct)
    {
        SslClientAuthenticationOptions options = OptionsOf(target, address.Place);
        using CancellationTokenSource timeout = CancellationTokenSource.CreateLinkedTokenSource(ct);
        timeout.CancelAfter(ConnectTimeout);
        try
        {
            await _socket.ConnectAsync(address.Place, address.Port, timeout.Token);
            _stream = new SslStream(new NetworkStream(_socket));
            await _stream.AuthenticateAsClientAsync(options, timeout.Token);
            return _stream;
        }
        catch (Exception e) when (e is AuthenticationException or OperationCanceledException
            && !ct.IsCancellationRequested)
        {
            throw new IOException(e is AuthenticationException ? e.Message : "the server does not respond", e);
        }
    }
}
