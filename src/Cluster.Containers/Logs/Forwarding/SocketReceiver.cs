using System.Net.Sockets;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Logs.Forwarding;

/// <summary>Sends log lines to a journal or syslog server over a socket, which is opened for the first line.</summary>
internal sealed class SocketReceiver(SyslogAddress address, Func<ContainerLogLine, byte[]> encode) : ILogReceiver
{
    private static readonly SyslogAddress Journal = new(SyslogTransport.LocalDatagrams, "/run/systemd/journal/socket", 0);
    private static readonly byte[] LineEnd = [(byte)'\n'];

    private Socket? _socket;

    public static ILogReceiver Of(LogTarget target, string hostname)
    {
        if (target.Driver == LogDriver.Journald) return new SocketReceiver(Journal, line => JournalEntry.Encode(target, line));
        SyslogAddress address = AddressOf(target);
        if (address.Transport == SyslogTransport.Tls) return new TlsReceiver(address, target, hostname);
        return new SocketReceiver(address, line => SyslogMessage.Encode(target, line, hostname, isLocal: address.Port == 0));
    }

    /// <summary>Returns why the lines cannot be sent, or null if this node sees no obstacle.</summary>
    public static string? Missing(LogTarget target)
    {
        SyslogAddress address = target.Driver == LogDriver.Journald ? Journal : AddressOf(target);
        if (address.Transport == SyslogTransport.Tls) return TlsReceiver.Missing(target);
        return address.Port > 0 || File.Exists(address.Place) ? null : $"log driver {target.Driver}: there is no {address.Place} on this node";
    }

    public async ValueTask SendAsync(ContainerLogLine line, CancellationToken ct)
    {
        _socket ??= await ConnectAsync(ct);
        byte[] message = encode(line);
        if (_socket.SocketType == SocketType.Stream)
        {
            // A server never sends data, so a readable socket means that it has closed the connection.
            if (_socket.Poll(TimeSpan.Zero, SelectMode.SelectRead)) throw new SocketException((int)SocketError.ConnectionReset);
            message = [.. message, .. LineEnd];
        }

        for (int sent = 0; sent < message.Length;) sent += await _socket.SendAsync(message.AsMemory(sent), SocketFlags.None, ct);
    }

    public void Dispose() => _socket?.Dispose();

    private static SyslogAddress AddressOf(LogTarget target) =>
        target.Options.TryGetValue("syslog-address", out string? text) ? SyslogAddress.Parse(text).Value : SyslogAddress.Local;

    private async Task<Socket> ConnectAsync(CancellationToken ct)
    {
        Socket socket = address.Transport switch
        {
            SyslogTransport.Udp => new Socket(SocketType.Dgram, ProtocolType.Udp),
            SyslogTransport.Tcp => new Socket(SocketType.Stream, ProtocolType.Tcp),
            SyslogTransport.LocalStream => new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified),
            _ => new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified),
        };
        try
        {
            if (address.Port > 0) await socket.ConnectAsync(address.Place, address.Port, ct);
            else await socket.ConnectAsync(new UnixDomainSocketEndPoint(address.Place), ct);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
