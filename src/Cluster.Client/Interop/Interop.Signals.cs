using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

internal static partial class Interop
{
    private const int InterruptSignal = 2;

    /// <summary>Sends SIGINT, as Ctrl-C does. A process that has ended is not an error.</summary>
    [UnsupportedOSPlatform("windows")]
    public static void Interrupt(int processId) => _ = Kill(processId, InterruptSignal);

    [LibraryImport("libc", EntryPoint = "kill", SetLastError = true)]
    [UnsupportedOSPlatform("windows")]
    private static partial int Kill(int processId, int signal);
}
