using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Cluster.Client;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Cli.Terminals;

/// <summary>
/// The terminal on standard input, in raw mode. It avoids the runtime's console, which edits lines and has its own
/// settings.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class RawTerminal : ITerminal
{
    /// <summary>Restores the normal arrow key codes, which the runtime changes at startup.</summary>
    private const string UsualKeys = "\e[?1l\e>";

    private readonly byte[] _before = Interop.ReadTerminal() ?? throw new CliException("standard input is not a terminal");
    private readonly PosixSignalRegistration _resizing;

    public RawTerminal(Action resized)
    {
        if (!Console.IsOutputRedirected) Console.Out.Write(UsualKeys);
        Input = new FileStream(new SafeFileHandle(Interop.StandardInput, ownsHandle: false), FileAccess.Read, bufferSize: 0);
        _resizing = PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => resized());
        Interop.SetTerminal(Interop.Raw(_before));
    }

    /// <summary>On macOS, ioctl has other numbers and a calling convention that .NET lacks.</summary>
    public (int Columns, int Rows) Size => OperatingSystem.IsLinux() ? Interop.TerminalSize() : ConsoleSize.Read();

    public Stream Input { get; }

    public void Dispose()
    {
        _resizing.Dispose();
        Interop.SetTerminal(_before);
    }
}
