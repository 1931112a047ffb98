using System.Text;

namespace Cluster.Network.Netlink;

/// <summary>
/// Builds one netlink message: the header, the fixed part of its type, and attributes. Everything is aligned to four
/// bytes. Numbers are in host byte order, which is little-endian on all machines that .NET runs on here. Pure.
/// </summary>
internal sealed class NetlinkWriter
{
    private const int HeaderBytes = 16, AttributeHeaderBytes = 4;
    private const ushort Nested = 0x8000;

    private byte[] _bytes = new byte[256];
    private int _length;

    public NetlinkWriter(NetlinkType type, NetlinkFlags flags, uint sequence)
    {
        Span<byte> header = Take(HeaderBytes);
        BinaryPrimitives.WriteUInt16LittleEndian(header[4..], (ushort)type);
        BinaryPrimitives.WriteUInt16LittleEndian(header[6..], (ushort)flags);
        BinaryPrimitives.WriteUInt32LittleEndian(header[8..], sequence);
    }

    /// <summary>struct ifinfomsg: family, type, index, flags, which of the flags change.</summary>
    public NetlinkWriter LinkHeader(int index = 0, uint flags = 0, uint changed = 0)
    {
        Span<byte> part = Take(16);
        BinaryPrimitives.WriteInt32LittleEndian(part[4..], index);
        BinaryPrimitives.WriteUInt32LittleEndian(part[8..], flags);
        BinaryPrimitives.WriteUInt32LittleEndian(part[12..], changed);
        return this;
    }

    /// <summary>struct tcmsg, which begins like the header of a link.</summary>
    public NetlinkWriter TrafficHeader(int index, uint handle, uint parent, uint info)
    {
        LinkHeader(index, handle, parent);
        BinaryPrimitives.WriteUInt32LittleEndian(Take(4), info);
        return this;
    }

    /// <summary>struct ifaddrmsg.</summary>
    public NetlinkWriter AddressHeader(byte family, int prefixLength, int index, byte scope = 0, byte flags = 0)
    {
        Span<byte> part = Take(8);
        (part[0], part[1], part[2], part[3]) = (family, (byte)prefixLength, flags, scope);
        BinaryPrimitives.WriteInt32LittleEndian(part[4..], index);
        return this;
    }

    /// <summary>struct rtmsg; an attribute may name another table than the main one.</summary>
    public NetlinkWriter RouteHeader(
        byte family, int prefixLength, uint flags = 0, RouteType type = RouteType.Unicast, bool isDeletion = false)
    {
        const byte mainTable = 254, madeByKernel = 2, madeByAdministrator = 4;

        // systemd-networkd removes unreachable routes of all other protocols whenever it sets up a link. A request to
        // delete one names no protocol, and so finds those of earlier versions too.
        byte protocol = type != RouteType.Unreachable ? madeByAdministrator : isDeletion ? (byte)0 : madeByKernel;
        Span<byte> part = Take(12);
        (part[0], part[1], part[4], part[5], part[7]) = (family, (byte)prefixLength, mainTable, protocol, (byte)type);
        BinaryPrimitives.WriteUInt32LittleEndian(part[8..], flags);
        return this;
    }

    /// <summary>struct ndmsg.</summary>
    public NetlinkWriter NeighbourHeader(byte family, int index, ushort state, byte flags)
    {
        Span<byte> part = Take(12);
        (part[0], part[10]) = (family, flags);
        BinaryPrimitives.WriteInt32LittleEndian(part[4..], index);
        BinaryPrimitives.WriteUInt16LittleEndian(part[8..], state);
        return this;
    }

    /// <summary>struct fib_rule_hdr of a rule that leads to a table.</summary>
    public NetlinkWriter RuleHeader(byte family)
    {
        const byte toTable = 1;
        Span<byte> part = Take(12);
        (part[0], part[7]) = (family, toTable);
        return this;
    }

    /// <summary>struct nfgenmsg. The messages that begin and end a transaction name the netfilter subsystem.</summary>
    public NetlinkWriter NetfilterHeader(byte family, byte part = 0)
    {
        Span<byte> header = Take(4);
        (header[0], header[3]) = (family, part);
        return this;
    }

    /// <summary>struct inet_diag_req_v2 for all sockets whose state has its bit in the mask.</summary>
    /// <param name="extensions">A bit for each further attribute that is wanted.</param>
    public NetlinkWriter DiagnosticsHeader(byte family, byte protocol, int states, byte extensions = 0)
    {
        Span<byte> part = Take(56);
        (part[0], part[1]) = (family, protocol);
        part[2] = extensions;
        BinaryPrimitives.WriteInt32LittleEndian(part[4..], states);
        return this;
    }

    /// <summary>struct genlmsghdr.</summary>
    public NetlinkWriter GenericHeader(byte command, byte version)
    {
        Span<byte> part = Take(4);
        (part[0], part[1]) = (command, version);
        return this;
    }

    public NetlinkWriter Bytes(ushort attribute, ReadOnlySpan<byte> value)
    {
        Span<byte> part = Take(AttributeHeaderBytes + value.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(part, (ushort)(AttributeHeaderBytes + value.Length));
        BinaryPrimitives.WriteUInt16LittleEndian(part[2..], attribute);
        value.CopyTo(part[AttributeHeaderBytes..]);
        return this;
    }

    public NetlinkWriter Number(ushort attribute, int value)
    {
        Span<byte> bytes = stackalloc byte[4];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, value);
        return Bytes(attribute, bytes);
    }

    /// <summary>Writes a NUL-terminated string.</summary>
    public NetlinkWriter Text(ushort attribute, string value) => Bytes(attribute, [.. Encoding.UTF8.GetBytes(value), 0]);

    public NetlinkWriter Nest(ushort attribute, Action<NetlinkWriter> content)
    {
        int start = _length;
        BinaryPrimitives.WriteUInt16LittleEndian(Take(AttributeHeaderBytes)[2..], (ushort)(attribute | Nested));
        content(this);
        BinaryPrimitives.WriteUInt16LittleEndian(_bytes.AsSpan(start), (ushort)(_length - start));
        return this;
    }

    public byte[] Build()
    {
        BinaryPrimitives.WriteInt32LittleEndian(_bytes, _length);
        return _bytes[.._length];
    }

    /// <summary>Reserves the next bytes, zeroed, and pads the length to a multiple of four.</summary>
    private Span<byte> Take(int count)
    {
        int start = _length, end = start + (count + 3 & ~3);
        if (end > _bytes.Length) Array.Resize(ref _bytes, Math.Max(end, _bytes.Length * 2));
        _length = end;
        return _bytes.AsSpan(start, count);
    }
}
