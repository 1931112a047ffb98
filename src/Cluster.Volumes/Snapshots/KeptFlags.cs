using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>
/// Reads and sets the chattr(1) flags that snapshots keep. Immutable and append-only are not among them: a tree with
/// those could be neither replaced nor removed.
/// </summary>
internal static class KeptFlags
{
    private const InodeFlags All =
        InodeFlags.Synchronous | InodeFlags.NoDump | InodeFlags.NoAccessTime | InodeFlags.SynchronousDirectory;

    public static InodeFlags Of(SafeFileHandle file) => Interop.FlagsOf(file) & All;

    /// <summary>Sets the flags one by one, because a file system may support only some of them.</summary>
    public static void Apply(SafeFileHandle file, InodeFlags flags)
    {
        for (uint rest = (uint)(flags & All); rest != 0; rest &= rest - 1)
        {
            uint lowest = 1u << System.Numerics.BitOperations.TrailingZeroCount(rest);
            Interop.TryAddFlag(file, (InodeFlags)lowest);
        }
    }
}
