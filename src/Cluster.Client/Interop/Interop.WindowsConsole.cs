using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

/// <summary>The modes of the Windows console: GetConsoleMode, SetConsoleMode.</summary>
internal static partial class Interop
{
    public enum ConsoleStream
    {
        Input = -10,
        Output = -11,
        Error = -12,
    }

    /// <summary>Returns null if the stream is not a console.</summary>
    [SupportedOSPlatform("windows")]
    public static uint? ReadConsoleMode(ConsoleStream stream) =>
        GetConsoleMode(GetStdHandle(stream), out uint mode) != 0 ? mode : null;

    [SupportedOSPlatform("windows")]
    public static void WriteConsoleMode(ConsoleStream stream, uint mode) =>
        _ = SetConsoleMode(GetStdHandle(stream), mode);

    [LibraryImport("kernel32")]
    [SupportedOSPlatform("windows")]
    private static partial nint GetStdHandle(ConsoleStream stream);

    [LibraryImport("kernel32")]
    [SupportedOSPlatform("windows")]
    private static partial int GetConsoleMode(nint console, out uint mode);

    [LibraryImport("kernel32")]
    [SupportedOSPlatform("windows")]
    private static partial int SetConsoleMode(nint console, uint mode);
}
