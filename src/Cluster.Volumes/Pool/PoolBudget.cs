namespace Cluster.Volumes.Pool;

/// <summary>Decides how large the pool's image is, and how much of its free space programs may use. Pure.</summary>
internal static class PoolBudget
{
    public const long MiB = 1L << 20;
    public const long GiB = 1L << 30;

    /// <summary>Volumes leave this much of the disk to the node's state and logs, and to moves.</summary>
    public const long DiskReserve = GiB;

    /// <summary>The first size of an image without holes.</summary>
    public const long FirstSolidSize = 2 * GiB;

    /// <summary>Sizes are multiples of this.</summary>
    public const long Step = 128 * MiB;

    /// <summary>What XFS withholds by default, to finish its own transactions when it is full.</summary>
    private const long MinWithheld = 32 * MiB;

    /// <summary>What an image without holes withholds for moves.</summary>
    private const long SolidReserve = 256 * MiB;

    /// <summary>Not even a move takes this last part of the disk.</summary>
    private const long MinDiskFree = 32 * MiB;

    /// <summary>A file of ext4 is smaller than 16 TiB.</summary>
    private const long LargestSize = 15 * 1024 * GiB;

    private const int SpareGroups = 48;
    private const int GroupsInAStep = 16;

    /// <summary>Returns the size of a new sparse image.</summary>
    public static long SizeFor(long diskSize) => Math.Min(diskSize, LargestSize) / Step * Step;

    /// <summary>
    /// Returns the size that a sparse image should have: that of its disk. But many allocation groups make XFS slow,
    /// so an image that began small, and therefore has small groups, gets only a few more than its data need.
    /// </summary>
    /// <param name="usage">The present state.</param>
    /// <param name="coming">Bytes that are about to be written.</param>
    public static long SparseSize(ImageUsage usage, long coming)
    {
        long step = GroupsInAStep * usage.GroupSize;
        long wanted = usage.Used + coming + (SpareGroups * usage.GroupSize);
        long rounded = (wanted + step - 1) / step * step;
        return Math.Max(usage.Size, SizeFor(Math.Min(usage.DiskSize, rounded)));
    }

    /// <summary>Returns the size that an image without holes should have, as far as the disk allows.</summary>
    /// <param name="usage">The present state.</param>
    /// <param name="coming">Bytes that are about to be written.</param>
    public static long SolidSize(ImageUsage usage, long coming)
    {
        long wantedFree = Math.Clamp(usage.Used / 2, GiB, 32 * GiB) + SolidReserve;
        long missing = coming + wantedFree - usage.Free;
        if (missing <= 0)
        {
            return usage.Size;
        }

        long growth = Math.Min(missing + (wantedFree / 2), usage.DiskFree - DiskReserve);
        return usage.Size + (Math.Max(growth, 0) / Step * Step);
    }

    /// <summary>Returns how much free space a sparse image must withhold, so that the rest fits on the disk.</summary>
    /// <param name="usage">The present state.</param>
    /// <param name="settled">
    /// <see cref="ImageUsage.Unbacked"/> after the last trim. Data that were deleted since then count as free, because
    /// the next trim returns them. What that trim has left in the image does not.
    /// </param>
    public static long WithheldFromSparse(ImageUsage usage, long settled)
    {
        long owed = usage.Unbacked + Math.Max(-settled, 0);
        return Withheld(usage, offered: usage.DiskFree - DiskReserve - owed);
    }

    /// <summary>The same while a move uses the reserve. The pool must have been synced.</summary>
    public static long WithheldDuringLoan(ImageUsage usage) => Withheld(usage, usage.DiskFree - MinDiskFree);

    public static long WithheldFromSolid(ImageUsage usage, bool isLent) =>
        Withheld(usage, offered: isLent ? usage.Free : usage.Free - SolidReserve);

    private static long Withheld(ImageUsage usage, long offered) =>
        Math.Max(usage.Free - Math.Max(offered, 0), MinWithheld);
}
