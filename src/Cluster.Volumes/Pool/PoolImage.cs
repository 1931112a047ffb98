using Cluster.Containers.Files;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Pool;

/// <summary>
/// The XFS image of the pool, and its loop device. A sparse image takes only the disk space of its data. A solid one
/// has no holes: that is what version 0.1.0 expects, which would fill the holes and so the disk. Callers take turns.
/// </summary>
/// <param name="root">Where the image is mounted. Its files are beside that directory.</param>
internal sealed class PoolImage(string root)
{
    private const long ShortestBackedRange = PoolBudget.MiB;

    /// <summary>Writes to the image wait for an allocation, so none may take long.</summary>
    private const long LongestAllocation = PoolBudget.GiB;

    private readonly string _sparseMark = root + ".sparse";
    private readonly string _disk = Path.GetDirectoryName(root)!;

    public string FilePath { get; } = root + ".img";

    public bool Exists => File.Exists(FilePath);

    public bool IsSparse => File.Exists(_sparseMark);

    /// <summary>
    /// Creates and mounts the image, which gets its name only then. It is solid if the disk has no direct I/O.
    /// </summary>
    public void Create(bool maySparse)
    {
        string unfinished = FilePath + ".new";
        try
        {
            File.Delete(_sparseMark);
            bool isSparse = maySparse && TryCreateSparse(unfinished);
            if (!isSparse)
            {
                Format(unfinished, isSparse: false);
                Mount(unfinished);
            }

            Interop.Rename(unfinished, FilePath);
            Interop.Sync(_disk);
        }
        catch (IOException)
        {
            Interop.Unmount(root);
            File.Delete(unfinished);
            throw;
        }
    }

    public void Mount() => Mount(FilePath);

    /// <summary>Lets the image have holes from now on, unless its disk has no direct I/O.</summary>
    public bool TryMakeSparse() => TryMakeSparse(FilePath);

    public void Delete()
    {
        File.Delete(FilePath);
        File.Delete(_sparseMark);
    }

    public ImageUsage Measure()
    {
        using SafeFileHandle directory = Interop.OpenFile(root);
        using SafeFileHandle file = Interop.OpenFile(FilePath);
        XfsGeometry geometry = Interop.GeometryOf(directory);
        long withheld = Interop.ReservedBlocksOf(directory) * geometry.BlockBytes;
        DriveInfo disk = new(_disk);
        return new ImageUsage
        {
            Size = geometry.Blocks * geometry.BlockBytes,
            GroupSize = (long)geometry.GroupBlocks * geometry.BlockBytes,
            Free = new DriveInfo(root).AvailableFreeSpace + withheld,
            Allocated = Interop.InodeOf(file, "")!.Value.Blocks * 512,
            DiskSize = disk.TotalSize,
            DiskFree = disk.AvailableFreeSpace,
        };
    }

    /// <summary>Hides free space from all programs. This lasts while the image is mounted.</summary>
    public void Withhold(long bytes)
    {
        using SafeFileHandle directory = Interop.OpenFile(root);
        Interop.ReserveBlocks(directory, bytes / Interop.GeometryOf(directory).BlockBytes);
    }

    /// <summary>Grows the file system. A solid image also gets the space back that fstrim has taken from it.</summary>
    public void Grow(long size)
    {
        using (SafeFileHandle file = Interop.OpenFile(FilePath, writes: true))
        {
            if (!IsSparse)
            {
                Interop.Allocate(file, size);
            }
            else if (RandomAccess.GetLength(file) < size)
            {
                RandomAccess.SetLength(file, size);
            }
        }

        Interop.Sync(FilePath);
        SystemProgram.Run("losetup", ["--set-capacity", .. LoopDevices(FilePath, "NAME").Take(1)]);
        SystemProgram.Run("xfs_growfs", "-d", root);
    }

    /// <summary>Returns the disk space of the free ranges that have at least a length.</summary>
    public void Trim(long shortestBytes)
    {
        using SafeFileHandle directory = Interop.OpenFile(root);
        Interop.Trim(directory, shortestBytes);
    }

