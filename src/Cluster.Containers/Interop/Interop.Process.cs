using System.Runtime.InteropServices;

namespace Cluster.Containers;

internal static partial class Interop
{
    private const int SetDumpable = 4;

    /// <summary>Disables core dumps of this process. Programs that it starts can still dump core.</summary>
    public static void ForbidCoreDumps()
    {
        if (prctl(SetDumpable, 0, 0, 0, 0) != 0) throw Failure("disable core dumps");
    }

    /// <summary>
    /// Returns false if the process does not exist or may not be signalled. A negative id means a process group.
    /// </summary>
    public static bool Kill(int pid, int signal) => kill(pid, signal) == 0;

    [LibraryImport("libc", SetLastError = true)]
    private static partial int kill(int pid, int signal);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nuint value, nuint unused3, nuint unused4, nuint unused5);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int unshare(int flags);
}
