using Cluster.Volumes.Pool;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Content files store reserved space and blocks of zeros as holes. A file that had no holes gets its space again
/// when it is restored, so that its program can rely on it.
/// </summary>
internal static class Preallocation
{
    private const int SectorBytes = 512;

    /// <summary>Whether a live file has disk space for its whole length.</summary>
    public static bool IsComplete(in InodeStatus status) =>
        status.Size > FileRanges.BlockBytes && status.Blocks * SectorBytes >= status.Size;

    /// <summary>Reserves space for the holes of a file, unless the disk is too full. No byte changes.</summary>
    public static void Restore(SafeFileHandle file, long size, VolumePool pool)
    {
        List<FileRange> holes = HolesOf(file, size);
        if (holes.Count == 0)
        {
            return;
        }

        try
        {
            pool.RequireRoom(holes.Sum(static hole => hole.Length));
            foreach (FileRange hole in holes)
            {
                Interop.AllocateRange(file, hole.Offset, hole.Length);
            }
        }
        catch (IOException)
        {
            // The data matters more than its reservation, above all in a failover.
        }
    }

    private static List<FileRange> HolesOf(SafeFileHandle file, long size)
    {
        List<FileRange> holes = [];
        for (long at = 0; at < size; )
        {
            long data = Math.Min(size, Interop.NextData(file, at));
            if (data > at)
            {
                holes.Add(new FileRange(at, data - at, IsHole: true));
            }

            at = Interop.NextHole(file, data);
        }

        return holes;
    }
}
