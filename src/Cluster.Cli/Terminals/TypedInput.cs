using System.Threading.Channels;
using Cluster.Api.V1;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Cli.Terminals;

/// <summary>
/// Forwards typed or piped standard input to a remote program, along with the terminal's size if there is one.
/// </summary>
internal sealed class TypedInput : IDisposable
{
    private const int PartBytes = 32 * 1024;

    /// <summary>The size to use when there is no real terminal.</summary>
    public static readonly TerminalSize UsualSize = new() { Columns = 80, Rows = 24 };

    private readonly Channel<ExecInput> _typed = Channel.CreateBounded<ExecInput>(16);
    private readonly CancellationTokenSource _leaving = new();
    private readonly CliContext _context;
    private readonly bool _isInteractive, _canLeave;
    private readonly ITerminal? _terminal;
    private readonly TerminalSize? _assumed;

    /// <param name="context">Provides the input.</param>
    /// <param name="isInteractive">Whether input is forwarded.</param>
    /// <param name="hasTerminal">Whether the program gets this terminal. From a script it gets one of the default
    /// size.</param>
    /// <param name="canLeave">Whether the user can detach and leave the program running.</param>
    public TypedInput(CliContext context, bool isInteractive, bool hasTerminal, bool canLeave = false)
    {
        if (hasTerminal && isInteractive) Check(context);
        (_context, _isInteractive, _canLeave) = (context, isInteractive, canLeave);
        _assumed = hasTerminal && !context.IsInputTerminal ? UsualSize : null;
        _terminal = hasTerminal && _assumed is null ? context.TakeTerminal(() => _typed.Writer.TryWrite(new ExecInput { Terminal = Size })) : null;
    }

    /// <summary>Cancelled when the user detaches with <see cref="DetachKeys"/>.</summary>
    public CancellationToken Left => _leaving.Token;

    /// <summary>Null if there is no terminal.</summary>
    public TerminalSize? Size => _terminal?.Size is var (columns, rows) ? new TerminalSize { Columns = (uint)columns, Rows = (uint)rows } : _assumed;

    /// <summary>Checks that a terminal is available.</summary>
    public static void Check(CliContext context)
    {
        if (!context.IsInputTerminal) throw new CliException("standard input is not a terminal: leave out -t");
    }

    /// <summary>Starts forwarding input, for as long as the call accepts it.</summary>
    public void Feed(IClientStreamWriter<ExecInput> call)
    {
        _ = SendAsync(call);
        if (_isInteractive) _ = ReadAsync(_terminal?.Input ?? _context.OpenInput());
    }

    public void Dispose()
    {
        _terminal?.Dispose();
        _leaving.Dispose();
    }

    /// <summary>Never throws. If the call has ended, its responses report that.</summary>
    private async Task SendAsync(IClientStreamWriter<ExecInput> call)
    {
        try
        {
            await foreach (ExecInput input in _typed.Reader.ReadAllAsync()) await call.WriteAsync(input);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or OperationCanceledException)
        {
            // The call has ended.
        }
    }

    /// <summary>Never throws. A terminal read cannot be cancelled, and ends only with the process.</summary>
    private async Task ReadAsync(Stream input)
    {
        try
        {
            byte[] part = new byte[PartBytes];
            DetachKeys? keys = _canLeave && _terminal is not null ? new() : null;
            for (int count; (count = await input.ReadAsync(part)) > 0;)
            {
                byte[] typed = keys?.Filter(part.AsSpan(0, count)) ?? part[..count];
                await _typed.Writer.WriteAsync(new ExecInput { Data = UnsafeByteOperations.UnsafeWrap(typed) });
                if (keys is not { ArePressed: true }) continue;
                await _leaving.CancelAsync();
                return;
            }
        }
        catch (IOException)
        {
            // Treat this as the end of the input.
        }

        await _typed.Writer.WriteAsync(new ExecInput { End = true });
    }
}

/// <summary>
/// Detects Ctrl-P Ctrl-Q, which detaches from a program and leaves it running. As in Docker, a Ctrl-P is held back
/// until the next key.
/// </summary>
internal sealed class DetachKeys
{
    private const byte First = 0x10, Second = 0x11;

    private bool _isHeld;

    public bool ArePressed { get; private set; }

    /// <summary>Returns the bytes to pass on to the program.</summary>
    public byte[] Filter(ReadOnlySpan<byte> typed)
    {
        List<byte> rest = new(typed.Length + 1);
        foreach (byte key in typed)
        {
            ArePressed = _isHeld && key == Second;
            if (ArePressed) break;
            if (_isHeld) rest.Add(First);
            _isHeld = key == First;
            if (!_isHeld) rest.Add(key);
        }

        return [.. rest];
    }
}
