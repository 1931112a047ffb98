using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Cluster.Api.V1;
using Cluster.Rpc;
using Google.Protobuf;
using Task = System.Threading.Tasks.Task;

namespace Cluster.Benchmarks.Fleet;

/// <summary>
/// One call of Dispatcher.Session on a connection of its own, in as much HTTP/2 as that takes (RFC 9113). Ten thousand
/// gRPC channels would take a fifth of the processors from the managers. It ignores the manager's window: an agent has
/// one report under way, which is far smaller. It has one reader, and any thread may send or dispose.
/// </summary>
internal sealed class SessionCall : IDisposable
{
    private const byte Data = 0, Headers = 1, Reset = 3, Settings = 4, Ping = 6, GoAway = 7, WindowUpdate = 8;
    private const byte Ack = 1, EndStream = 1, EndHeaders = 4;
    private const int HeaderBytes = 9, PrefixBytes = 5, MaxFrameBytes = 16_384;

    /// <summary>Opens both windows to a gigabyte, and begins the call.</summary>
    private static readonly byte[] Opening =
    [
        .. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Frame(Settings, 0, [0, 4, 0x40, 0, 0, 0]), .. Frame(WindowUpdate, 0, [0x40, 0, 0, 0]),
        .. Frame(Headers, EndHeaders, [
            .. Field(":method", "POST"), .. Field(":scheme", "http"), .. Field(":authority", "manager"),
            .. Field(":path", "/cluster.v1.Dispatcher/Session"), .. Field("content-type", "application/grpc"), .. Field("te", "trailers")]),
    ];

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly byte[] _header = new byte[HeaderBytes];
    private readonly Lock _writing = new();
    private SslStream? _stream;
    private ReadOnlyMemory<byte> _unread;

    /// <summary>The benchmark has made the managers itself, so it spares the processors the check of their chain.</summary>
    public async Task OpenAsync(string manager, SslStreamCertificateContext certificate)
    {
        await _socket.ConnectAsync(IPEndPoint.Parse(manager));
        _stream = new SslStream(new NetworkStream(_socket));
        await _stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            ApplicationProtocols = [SslApplicationProtocol.Http2], ClientCertificateContext = certificate, AllowTlsResume = false,
            CertificateChainPolicy = HandshakeChainPolicy.Create(roots: []), RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        });
        Write(Opening);
    }

    public void Send(AgentMessage message)
    {
        byte[] bytes = new byte[PrefixBytes + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1), bytes.Length - PrefixBytes);
        message.WriteTo(bytes.AsSpan(PrefixBytes));
        lock (_writing)
        {
            foreach (byte[] part in bytes.Chunk(MaxFrameBytes)) Write(Frame(Data, 0, part));
        }
    }

    /// <exception cref="IOException">The call is over.</exception>
    public async ValueTask<ManagerMessage> ReceiveAsync()
    {
        while (_unread.Length < PrefixBytes || _unread.Length < EndOfMessage)
        {
            await _stream!.ReadExactlyAsync(_header);
            byte[] payload = new byte[BinaryPrimitives.ReadUInt32BigEndian(_header) >> 8];
            await _stream.ReadExactlyAsync(payload);
            Take(_header[3], _header[4], payload);
        }

        ManagerMessage message = ManagerMessage.Parser.ParseFrom(_unread.Span[PrefixBytes..EndOfMessage]);
        _unread = _unread.Length == EndOfMessage ? default : _unread[EndOfMessage..];
        return message;
    }

    public void Dispose() => _socket.Dispose();

    private int EndOfMessage => PrefixBytes + BinaryPrimitives.ReadInt32BigEndian(_unread.Span[1..]);

    private void Take(byte type, byte flags, byte[] payload)
    {
        if (type == Data) _unread = _unread.IsEmpty ? payload : [.. _unread.Span, .. payload];
        else if (type is Settings or Ping && flags != Ack) Write(Frame(type, Ack, type == Ping ? payload : []));
        else if (type is Reset or GoAway || (type == Headers && (flags & EndStream) != 0)) throw new IOException("the manager ended it");
    }

    /// <summary>A failed write closes the connection, which the reader sees.</summary>
    private void Write(byte[] bytes)
    {
        try
        {
            lock (_writing) _stream!.Write(bytes);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            Dispose();
        }
    }

    private static byte[] Frame(byte type, byte flags, ReadOnlySpan<byte> payload) =>
        [0, (byte)(payload.Length >> 8), (byte)payload.Length, type, flags, 0, 0, 0, (byte)(type is Data or Headers ? 1 : 0), .. payload];

    private static byte[] Field(string name, string value) =>
        [0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];
}
