using System.Buffers.Binary;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Cluster.Model.Routes.Edge;

namespace Cluster.Proxy.Edge;

/// <summary>
/// Parses versions 1 and 2 of HAProxy's PROXY protocol. Pure. Further bytes never change a result other than
/// <see cref="ProxyHeader.Incomplete"/>, so it does not matter how a header is split into packets.
/// </summary>
internal static class ProxyHeaderParser
{
    /// <summary>This many bytes always decide.</summary>
    public const int MaxBytes = 4096;

    private const int MaxLineBytes = 107;

    // Version 2 begins with the signature, the version and command, the family and transport, and the length of the rest.
    private const int CommandOffset = 12;
    private const int FamilyOffset = 13;
    private const int LengthOffset = 14;
    private const int FixedBytes = 16;
    private const byte LocalCommand = 0x20;
    private const byte ProxyCommand = 0x21;
    private const byte Unspecified = 0x00;
    private const byte TcpOverIpv4 = 0x11;
    private const byte TcpOverIpv6 = 0x21;
    private const byte UnixStream = 0x31;

    private static ReadOnlySpan<byte> TextSignature => "PROXY "u8;

    private static ReadOnlySpan<byte> BinarySignature => "\r\n\r\n\0\r\nQUIT\n"u8;

    public static ProxyHeader Parse(ReadOnlySpan<byte> bytes)
    {
        if (bytes.StartsWith(TextSignature))
        {
            return ParseText(bytes[..Math.Min(bytes.Length, MaxLineBytes)]);
        }

        if (bytes.StartsWith(BinarySignature))
        {
            return bytes.Length < FixedBytes ? new ProxyHeader.Incomplete() : ParseBinary(bytes);
        }

        bool mayBecomeSignature = TextSignature.StartsWith(bytes) || BinarySignature.StartsWith(bytes);
        return mayBecomeSignature ? new ProxyHeader.Incomplete() : new ProxyHeader.Absent();
    }

    private static ProxyHeader ParseText(ReadOnlySpan<byte> bytes)
    {
        int length = bytes.IndexOf((byte)'\n') + 1;
        if (length == 0)
        {
            return bytes.Length < MaxLineBytes
                ? new ProxyHeader.Incomplete()
                : Refuse($"is longer than {MaxLineBytes} bytes");
        }

        if (bytes[length - 2] != '\r')
        {
            return Refuse("does not end with CRLF");
        }

        string[] fields = Encoding.Latin1.GetString(bytes[..(length - 2)]).Split(' ');
        if (fields is [_, "UNKNOWN", ..])
        {
            return new ProxyHeader.Complete(length);
        }

        if (fields is not [_, "TCP4" or "TCP6", string from, string to, string fromPort, string toPort])
        {
            return Refuse("does not have TCP4 or TCP6, two addresses and two ports");
        }

        AddressFamily family = fields[1] == "TCP4" ? AddressFamily.InterNetwork : AddressFamily.InterNetworkV6;
        IPEndPoint? source = ParseEndPoint(from, fromPort, family);
        IPEndPoint? destination = ParseEndPoint(to, toPort, family);
        return source is null || destination is null
            ? Refuse("has a malformed address or port")
            : new ProxyHeader.Complete(length, source, destination);
    }

    private static IPEndPoint? ParseEndPoint(string addressText, string portText, AddressFamily family)
    {
        if (PeerList.ParseAddress(addressText) is not { } address || address.AddressFamily != family)
        {
            return null;
        }

        // The protocol allows no sign and no leading zero.
        bool isNumber = ushort.TryParse(portText, CultureInfo.InvariantCulture, out ushort port);
        return isNumber && portText == port.ToString(CultureInfo.InvariantCulture) ? new(address, port) : null;
    }

    private static ProxyHeader ParseBinary(ReadOnlySpan<byte> bytes)
    {
        if (bytes[CommandOffset] is not (LocalCommand or ProxyCommand))
        {
            return Refuse("has an unknown version or command");
        }

        int length = FixedBytes + BinaryPrimitives.ReadUInt16BigEndian(bytes[LengthOffset..]);
        if (length > MaxBytes)
        {
            return Refuse($"is longer than {MaxBytes} bytes");
        }

        if (bytes.Length < length)
        {
            return new ProxyHeader.Incomplete();
        }

        return (bytes[CommandOffset], bytes[FamilyOffset]) switch
        {
            (LocalCommand, _) or (_, Unspecified or UnixStream) => new ProxyHeader.Complete(length),
            (_, TcpOverIpv4) => ReadAddresses(bytes[FixedBytes..length], addressBytes: 4),
            (_, TcpOverIpv6) => ReadAddresses(bytes[FixedBytes..length], addressBytes: 16),
            _ => Refuse("is not for a TCP connection"),
        };
    }

    /// <summary>The body has two addresses, two ports, and then TLVs, which are skipped.</summary>
    private static ProxyHeader ReadAddresses(ReadOnlySpan<byte> body, int addressBytes)
    {
        if (body.Length < 2 * (addressBytes + sizeof(ushort)))
        {
            return Refuse("is too short for its addresses");
        }

        ReadOnlySpan<byte> ports = body[(2 * addressBytes)..];
        IPEndPoint source = new(new IPAddress(body[..addressBytes]), BinaryPrimitives.ReadUInt16BigEndian(ports));
        IPEndPoint destination = new(
            new IPAddress(body.Slice(addressBytes, addressBytes)),
            BinaryPrimitives.ReadUInt16BigEndian(ports[sizeof(ushort)..])
        );
        return new ProxyHeader.Complete(FixedBytes + body.Length, source, destination);
    }

    private static ProxyHeader.Refused Refuse(string fault) => new($"the PROXY header {fault}");
}
