using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Pool;

/// <summary>A file that takes up disk space, so that deleting it makes room on a full disk.</summary>
/// <param name="path">The file.</param>
internal sealed class Ballast(string path)
{
    public const long FullSize = 256 * PoolBudget.MiB;

    public long Bytes
    {
        get
        {
            FileInfo file = new(path);
            return file.Exists ? file.Length : 0;
        }
    }

    /// <summary>Grows the file towards its full size.</summary>
    /// <param name="leftFree">The bytes that must stay free on the disk.</param>
    public void Fill(long leftFree)
    {
        long present = Bytes;
        if (present >= FullSize)
        {
            return;
        }

        long spare = new DriveInfo(Path.GetDirectoryName(path)!).AvailableFreeSpace - leftFree;
        if (spare < PoolBudget.MiB)
        {
            return;
        }

        using SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        Interop.Allocate(file, Math.Min(FullSize, present + spare));
    }

    public void Drop()
    {
        if (!File.Exists(path))
        {
            return;
        }

        // XFS frees the blocks of a deleted file in the background, but those of a truncated one at once.
        File.WriteAllBytes(path, []);
        File.Delete(path);
    }
}
