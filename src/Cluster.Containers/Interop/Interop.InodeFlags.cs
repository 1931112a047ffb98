using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers;

/// <summary>The flags of chattr(1); see ioctl_iflags(2).</summary>
internal static partial class Interop
{
    private const nuint GetInodeFlags = 0x80086601;
    private const nuint SetInodeFlags = 0x40086602;

    /// <summary>Returns the flags of an open file or directory; none if its file system has no flags.</summary>
    public static InodeFlags FlagsOf(SafeFileHandle file)
    {
        Span<long> flags = [0];
        return ioctl(file, GetInodeFlags, flags) == 0 ? (InodeFlags)flags[0] : InodeFlags.None;
    }

    /// <summary>Adds a flag. Returns false if the file system refuses it.</summary>
    public static bool TryAddFlag(SafeFileHandle file, InodeFlags flag)
    {
        Span<long> flags = [(long)(FlagsOf(file) | flag)];
        return ioctl(file, SetInodeFlags, flags) == 0;
    }
}

/// <summary>The kernel's values (linux/fs.h), which manifests store.</summary>
[Flags]
internal enum InodeFlags : uint
{
    None = 0,
    Synchronous = 0x8,
    NoDump = 0x40,
    NoAccessTime = 0x80,
    SynchronousDirectory = 0x10000,
}
