using System.Runtime.InteropServices;

namespace Cluster.Daemon;

/// <summary>
/// Manages the memory of native libraries, such as those of nftables and OpenSSL. The C library would keep freed memory
/// in up to eight arenas per processor, 35 MB on a busy manager, and <see cref="Trim()"/> frees the top of the first only.
/// </summary>
internal static partial class NativeHeap
{
    private const int TrimThreshold = -1, MapThreshold = -3, ArenaMax = -8;

    /// <summary>nftables takes and frees megabytes for each command. To get them from the kernel was a third of its time.</summary>
    private const int KeptBytes = 16 << 20, LeastMappedBytes = 1 << 20;

    /// <summary>Must be called before other threads start.</summary>
    public static void Limit()
    {
        _ = SetOption(ArenaMax, 1);
        _ = SetOption(TrimThreshold, KeptBytes);
        _ = SetOption(MapThreshold, LeastMappedBytes);
    }

    /// <summary>Returns free memory to the system.</summary>
    public static void Trim() => _ = Trim(0);

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keep);
}
