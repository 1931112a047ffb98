using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Cluster.Network.NameServer;

/// <summary>Keeps the newest warnings of the name server process until clusterd logs them. Thread-safe.</summary>
internal sealed class WarningQueue : ILogger
{
    private const int MaxWarnings = 16;

    private readonly Channel<string> _warnings = Channel.CreateBounded<string>(
        new BoundedChannelOptions(MaxWarnings) { FullMode = BoundedChannelFullMode.DropOldest }
    );

    public List<string> TakeAll()
    {
        List<string> taken = [];
        while (_warnings.Reader.TryRead(out string? warning))
        {
            taken.Add(warning);
        }

        return taken;
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) => _warnings.Writer.TryWrite(formatter(state, exception));
}
