using System.Buffers.Binary;

namespace Cluster.Model.Objects;

/// <summary>
/// A node's public key (X25519) for encrypted networks, and the port that receives packets for that key. The key is
/// stored as a number, so that a node cannot report anything but a key.
/// </summary>
/// <param name="Port">The UDP port.</param>
public readonly record struct TunnelKey(UInt128 High, UInt128 Low, int Port)
{
    public const int Length = 32;

    public static TunnelKey From(ReadOnlySpan<byte> key, int port) =>
        new(BinaryPrimitives.ReadUInt128BigEndian(key), BinaryPrimitives.ReadUInt128BigEndian(key[(Length / 2)..]), port);

    public byte[] ToBytes()
    {
        byte[] key = new byte[Length];
        BinaryPrimitives.WriteUInt128BigEndian(key, High);
        BinaryPrimitives.WriteUInt128BigEndian(key.AsSpan(Length / 2), Low);
        return key;
    }

    /// <summary>Formats the key as WireGuard's tools do.</summary>
    public override string ToString() => Convert.ToBase64String(ToBytes());
}
