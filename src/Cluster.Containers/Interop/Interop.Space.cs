using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

/// <summary>Calls about the free space of an XFS file system. Each takes an open directory of it.</summary>
internal static partial class Interop
{
    /// <summary>ENOSPC, as the <see cref="Exception.HResult"/> of an <see cref="IOException"/>.</summary>
    public const int NoSpace = 28;

    private const nuint GetGeometry = 0x80705864;
    private const nuint GetReservedBlocks = 0x80105873;
    private const nuint SetReservedBlocks = 0xC0105872;
    private const nuint TrimFreeSpace = 0xC0185879;
    private const nuint MapSpace = 0xC0C0583B;

    public static XfsGeometry GeometryOf(SafeFileHandle directory)
    {
        XfsGeometry geometry = default;
        Control(directory, GetGeometry, ref geometry, "read the geometry of a file system");
        return geometry;
    }

    /// <summary>Returns the number of free blocks that XFS withholds from all programs.</summary>
    public static long ReservedBlocksOf(SafeFileHandle directory)
    {
        XfsReservation reservation = default;
        Control(directory, GetReservedBlocks, ref reservation, "read the reserved blocks of a file system");
        return reservation.AvailableBlocks;
    }

    /// <summary>Withholds free blocks until the file system is unmounted. Nothing is written.</summary>
    public static void ReserveBlocks(SafeFileHandle directory, long blocks)
    {
        XfsReservation reservation = new() { Blocks = blocks };
        Control(directory, SetReservedBlocks, ref reservation, "reserve blocks of a file system");
    }

    /// <summary>Discards the free ranges that have at least a length, as fstrim does.</summary>
    public static void Trim(SafeFileHandle directory, long shortestBytes)
    {
        TrimRange range = new() { Length = long.MaxValue, ShortestLength = shortestBytes };
        Control(directory, TrimFreeSpace, ref range, "trim a file system");
    }

    /// <summary>Returns the free ranges of the file system's device, in order.</summary>
    public static IEnumerable<(long Offset, long Length)> FreeRangesOf(SafeFileHandle directory)
    {
        // struct fsmap_head is as long as three records: a header, the low key and the high key.
        const int lowKey = 1;
        const int highKey = 2;
        const int firstRecord = 3;
        const int batch = 512;
        SpaceRecord[] map = new SpaceRecord[firstRecord + batch];
        map[0].HeaderCapacity = batch;
        map[highKey] = SpaceRecord.Highest;
        while (true)
        {
            Control(directory, MapSpace, ref map[0], "map a file system");
            SpaceRecord[] records = map[firstRecord..(firstRecord + map[0].HeaderCount)];
            foreach (SpaceRecord record in records.Where(static record => record.IsFree))
            {
                yield return (record.Address, record.Length);
            }

            if (records.Length == 0 || records[^1].IsLast)
            {
                yield break;
            }

            map[lowKey] = records[^1];
        }
    }

    /// <summary>Reserves disk space for a range within a file.</summary>
    public static void Allocate(SafeFileHandle file, long offset, long length)
    {
        if (fallocate(file, KeepSize, offset, length) != 0)
        {
            throw Failure("reserve disk space");
        }
    }

    private static void Control<T>(SafeFileHandle file, nuint request, ref T argument, string operation)
        where T : unmanaged
    {
        if (ioctl(file, request, ref MemoryMarshal.AsBytes(new Span<T>(ref argument))[0]) != 0)
        {
            throw Failure(operation);
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ioctl(SafeFileHandle file, nuint request, ref byte argument);

    /// <summary>struct xfs_fsop_resblks.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct XfsReservation
    {
        public long Blocks;
        public long AvailableBlocks;
    }

    /// <summary>struct fstrim_range.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct TrimRange
    {
        public long Start;
        public long Length;
        public long ShortestLength;
    }

    /// <summary>struct fsmap, and the start of struct fsmap_head.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct SpaceRecord
    {
        private const uint SpecialOwnerFlag = 0x10;
        private const uint LastFlag = 0x20;
        private const long FreeOwner = 1;

        [FieldOffset(0)]
        public uint Device;

        [FieldOffset(4)]
        public uint Flags;

        [FieldOffset(8)]
        public long Address;

        [FieldOffset(16)]
        public long Owner;

        [FieldOffset(24)]
        public long FileOffset;

        [FieldOffset(32)]
        public long Length;

        [FieldOffset(8)]
        public int HeaderCapacity;

        [FieldOffset(12)]
        public int HeaderCount;

        public static SpaceRecord Highest =>
            new()
            {
                Device = uint.MaxValue,
                Flags = uint.MaxValue,
                Address = -1,
                Owner = -1,
                FileOffset = -1,
            };

        public readonly bool IsFree => (Flags & SpecialOwnerFlag) != 0 && Owner == FreeOwner;

        public readonly bool IsLast => (Flags & LastFlag) != 0;
    }
}

/// <summary>struct xfs_fsop_geom_v1.</summary>
[StructLayout(LayoutKind.Explicit, Size = 112)]
internal struct XfsGeometry
{
    [FieldOffset(0)]
    public uint BlockBytes;

    /// <summary>The size of an allocation group, which never changes.</summary>
    [FieldOffset(8)]
    public uint GroupBlocks;

    [FieldOffset(12)]
    public uint Groups;

    [FieldOffset(32)]
    public long Blocks;
}