    /// <summary>Reserves disk space for what programs have preallocated, so that nothing else can take it.</summary>
    public void BackUsedRanges(CancellationToken ct)
    {
        using SafeFileHandle directory = Interop.OpenFile(root);
        using SafeFileHandle file = Interop.OpenFile(FilePath, writes: true);
        XfsGeometry geometry = Interop.GeometryOf(directory);
        (long Offset, long Length) end = (geometry.Blocks * geometry.BlockBytes, 0);
        long usedFrom = 0;
        foreach ((long freeFrom, long freeLength) in Interop.FreeRangesOf(directory).Append(end))
        {
            for (long at = usedFrom; freeFrom - at >= ShortestBackedRange; at += LongestAllocation)
            {
                ct.ThrowIfCancellationRequested();
                Interop.Allocate(file, at, Math.Min(freeFrom - at, LongestAllocation));
            }

            usedFrom = freeFrom + freeLength;
        }
    }

    private bool TryCreateSparse(string file)
    {
        Format(file, isSparse: true);
        Mount(file);
        if (TryMakeSparse(file))
        {
            return true;
        }

        SystemProgram.Run("umount", root);
        return false;
    }

    /// <summary>
    /// A direct write to a full disk fails as a whole. A buffered one can end short, which not every kernel's loop
    /// driver reports.
    /// </summary>
    private bool TryMakeSparse(string file)
    {
        if (LoopDevices(file, "DIO") is not ["1"])
        {
            return false;
        }

        File.WriteAllBytes(_sparseMark, []);
        Interop.Sync(_disk);
        return true;
    }

    private void Format(string file, bool isSparse)
    {
        File.Delete(file);
        using (SafeFileHandle directory = Interop.OpenDirectoryPath(_disk))
        using (SafeFileHandle created = Interop.CreateFile(directory, Path.GetFileName(file)))
        {
            if (isSparse)
            {
                RandomAccess.SetLength(created, PoolBudget.SizeFor(new DriveInfo(_disk).TotalSize));
            }
            else
            {
                Interop.Allocate(created, PoolBudget.FirstSolidSize);
            }
        }

        // Sectors of 4 KiB allow direct I/O on every disk, and -K keeps the space allocated. mkfs.xfs also allocates
        // the log, so a full disk cannot fail a write to it, which would shut the file system down.
        string[] common = ["-q", "-K", "-m", "reflink=1,rmapbt=0", "-s", "size=4096", "-i", "maxpct=0"];
        string[] geometry = isSparse ? ["-l", "size=64m"] : ["-d", "agcount=2"];
        SystemProgram.Run("mkfs.xfs", [.. common, .. geometry, file]);
    }

    /// <summary>
    /// The loop device is set up first, so that the replay of the log has direct I/O too. A device that still has the
    /// image, because containers use it, is reused.
    /// </summary>
    private void Mount(string file)
    {
        PrivateDirectory.Ensure(root);
        try
        {
            SystemProgram.Run("losetup", "--find", "--nooverlap", "--direct-io=on", file);
        }
        catch (IOException)
        {
            // The disk has no direct I/O. mount sets up a device that caches pages twice.
        }

        try
        {
            MountWithQuotasIfPossible(file);
        }
        finally
        {
            // A device that is in use is freed with its last unmount.
            foreach (string device in LoopDevices(file, "NAME"))
            {
                SystemProgram.Run("losetup", "--detach", device);
            }
        }
    }

    private void MountWithQuotasIfPossible(string file)
    {
        try
        {
            string options = ProjectQuotas.KernelLacksThem ? "loop" : "loop,prjquota";
            SystemProgram.Run("mount", "-t", "xfs", "-o", options, file, root);
        }
        catch (IOException) when (ProjectQuotas.KernelLacksThem)
        {
            // That may be known only now that the first attempt has loaded the kernel's module.
            SystemProgram.Run("mount", "-t", "xfs", "-o", "loop", file, root);
        }
    }

    /// <summary>Returns a column of losetup for each loop device that has the file.</summary>
    private static string[] LoopDevices(string file, string column) =>
        SystemProgram
            .Run("losetup", "--list", "--noheadings", "--output", column, "--associated", file)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
}
