using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Model.Addresses;

/// <summary>An IP address as a number, so that addresses can be ordered and counted. IPv4 has its mapped form (<c>::ffff:a.b.c.d</c>).</summary>
public readonly record struct NetworkAddress(UInt128 Value) : IComparable<NetworkAddress>
{
    private const int V4Bits = 32;
    private static readonly UInt128 V4Prefix = 0xFFFF;

    public bool IsNone => Value == UInt128.Zero;

    public bool IsV4 => Value >> V4Bits == V4Prefix;

    /// <summary>Whether it is a loopback, link-local or unspecified address, which means something else on each machine.</summary>
    public bool IsOfHost()
    {
        IPAddress address = ToIPAddress();
        return IsNone || address.IsIPv6LinkLocal || IPAddress.IsLoopback(address) || address.GetAddressBytes() is [169, 254, _, _] or [0, 0, 0, 0];
    }

    public int CompareTo(NetworkAddress other) => Value.CompareTo(other.Value);

    public static NetworkAddress FromV4(uint number) => new((V4Prefix << V4Bits) | number);

    public static NetworkAddress From(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        bool isWritten = address.MapToIPv6().TryWriteBytes(bytes, out _);
        Invariant.Check(isWritten, "an address has 16 bytes at most");
        return new(BinaryPrimitives.ReadUInt128BigEndian(bytes));
    }

    public IPAddress ToIPAddress()
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, Value);
        return new IPAddress(IsV4 ? bytes[12..] : bytes);
    }

    /// <summary>An empty string parses as "none".</summary>
    public static bool TryParse(string? text, out NetworkAddress address)
    {
        address = default;
        if (string.IsNullOrEmpty(text)) return true;
        if (!IPAddress.TryParse(text, out IPAddress? parsed)
            || (parsed.AddressFamily == AddressFamily.InterNetwork && text.Count(c => c == '.') != 3))
            return false;
        address = From(parsed);
        return true;
    }

    public static NetworkAddress Parse(string text) =>
        TryParse(text, out NetworkAddress address) ? address : throw new FormatException($"'{text}' is not an IP address");

    public override string ToString() => IsNone ? "" : ToIPAddress().ToString();
}
