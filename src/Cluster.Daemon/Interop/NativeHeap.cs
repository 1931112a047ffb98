using System.Runtime.InteropServices;

namespace Cluster.Daemon;

/// <summary>
/// Manages the memory of native libraries, such as those of nftables and OpenSSL. The C library would keep freed memory
/// in up to eight arenas per processor, 35 MB on a busy manager.
/// </summary>
internal static partial class NativeHeap
{
    private const int TrimThreshold = -1, MapThreshold = -3, ArenaMax = -8;

    /// <summary>nftables takes and frees megabytes for each command. To get them from the kernel was a third of its time.</summary>
    private const int KeptBytes = 16 << 20, LeastMappedBytes = 1 << 20;

    /// <summary>The runtime's own threads have made some before <see cref="Limit"/>, at most so many.</summary>
    private const int Arenas = 4;

    private static nuint _trimmedTo;

    /// <summary>Must be called before other threads start.</summary>
    public static void Limit()
    {
        _ = SetOption(ArenaMax, 1);
        _ = SetOption(TrimThreshold, KeptBytes);
        _ = SetOption(MapThreshold, LeastMappedBytes);
    }

    /// <summary>Returns free memory to the system.</summary>
    public static void Trim()
    {
        _ = Trim(0);
        nuint size = Describe().ArenaBytes;
        _trimmedTo = Math.Min(_trimmedTo, size);
        if (size <= _trimmedTo + LeastMappedBytes) return;

        // The other arenas shrink only when a large block is freed in them. New threads get the arenas in turn.
        _ = SetOption(TrimThreshold, 0);
        for (int i = 0; i < Arenas; i++)
        {
            Thread thread = new(static () => Marshal.FreeHGlobal(Marshal.AllocHGlobal(LeastMappedBytes / 8)));
            thread.Start();
            thread.Join();
        }

        _ = SetOption(TrimThreshold, KeptBytes);
        _trimmedTo = Describe().ArenaBytes;
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int SetOption(int option, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nuint keep);

    [LibraryImport("libc", EntryPoint = "mallinfo2")]
    private static partial Usage Describe();

    /// <summary>struct mallinfo2, of whose ten numbers only the first is used.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 80)]
    private readonly record struct Usage(nuint ArenaBytes);
}
