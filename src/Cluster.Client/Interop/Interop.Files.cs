using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

/// <summary>chown(2), statx(2).</summary>
internal static partial class Interop
{
    private const int CurrentDirectory = -100, NotTheTarget = 0x100, OwnerWanted = 0x8 | 0x10;

    /// <summary>Does not follow symbolic links.</summary>
    [SupportedOSPlatform("linux")]
    public static void ChangeOwner(string path, int user, int group)
    {
        if (lchown(path, user, group) != 0) throw new IOException($"the owner of {path} cannot be changed: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <summary>Does not follow symbolic links.</summary>
    [SupportedOSPlatform("linux")]
    public static (int User, int Group) OwnerOf(string path) =>
        statx(CurrentDirectory, path, NotTheTarget, OwnerWanted, out FileFacts facts) == 0
            ? ((int)facts.User, (int)facts.Group)
            : throw new IOException($"{path} cannot be read: {Marshal.GetLastPInvokeErrorMessage()}");

    /// <summary>The start of the kernel's structure, which has the same layout on all machines.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct FileFacts
    {
        [FieldOffset(20)]
        public uint User;

        [FieldOffset(24)]
        public uint Group;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [SupportedOSPlatform("linux")]
    private static partial int lchown(string path, int user, int group);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [SupportedOSPlatform("linux")]
    private static partial int statx(int directory, string path, int flags, uint wanted, out FileFacts facts);
}
