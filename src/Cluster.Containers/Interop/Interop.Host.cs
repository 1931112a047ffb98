using System.Runtime.InteropServices;

namespace Cluster.Containers;

/// <summary>Calls that only read the state of the machine.</summary>
internal static partial class Interop
{
    public static FileSystemStatus StatusOfFileSystem(string path) =>
        statvfs(path, out FileSystemStatus status) == 0 ? status : throw Failure($"read the file system of {path}");

    /// <summary>Returns false if the kernel says that no program keeps its clock right.</summary>
    public static bool IsClockSynchronized()
    {
        const int timexBytes = 208;
        const int unsynchronized = 5; // TIME_ERROR

        // A struct timex without modes changes nothing.
        Span<byte> timex = stackalloc byte[timexBytes];
        timex.Clear();
        return adjtimex(timex) != unsynchronized;
    }

    /// <summary>Returns false if the kernel has no such file system. If it is a module, this call loads it.</summary>
    public static bool HasFileSystem(string type)
    {
        const nint fsopen = 430; // the same on all architectures; glibc 2.34 has no wrapper
        const nint closeOnExec = 1;
        const int noSuchDevice = 19;
        nint descriptor = CallWithText(fsopen, type, closeOnExec);
        if (descriptor < 0)
        {
            return Marshal.GetLastPInvokeError() != noSuchDevice;
        }

        new Microsoft.Win32.SafeHandles.SafeFileHandle(descriptor, ownsHandle: true).Dispose();
        return true;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statvfs(string path, out FileSystemStatus status);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int adjtimex(Span<byte> timex);

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint CallWithText(nint number, string text, nint flags);
}

/// <summary>struct statvfs of 64-bit Linux.</summary>
[StructLayout(LayoutKind.Explicit, Size = 112)]
internal struct FileSystemStatus
{
    public const long ReadOnlyFlag = 1;

    [FieldOffset(8)]
    public long BlockBytes;

    [FieldOffset(16)]
    public long Blocks;

    /// <summary>Includes the blocks that only root may use.</summary>
    [FieldOffset(24)]
    public long FreeBlocks;

    [FieldOffset(32)]
    public long AvailableBlocks;

    /// <summary>0 if the file system has no fixed number.</summary>
    [FieldOffset(40)]
    public long Inodes;

    [FieldOffset(48)]
    public long FreeInodes;

    [FieldOffset(64)]
    public long Id;

    [FieldOffset(72)]
    public long Flags;
}
