using System.Runtime.Versioning;
using Cluster.Client;
using static Cluster.Client.Interop;

namespace Cluster.Cli.Terminals;

/// <summary>The Windows console on standard input, in raw mode.</summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsTerminal : ITerminal
{
    private const uint ProcessedInput = 0x1;
    private const uint LineInput = 0x2;
    private const uint EchoInput = 0x4;
    private const uint KeysAsEscapeSequences = 0x200;

    /// <summary>Windows has no signal for a new size.</summary>
    private static readonly TimeSpan SizePollPeriod = TimeSpan.FromMilliseconds(250);

    private readonly uint _before = ReadConsoleMode(ConsoleStream.Input)
        ?? throw new CliException("standard input is not a terminal");

    private readonly Action _resized;
    private readonly ITimer _polling;
    private (int Columns, int Rows) _reportedSize = ConsoleSize.Read();

    public WindowsTerminal(Action resized)
    {
        _resized = resized;
        uint raw = _before & ~(ProcessedInput | LineInput | EchoInput);
        WriteConsoleMode(ConsoleStream.Input, raw | KeysAsEscapeSequences);
        _polling = TimeProvider.System.CreateTimer(_ => ReportNewSize(), null, SizePollPeriod, SizePollPeriod);
    }

    public (int Columns, int Rows) Size => ConsoleSize.Read();

    public Stream Input { get; } = Console.OpenStandardInput();

    public void Dispose()
    {
        _polling.Dispose();
        WriteConsoleMode(ConsoleStream.Input, _before);
    }

    private void ReportNewSize()
    {
        (int Columns, int Rows) size = Size;
        if (size != _reportedSize)
        {
            _reportedSize = size;
            _resized();
        }
    }
}
