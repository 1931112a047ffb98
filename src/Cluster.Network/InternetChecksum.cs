namespace Cluster.Network;

/// <summary>The checksum of ICMP and TCP (RFC 1071).</summary>
internal static class InternetChecksum
{
    /// <param name="bytes">An odd last byte is not read, so it must be zero.</param>
    public static ushort Of(ReadOnlySpan<byte> bytes)
    {
        uint sum = 0;
        for (int i = 0; i + 1 < bytes.Length; i += sizeof(ushort))
            sum += BinaryPrimitives.ReadUInt16BigEndian(bytes[i..]);
        while (sum > ushort.MaxValue)
            sum = (sum & ushort.MaxValue) + (sum >> 16);
        return (ushort)(ushort.MaxValue - sum);
    }
}
