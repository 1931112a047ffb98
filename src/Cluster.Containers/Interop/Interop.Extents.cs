using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

/// <summary>Calls about the blocks of files: reflinks, extents, holes and allocation.</summary>
internal static partial class Interop
{
    private const nuint CloneFile = 0x40049409, CloneFileRange = 0x4020940D, MapExtents = 0xC020660B;
    private const int NotATerminal = 25, OtherDevice = 18, NoSuchAddress = 6, SeekData = 3, SeekHole = 4;

    /// <summary>Lets the target share all blocks of the source. Returns false if the file system cannot.</summary>
    public static bool TryClone(SafeFileHandle source, SafeFileHandle target) =>
        WasCloned(ioctl(target, CloneFile, source));

    /// <summary>The same for an aligned range. It is also refused if the source has become too short.</summary>
    public static bool TryClone(SafeFileHandle source, SafeFileHandle target, long offset, long length)
    {
        Span<long> range = [source.DangerousGetHandle(), offset, length, offset];
        return WasCloned(ioctl(target, CloneFileRange, range));
    }

    /// <summary>
    /// Writes the file's changed pages, and returns where its data lie on the disk, in the order of the file. Returns
    /// null if the file system does not say.
    /// </summary>
    public static List<Extent>? ExtentsOf(SafeFileHandle file, long from = 0, long end = long.MaxValue)
    {
        // struct fiemap has four words, and each struct fiemap_extent seven.
        const int head = 4, each = 7, batch = 64;
        const long syncFirst = 1, last = 0x1, unwritten = 0x800, harmless = last | 0x1000 | 0x2000;
        Span<long> map = stackalloc long[head + (each * batch)];
        List<Extent> extents = [];
        for (long next = from; next < end;)
        {
            (map[0], map[1], map[2], map[3]) = (next, end - next, next == from ? syncFirst : 0, batch);
            if (ioctl(file, MapExtents, map) != 0)
                return Marshal.GetLastPInvokeError() is NotSupported or NotATerminal
                    ? null
                    : throw Failure("map a file");
            int count = (int)(map[2] >> 32);
            for (int i = 0; i < count; i++)
            {
                Span<long> found = map.Slice(head + (each * i), each);
                long flags = (uint)found[5];
                Extent extent = new Extent(found[0], found[2], (flags & ~harmless) == 0 ? found[1] : Extent.Unknown)
                    .Within(next, end);
                next = Math.Max(next, extent.End);
                if ((flags & unwritten) == 0 && extent.Length > 0) extents.Add(extent);
                if ((flags & last) != 0) return extents;
            }

            if (count == 0) break;
        }

        return extents;
    }

    /// <summary>Returns where the next data begin, or <see cref="long.MaxValue"/> if only a hole follows.</summary>
    public static long NextData(SafeFileHandle file, long offset) => lseek(file, offset, SeekData) is >= 0 and var found
        ? found
        : Marshal.GetLastPInvokeError() == NoSuchAddress ? long.MaxValue : offset;

    public static long NextHole(SafeFileHandle file, long offset) =>
        lseek(file, offset, SeekHole) is var found && found > offset ? found : long.MaxValue;

    /// <summary>
    /// Writes the changed pages and waits for them. The next write through a memory map then changes the file's times.
    /// It writes in small steps, so that the commits of a database never queue behind much of it.
    /// </summary>
    public static void WriteBack(SafeFileHandle file)
    {
        const uint writeAndWait = 7;
        const long step = 4 << 20;
        for (long at = 0, size = RandomAccess.GetLength(file); at < size; at = NextData(file, at + step))
            if (sync_file_range(file, at, step, writeAndWait) != 0) throw Failure("write a file to the disk");
    }

    /// <summary>Starts to read a range into the page cache.</summary>
    public static void ReadAhead(SafeFileHandle file, long offset, long length)
    {
        const int willNeed = 3;
        _ = posix_fadvise(file, offset, length, willNeed);
    }

    /// <summary>Removes the clean pages of a range from the page cache.</summary>
    public static void DropCache(SafeFileHandle file, long offset, long length)
    {
        const int dontNeed = 4;
        _ = posix_fadvise(file, offset, length, dontNeed);
    }

    /// <summary>Reserves disk space for the holes in a range of a file.</summary>
    public static void AllocateRange(SafeFileHandle file, long offset, long length)
    {
        if (fallocate(file, KeepSize, offset, length) != 0) throw Failure("reserve disk space");
    }

    /// <summary>Reserves disk space for the first bytes of a file, and extends it if necessary.</summary>
    public static void Allocate(SafeFileHandle file, long length)
    {
        if (fallocate(file, 0, 0, length) != 0) throw Failure("reserve disk space");
    }

    private static bool WasCloned(int result) => result == 0
        || (Marshal.GetLastPInvokeError() is NotSupported or NotATerminal or OtherDevice or InvalidArgument
            ? false
            : throw Failure("reflink a file"));

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle file, nuint request, SafeFileHandle argument);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle file, nuint request, Span<long> argument);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long lseek(SafeFileHandle file, long offset, int whence);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int sync_file_range(SafeFileHandle file, long offset, long length, uint flags);

    [LibraryImport("libc")]
    private static partial int posix_fadvise(SafeFileHandle file, long offset, long length, int advice);
}

/// <summary>A range of a file, and its address on the disk.</summary>
internal readonly record struct Extent(long Offset, long Length, long Address)
{
    public const long Unknown = -1;

    public long End => Offset + Length;

    /// <summary>The part that lies between two offsets of the file.</summary>
    public Extent Within(long from, long end)
    {
        long start = Math.Max(Offset, from);
        return new Extent(start, Math.Min(End, end) - start, Address == Unknown ? Unknown : Address + start - Offset);
    }
}
