using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Cluster.Manager.EventLoop;

/// <summary>
/// Generates ids from the system's random source. They have 128 bits, so no collision check is needed.
/// </summary>
public sealed class SystemIds : IIdSource
{
    public UInt128 Next()
    {
        Span<byte> bytes = stackalloc byte[16];
        UInt128 id;
        do
        {
            RandomNumberGenerator.Fill(bytes);
            id = BinaryPrimitives.ReadUInt128BigEndian(bytes);
        }
        while (id == UInt128.Zero);
        return id;
    }
}
