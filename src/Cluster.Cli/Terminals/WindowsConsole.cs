using System.Runtime.Versioning;
using System.Text;
using Cluster.Client;
using static Cluster.Client.Interop;

namespace Cluster.Cli.Terminals;

/// <summary>
/// Makes the Windows console use UTF-8 and obey escape sequences, as other terminals do. The settings outlive the
/// process, so disposing restores them.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsConsole : IDisposable
{
    private const uint ProcessedOutput = 0x1;
    private const uint EscapeSequences = 0x4;

    private readonly Encoding _inputEncoding = Console.InputEncoding;
    private readonly Encoding _outputEncoding = Console.OutputEncoding;
    private readonly List<(ConsoleStream Stream, uint Mode)> _modes = [];

    public WindowsConsole()
    {
        UTF8Encoding utf8 = new(encoderShouldEmitUTF8Identifier: false);
        SetEncodings(utf8, utf8);

        // Both streams may be the same console, so neither is changed before both are read.
        foreach (ConsoleStream stream in (ConsoleStream[])[ConsoleStream.Output, ConsoleStream.Error])
        {
            if (ReadConsoleMode(stream) is { } mode)
            {
                _modes.Add((stream, mode));
            }
        }

        foreach ((ConsoleStream stream, uint mode) in _modes)
        {
            WriteConsoleMode(stream, mode | ProcessedOutput | EscapeSequences);
        }
    }

    /// <summary>Whether standard error is a console that can move its cursor.</summary>
    public static bool ObeysEscapes =>
        ReadConsoleMode(ConsoleStream.Error) is { } mode && (mode & EscapeSequences) != 0;

    public void Dispose()
    {
        SetEncodings(_inputEncoding, _outputEncoding);
        foreach ((ConsoleStream stream, uint mode) in _modes)
        {
            WriteConsoleMode(stream, mode);
        }
    }

    private static void SetEncodings(Encoding input, Encoding output)
    {
        try
        {
            Console.OutputEncoding = output;
            Console.InputEncoding = input;
        }
        catch (IOException)
        {
            // The process has no console, as in a scheduled task.
        }
    }
}
