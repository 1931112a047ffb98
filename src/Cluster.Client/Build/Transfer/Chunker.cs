using System.Buffers;
using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Cluster.Client.Build.Transfer;

/// <summary>
/// Cuts content into chunks at positions that depend on the bytes before them (a gear hash). An insertion therefore
/// changes only the chunks around it, and a layer gives the same chunks wherever it is in an image archive.
/// </summary>
internal static class Chunker
{
    private const int MinChunkBytes = 64 << 10;

    /// <summary>A chunk ends where these bits of the hash are zero: 256 KiB after the minimum, on average.</summary>
    private const ulong BoundaryMask = ulong.MaxValue << (64 - 18);

    /// <summary>A fixed pseudorandom number for each byte value.</summary>
    private static readonly ulong[] Gear =
    [
        .. Enumerable
            .Range(0, 256)
            .Select(static value => BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData([(byte)value]))),
    ];

    /// <summary>Reads the content to its end, or up to a length.</summary>
    public static IEnumerable<byte[]> Split(Stream content, long maxBytes = long.MaxValue)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(TransferLimits.MaxChunkBytes);
        try
        {
            int filled = 0;
            long unreadBytes = maxBytes;
            while (true)
            {
                int wanted = (int)Math.Min(TransferLimits.MaxChunkBytes - filled, unreadBytes);
                int count = content.ReadAtLeast(buffer.AsSpan(filled, wanted), wanted, throwOnEndOfStream: false);
                filled += count;
                unreadBytes = count < wanted ? 0 : unreadBytes - count;
                if (filled == 0)
                {
                    yield break;
                }

                int length = LengthOfFirstChunk(buffer.AsSpan(0, filled));
                yield return buffer[..length];
                filled -= length;
                Buffer.BlockCopy(buffer, length, buffer, 0, filled);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private static int LengthOfFirstChunk(ReadOnlySpan<byte> content)
    {
        ulong[] gear = Gear;
        ulong hash = 0;
        for (int i = MinChunkBytes; i < content.Length; i++)
        {
            hash = (hash << 1) + gear[content[i]];
            if ((hash & BoundaryMask) == 0)
            {
                return i + 1;
            }
        }

        return content.Length;
    }
}
