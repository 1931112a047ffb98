using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

/// <summary>statx(2), for the attributes that an archive records.</summary>
internal static partial class Interop
{
    private const uint BasicStatusWanted = 0x7ff;
    private const int NoSuchFile = 2;

    /// <summary>Returns null if there is no such file. Does not follow symbolic links.</summary>
    [SupportedOSPlatform("linux")]
    public static FileStatus? StatusOf(string path)
    {
        if (ReadStatus(CurrentDirectory, path, NotTheTarget, BasicStatusWanted, out FileStatus status) == 0)
        {
            return status;
        }

        return Marshal.GetLastPInvokeError() == NoSuchFile
            ? null
            : throw new IOException($"{path} cannot be read: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [LibraryImport("libc", EntryPoint = "statx", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [SupportedOSPlatform("linux")]
    private static partial int ReadStatus(int directory, string path, int flags, uint wanted, out FileStatus status);

    /// <summary>
    /// Parts of the kernel's structure, which has the same layout on all machines. Reading a file changes none of them.
    /// </summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    public record struct FileStatus
    {
        [FieldOffset(20)]
        public uint User;

        [FieldOffset(24)]
        public uint Group;

        [FieldOffset(28)]
        public ushort Mode;

        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(40)]
        public long Size;

        [FieldOffset(96)]
        public long ChangedAtSeconds;

        [FieldOffset(104)]
        public uint ChangedAtNanoseconds;

        [FieldOffset(112)]
        public long ModifiedAtSeconds;

        [FieldOffset(120)]
        public uint ModifiedAtNanoseconds;

        [FieldOffset(128)]
        public uint DeviceMajor;

        [FieldOffset(132)]
        public uint DeviceMinor;
    }
}
