using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Client;

/// <summary>flock(2), access(2).</summary>
internal static partial class Interop
{
    /// <summary>EWOULDBLOCK, which is also the HResult with which .NET refuses to open a locked file.</summary>
    public const int LockIsHeld = 11;

    private const int ExclusiveWithoutWaiting = 2 | 4;
    private const int WriteAccess = 2;

    /// <summary>Returns 0 or the error number. The lock ends when the file is closed.</summary>
    [SupportedOSPlatform("linux")]
    public static int TryLock(SafeFileHandle file) =>
        Flock(file, ExclusiveWithoutWaiting) == 0 ? 0 : Marshal.GetLastPInvokeError();

    [SupportedOSPlatform("linux")]
    public static bool IsWritable(string path) => Access(path, WriteAccess) == 0;

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    [SupportedOSPlatform("linux")]
    private static partial int Flock(SafeFileHandle file, int operation);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    [SupportedOSPlatform("linux")]
    private static partial int Access(string path, int mode);
}
