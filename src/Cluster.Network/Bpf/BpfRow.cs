using System.Runtime.InteropServices;

namespace Cluster.Network.Bpf;

/// <summary>A key or value of a <see cref="BpfMap"/>: up to four words. Addresses and ports keep the byte order of packets.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct BpfRow(int First, int Second = 0, int Third = 0, int Fourth = 0)
{
    public const int Bytes = 16;

    public static int Address(IPAddress address) => BitConverter.ToInt32(address.GetAddressBytes());

    /// <summary>Returns a port, or another number of 16 bits, as a packet holds it.</summary>
    public static int Short(int number) => BinaryPrimitives.ReverseEndianness((ushort)number);

    /// <summary>A hardware address takes the first two words.</summary>
    public static BpfRow Hardware(byte[] address) => new(BitConverter.ToInt32(address), BitConverter.ToUInt16(address, 4));
}
