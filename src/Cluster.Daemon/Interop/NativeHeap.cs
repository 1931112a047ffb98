using System.Runtime.InteropServices;

namespace Cluster.Daemon;

/// <summary>Returns the memory that native libraries, such as those of nftables and OpenSSL, have freed.</summary>
internal static partial class NativeHeap
{
    /// <summary>M_ARENA_MAX of glibc.</summary>
    private const int ArenaMax = -8;

    /// <summary>
    /// Stops glibc from creating more arenas. It would keep freed memory in up to eight per CPU, 35 MB on a busy manager.
    /// Must be called before other threads start.
    /// </summary>
    public static void Limit() => _ = SetOption(ArenaMax, 1);

    /// <summary>Returns free memory to the system.</summary>
    public static void Trim() => _ = Trim(keep: 0);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keep);
}
