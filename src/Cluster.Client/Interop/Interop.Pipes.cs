using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

/// <summary>poll(2).</summary>
internal static partial class Interop
{
    public const int StandardOutput = 1;

    private const int Interrupted = 4, Endless = -1;
    private const short PollError = 0x8, PollHangUp = 0x10;

    /// <summary>Blocks until a pipe has no reader. For a file it blocks forever.</summary>
    /// <returns>False if the kernel cannot report this.</returns>
    [UnsupportedOSPlatform("windows")]
    public static bool WaitForReaderToGo(int file)
    {
        while (true)
        {
            // Linux always reports a hang-up, and macOS only on request.
            PollFile polled = new() { File = file, Wanted = PollHangUp };
            int count = poll(ref polled, 1, Endless);
            if (count < 0 && Marshal.GetLastPInvokeError() == Interrupted) continue;
            return count > 0 && (polled.Found & (PollError | PollHangUp)) != 0;
        }
    }

    private struct PollFile
    {
        public int File;
        public short Wanted;
        public short Found;
    }

    [LibraryImport("libc", SetLastError = true)]
    [UnsupportedOSPlatform("windows")]
    private static partial int poll(ref PollFile files, nuint count, int milliseconds);
}
