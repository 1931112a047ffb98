using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Pressure;

/// <summary>
/// Measures what a container has written outside its mounts and its layer's directory does not show: deleted files that it
/// still writes to, as after a wrong log rotation, and the files that the node gives it in /etc.
/// </summary>
internal static class HiddenWrites
{
    private const int BlockBytes = 512;

    private static readonly string[] GivenFiles = ["root/etc/hostname", "root/etc/hosts", "root/etc/resolv.conf"];

    /// <param name="processes">All processes of the container.</param>
    public static long BytesOf(IEnumerable<int> processes)
    {
        Dictionary<(ulong FileSystem, ulong Number), long> blocks = [];
        byte[] buffer = new byte[32 << 10];
        foreach (int id in processes)
        {
            try
            {
                using SafeFileHandle process = Interop.OpenDirectoryPath($"/proc/{id}");
                foreach (InodeStatus file in FilesOf(process, buffer))
                {
                    blocks[(file.FileSystem, file.Number)] = file.Blocks;
                }
            }
            catch (IOException)
            {
                // The process has ended.
            }
        }

        return blocks.Values.Sum() * BlockBytes;
    }

    private static IEnumerable<InodeStatus> FilesOf(SafeFileHandle process, byte[] buffer)
    {
        using SafeFileHandle? open = Interop.OpenEntry(process, "fd", Interop.OpenReadOnly | Interop.OpenDirectory);
        if (open is null || Interop.InodeBehind(process, "root") is not { Mount: > 0 } root)
        {
            yield break;
        }

        foreach (string name in GivenFiles)
        {
            if (Interop.InodeOf(process, name) is { } given && given.Mount != root.Mount)
            {
                yield return given;
            }
        }

        foreach (string descriptor in Interop.ListNames(open, buffer))
        {
            // A deleted file of the image takes no space. The link's own mode tells how the file is open.
            if (
                Interop.InodeBehind(open, descriptor) is { Links: 0 } file
                && file.Mount == root.Mount
                && Interop.InodeOf(open, descriptor) is { } link
                && ((UnixFileMode)link.Mode).HasFlag(UnixFileMode.UserWrite)
            )
            {
                yield return file;
            }
        }
    }
}
