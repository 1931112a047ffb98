using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Cluster.Client;

/// <summary>Accesses the settings of the terminal on standard input: termios(3), ioctl_tty(2).</summary>
internal static partial class Interop
{
    public const int StandardInput = 0;

    private const int AtOnce = 0;
    private const nuint GetWindowSize = 0x5413;

    /// <summary>Larger than the structure on any machine.</summary>
    private const int SettingsBytes = 256;

    /// <summary>Returns the settings, or null if standard input is not a terminal.</summary>
    [UnsupportedOSPlatform("windows")]
    public static byte[]? ReadTerminal()
    {
        byte[] settings = new byte[SettingsBytes];
        return tcgetattr(StandardInput, settings) == 0 ? settings : null;
    }

    /// <summary>Returns the settings in raw mode: each key arrives unchanged, immediately and without echo.</summary>
    [UnsupportedOSPlatform("windows")]
    public static byte[] Raw(byte[] settings)
    {
        byte[] raw = [.. settings];
        cfmakeraw(raw);
        return raw;
    }

    [UnsupportedOSPlatform("windows")]
    public static void SetTerminal(byte[] settings) => _ = tcsetattr(StandardInput, AtOnce, settings);

    /// <summary>Avoids the runtime's console, which would apply its own settings to the terminal.</summary>
    [SupportedOSPlatform("linux")]
    public static (int Columns, int Rows) TerminalSize()
    {
        WindowSize size = default;
        _ = ioctl(StandardInput, GetWindowSize, ref size);
        return (size.Columns, size.Rows);
    }

    private struct WindowSize
    {
        public ushort Rows;
        public ushort Columns;
        public ushort Width;
        public ushort Height;
    }

    [LibraryImport("libc")]
    [SupportedOSPlatform("linux")]
    private static partial int ioctl(int file, nuint request, ref WindowSize size);

    [LibraryImport("libc")]
    [UnsupportedOSPlatform("windows")]
    private static partial int tcgetattr(int file, Span<byte> settings);

    [LibraryImport("libc")]
    [UnsupportedOSPlatform("windows")]
    private static partial int tcsetattr(int file, int when, ReadOnlySpan<byte> settings);

    [LibraryImport("libc")]
    [UnsupportedOSPlatform("windows")]
    private static partial void cfmakeraw(Span<byte> settings);
}
