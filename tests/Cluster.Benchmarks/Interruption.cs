using System.Runtime.InteropServices;

namespace Cluster.Benchmarks;

/// <summary>
/// Turns the first SIGINT or SIGTERM into a cancellation, so that the running benchmark removes its lab. A second
/// signal ends the process.
/// </summary>
internal sealed class Interruption : IDisposable
{
    public const int ExitCode = 130;

    private readonly CancellationTokenSource _source = new();
    private readonly PosixSignalRegistration _interrupt;
    private readonly PosixSignalRegistration _terminate;

    public Interruption()
    {
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        _terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
    }

    public CancellationToken Token => _source.Token;

    public void Dispose()
    {
        _interrupt.Dispose();
        _terminate.Dispose();
        _source.Dispose();
    }

    private void OnSignal(PosixSignalContext context)
    {
        if (_source.IsCancellationRequested)
        {
            return;
        }

        context.Cancel = true;
        Console.Error.WriteLine("interrupted: cleaning up");
        // Not Cancel(), which could run the rest of the program inside this handler.
        _ = _source.CancelAsync();
    }
}
