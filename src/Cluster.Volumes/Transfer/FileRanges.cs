using System.Buffers;
using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Transfer;

/// <summary>A range of a file that has to change: it gets data, or becomes a hole.</summary>
internal readonly record struct FileRange(long Offset, long Length, bool IsHole)
{
    public long End => Offset + Length;
}

/// <summary>Finds the ranges in which files differ, and copies them.</summary>
internal static class FileRanges
{
    public const int ChunkBytes = 1 << 20, BlockBytes = 8 << 10;

    /// <summary>
    /// Returns the ranges below <paramref name="size"/> in which two files of one file system do not share their
    /// blocks.
    /// No range spans more than one extent, so the work for each is small.
    /// </summary>
    public static List<FileRange> Unshared(List<Extent> wanted, List<Extent> present, long size)
    {
        List<FileRange> ranges = [];
        (int w, int p) = (0, 0);
        for (long at = 0; at < size;)
        {
            (long? address, long end) = Locate(wanted, ref w, at);
            (long? other, long otherEnd) = Locate(present, ref p, at);
            end = Math.Min(size, Math.Min(end, otherEnd));
            if (address != other || address == Extent.Unknown) ranges.Add(new FileRange(at, end - at, address is null));
            at = end;
        }

        return ranges;
    }

    /// <summary>Joins neighbours of the same kind, but at most <paramref name="most"/> of them into one.</summary>
    public static List<FileRange> Join(IEnumerable<FileRange> ranges, int most = int.MaxValue)
    {
        List<FileRange> joined = [];
        int parts = 0;
        foreach (FileRange range in ranges)
        {
            if (joined is [.., var last] && last.End == range.Offset && last.IsHole == range.IsHole && ++parts < most)
            {
                joined[^1] = last with { Length = last.Length + range.Length };
                continue;
            }

            joined.Add(range);
            parts = 0;
        }

        return joined;
    }

    /// <summary>
    /// Returns the ranges that turn the former file, or an empty one, into the file. Neither may change.
    /// </summary>
    public static List<FileRange> Changes(SafeFileHandle file, SafeFileHandle? former, CancellationToken ct)
    {
        long size = RandomAccess.GetLength(file);
        if (former is null) return [.. DataOf(file, 0, size)];
        if (size > ChunkBytes && Interop.ExtentsOf(file) is { } wanted && Interop.ExtentsOf(former) is { } present)
        {
            List<FileRange> unshared = Unshared(wanted, present, size);
            long data = wanted.Sum(extent => Math.Clamp(size - extent.Offset, 0, extent.Length));
            bool sharesAny = unshared.Where(static range => !range.IsHole).Sum(static range => range.Length) < data;
            if (sharesAny) return Join(unshared);
        }

        return Join(Compare(file, former, size, ct));
    }

    /// <summary>Returns the ranges that give a part of any other file the bytes and the holes of this one.</summary>
    public static List<FileRange> Replacing(SafeFileHandle file, FileRange part) =>
        part.Length == 0 ? [] : [part with { IsHole = true }, .. DataOf(file, part.Offset, part.End)];

    /// <summary>Copies a damaged file to an empty one. What the disk does not return becomes a hole.</summary>
    public static void CopyReadable(SafeFileHandle source, SafeFileHandle target, CancellationToken ct)
    {
        long size = RandomAccess.GetLength(source);
        if (size == 0 || Interop.TryClone(source, target)) return;
        byte[] buffer = new byte[SharedFile.Alignment];
        foreach (FileRange range in DataOf(source, 0, size))
        {
            for (long at = range.Offset; at < range.End; at += buffer.Length)
            {
                ct.ThrowIfCancellationRequested();
                Span<byte> chunk = buffer.AsSpan(0, (int)Math.Min(buffer.Length, range.End - at));
                try
                {
                    Read(source, chunk, at);
                }
                catch (IOException)
                {
                    continue;
                }

                RandomAccess.Write(target, chunk, at);
            }
        }
    }

