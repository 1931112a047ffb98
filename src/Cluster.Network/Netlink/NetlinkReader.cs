namespace Cluster.Network.Netlink;

/// <summary>
/// Splits received bytes into messages, and a message into attributes. Parsing stops at truncated input. Pure.
/// </summary>
internal static class NetlinkReader
{
    public const int HeaderBytes = 16;

    private const int AttributeHeaderBytes = 4;
    private const ushort TypeMask = 0x3fff;
    private const ushort Interrupted = 0x10; // NLM_F_DUMP_INTR

    /// <summary>Returns false at the end of the input.</summary>
    public static bool TryNext(ref ReadOnlyMemory<byte> rest, out NetlinkMessage message)
    {
        message = default;
        if (rest.Length < HeaderBytes) return false;
        ReadOnlySpan<byte> header = rest.Span;
        int length = BinaryPrimitives.ReadInt32LittleEndian(header);
        if (length < HeaderBytes || length > rest.Length) return false;
        message = new NetlinkMessage(
            (NetlinkType)BinaryPrimitives.ReadUInt16LittleEndian(header[4..]), BinaryPrimitives.ReadUInt32LittleEndian(header[8..]),
            (BinaryPrimitives.ReadUInt16LittleEndian(header[6..]) & Interrupted) != 0, rest[HeaderBytes..length]);
        rest = rest[Math.Min(length + 3 & ~3, rest.Length)..];
        return true;
    }

    /// <summary>
    /// Returns the value of an attribute after the fixed-size part. Empty if the attribute is absent.
    /// </summary>
    public static ReadOnlySpan<byte> Attribute(ReadOnlySpan<byte> payload, int fixedBytes, ushort attribute)
    {
        ReadOnlySpan<byte> rest = payload.Length < fixedBytes ? default : payload[fixedBytes..];
        while (rest.Length >= AttributeHeaderBytes)
        {
            int length = BinaryPrimitives.ReadUInt16LittleEndian(rest);
            if (length < AttributeHeaderBytes || length > rest.Length) break;
            if ((BinaryPrimitives.ReadUInt16LittleEndian(rest[2..]) & TypeMask) == attribute) return rest[AttributeHeaderBytes..length];
            rest = rest[Math.Min(length + 3 & ~3, rest.Length)..];
        }

        return default;
    }
}
