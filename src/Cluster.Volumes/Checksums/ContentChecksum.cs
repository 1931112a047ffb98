using System.Buffers;
using Cluster.Model.Hashing;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Checksums;

/// <summary>
/// The checksum of a content file is the sum, modulo 2^64, of one term for each block of 8 KiB. A term mixes the
/// block's CRC-32C with its position; a block of zeros adds nothing, and the last block is padded with zeros. So holes
/// cost nothing, and the checksum of a changed file follows from the former one and the changed blocks alone: damage
/// in any other block stays detectable. This detects faults, not attacks. The definition is a stored format.
/// </summary>
internal static class ContentChecksum
{
    private const int Block = FileRanges.BlockBytes;

    /// <summary>Changed blocks lie all over the disk, so many are requested before the first is needed.</summary>
    private const int RangesAhead = 256;

    public static ulong Of(SafeFileHandle file, CancellationToken ct) =>
        OfRange(file, 0, RandomAccess.GetLength(file), ct);

    /// <summary>Sums the blocks from the one that begins at <paramref name="from"/> to the one with the end.</summary>
    public static ulong OfRange(SafeFileHandle file, long from, long end, CancellationToken ct)
    {
        end = RoundUp(end);
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(FileRanges.ChunkBytes);
        ulong sum = 0;
        for (long at = from; at < end; at += FileRanges.ChunkBytes)
        {
            ct.ThrowIfCancellationRequested();
            if (end - at > FileRanges.ChunkBytes)
            {
                at = RoundDown(Math.Min(end, Interop.NextData(file, at)));
            }

            Span<byte> chunk = buffer.Memory.Span[..(int)Math.Min(FileRanges.ChunkBytes, end - at)];
            FileRanges.Read(file, chunk, at);
            for (int offset = 0; offset < chunk.Length; offset += Block)
            {
                sum += TermOf(chunk.Slice(offset, Block), (at + offset) / Block);
            }
        }

        return sum;
    }

    /// <summary>Returns the checksum of a file that differs from a former one only in some ranges.</summary>
    public static ulong Derive(
        SafeFileHandle file,
        SafeFileHandle former,
        ulong formerChecksum,
        IEnumerable<FileRange> changes,
        CancellationToken ct
    )
    {
        long size = RandomAccess.GetLength(file);
        long formerSize = RandomAccess.GetLength(former);
        if (size != formerSize)
        {
            FileRange tail = new(Math.Min(size, formerSize), Math.Abs(size - formerSize), IsHole: false);
            changes = changes.Append(tail);
        }

        ulong sum = formerChecksum;
        foreach (FileRange[] batch in WholeBlocksOf(changes).Chunk(RangesAhead))
        {
            foreach (FileRange range in batch)
            {
                long length = Math.Min(range.Length, FileRanges.ChunkBytes);
                Interop.ReadAhead(file, range.Offset, length);
                Interop.ReadAhead(former, range.Offset, length);
            }

            foreach (FileRange range in batch)
            {
                sum -= OfRange(former, range.Offset, range.End, ct);
                sum += OfRange(file, range.Offset, range.End, ct);
            }
        }

        return sum;
    }

    /// <summary>Widens ranges to whole blocks, and merges them so that no block counts twice.</summary>
    private static List<FileRange> WholeBlocksOf(IEnumerable<FileRange> ranges)
    {
        List<FileRange> merged = [];
        foreach (FileRange range in ranges.OrderBy(static range => range.Offset))
        {
            long start = RoundDown(range.Offset);
            long end = RoundUp(range.End);
            if (merged is [.., var last] && last.End >= start)
            {
                merged[^1] = last with { Length = Math.Max(last.End, end) - last.Offset };
            }
            else
            {
                merged.Add(new FileRange(start, end - start, IsHole: false));
            }
        }

        return merged;
    }

    private static ulong TermOf(ReadOnlySpan<byte> block, long index) =>
        block.ContainsAnyExcept((byte)0) ? Mix(Mix((ulong)index + 1) ^ Crc32C.Of(block)) : 0;

    /// <summary>The finalizer of SplitMix64. It is a bijection, so another CRC always gives another term.</summary>
    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }

    private static long RoundDown(long offset) => offset - (offset % Block);

    private static long RoundUp(long offset) => RoundDown(offset + Block - 1);
}