    /// <summary>Gives an empty file the content of another: by a reflink if possible, and with its holes.</summary>
    public static void Copy(SafeFileHandle source, SafeFileHandle target, CancellationToken ct)
    {
        long size = RandomAccess.GetLength(source);
        if (size == 0 || Interop.TryClone(source, target)) return;
        RandomAccess.SetLength(target, size);
        foreach (FileRange range in DataOf(source, 0, size)) Copy(source, target, range, ct);
    }

    public static void Copy(SafeFileHandle source, SafeFileHandle target, FileRange range, CancellationToken ct)
    {
        using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(ChunkBytes);
        for (long at = range.Offset; at < range.End; at += ChunkBytes)
        {
            ct.ThrowIfCancellationRequested();
            Span<byte> chunk = buffer.Memory.Span[..(int)Math.Min(ChunkBytes, range.End - at)];
            Read(source, chunk, at);
            RandomAccess.Write(target, chunk, at);
        }
    }

    /// <summary>Makes a hole, or writes zeros where the file system has no holes.</summary>
    public static void Clear(SafeFileHandle file, long offset, long length)
    {
        if (Interop.TryFreeBlocks(file, offset, length) == true) return;
        byte[] zeros = new byte[Math.Min(length, ChunkBytes)];
        for (long at = 0; at < length; at += zeros.Length)
            RandomAccess.Write(file, zeros.AsSpan(0, (int)Math.Min(zeros.Length, length - at)), offset + at);
    }

    /// <summary>Fills the buffer. Bytes beyond the end of the file are zeros.</summary>
    public static void Read(SafeFileHandle file, Span<byte> buffer, long offset)
    {
        for (int read; buffer.Length > 0 && (read = RandomAccess.Read(file, buffer, offset)) > 0; offset += read)
            buffer = buffer[read..];
        buffer.Clear();
    }

    /// <summary>Returns the disk address of an offset, null in a hole, and where that extent or hole ends.</summary>
    private static (long? Address, long End) Locate(List<Extent> extents, ref int index, long at)
    {
        while (index < extents.Count && extents[index].End <= at) index++;
        if (index == extents.Count) return (null, long.MaxValue);
        Extent extent = extents[index];
        if (extent.Offset > at) return (null, extent.Offset);
        return (extent.Address == Extent.Unknown ? Extent.Unknown : extent.Address + at - extent.Offset, extent.End);
    }

    private static IEnumerable<FileRange> DataOf(SafeFileHandle file, long from, long size)
    {
        for (long at = from; at < size && (at = Interop.NextData(file, at)) < size;)
        {
            long end = Math.Min(size, Interop.NextHole(file, at));
            yield return new FileRange(at, end - at, IsHole: false);
            at = end;
        }
    }

    private static List<FileRange> Compare(SafeFileHandle file, SafeFileHandle former, long size, CancellationToken ct)
    {
        using IMemoryOwner<byte> one = MemoryPool<byte>.Shared.Rent(ChunkBytes);
        using IMemoryOwner<byte> other = MemoryPool<byte>.Shared.Rent(ChunkBytes);
        List<FileRange> ranges = [];
        for (long at = 0; (at = Math.Min(Interop.NextData(file, at), Interop.NextData(former, at))) < size;)
        {
            ct.ThrowIfCancellationRequested();
            int length = (int)Math.Min(ChunkBytes, size - at);
            Read(file, one.Memory.Span[..length], at);
            Read(former, other.Memory.Span[..length], at);
            for (int i = 0; i < length; i += BlockBytes)
            {
                Span<byte> block = one.Memory.Span.Slice(i, Math.Min(BlockBytes, length - i));
                if (!block.SequenceEqual(other.Memory.Span.Slice(i, block.Length)))
                    ranges.Add(new FileRange(at + i, block.Length, !block.ContainsAnyExcept((byte)0)));
            }

            at += length;
        }

        return ranges;
    }
}
