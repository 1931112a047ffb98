using System.Threading.Channels;

namespace Cluster.Proxy.RouteLogs;

/// <summary>Stores entries in batches, on the thread pool. It has no timer while nothing is logged. Thread-safe.</summary>
internal sealed class AccessLogWriter : IAsyncDisposable
{
    /// <summary>A single failure may only mean that another proxy was writing.</summary>
    private const int MaxQuietFailures = 5;

    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(100);

    private readonly Channel<bool> _news = Channel.CreateBounded<bool>(1);
    private readonly EntryBuffer[] _buffers;
    private readonly Task _running;
    private volatile string _error = "";

    public AccessLogWriter(string directory, TimeProvider time)
    {
        _buffers = [.. Enum.GetValues<V1.RouteLogKind>().Select(kind => new EntryBuffer(new(directory, kind), time))];
        _running = Task.Run(() => RunAsync(time));
    }

    /// <summary>Why entries cannot be stored at present; otherwise empty.</summary>
    public string Error => _error;

    /// <summary>Never waits for the disk.</summary>
    public void Add(V1.RouteLogKind kind, V1.RouteLogEntry entry)
    {
        if (_buffers[(int)kind].Add(entry))
        {
            _news.Writer.TryWrite(true);
        }
    }

    /// <summary>Stores the remaining entries.</summary>
    public async ValueTask DisposeAsync()
    {
        _news.Writer.TryComplete();
        await _running;
    }

    private async Task RunAsync(TimeProvider time)
    {
        await foreach (bool _ in _news.Reader.ReadAllAsync(CancellationToken.None))
        {
            string error;
            int attempts = 0;
            do
            {
                await Task.Delay(BatchTime, time, CancellationToken.None);
                error = Flush();
            } while (error.Length > 0 && ++attempts < MaxQuietFailures);

            _error = error;
            if (error.Length > 0)
            {
                _news.Writer.TryWrite(true);
            }
        }
    }

    private string Flush()
    {
        string error = "";
        foreach (EntryBuffer buffer in _buffers)
        {
            try
            {
                buffer.Flush();
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                error = e.Message;
            }
        }

        return error;
    }
}
