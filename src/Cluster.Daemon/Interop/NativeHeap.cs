using System.Runtime.InteropServices;

namespace Cluster.Daemon;

/// <summary>
/// Limits the memory of native libraries, such as those of nftables and OpenSSL. The C library keeps freed memory in
/// each of its arenas, and has up to eight arenas per processor: 35 MB on a busy manager.
/// </summary>
internal static partial class NativeHeap
{
    private const int ArenaMax = -8, Heaps = 2;

    /// <summary>Must be called before other threads start.</summary>
    public static void Limit() => _ = SetOption(ArenaMax, Heaps);

    /// <summary>Returns free memory to the system.</summary>
    public static void Trim() => _ = Trim(0);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keep);
}
