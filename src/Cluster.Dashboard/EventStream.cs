using System.IO.Compression;
using System.Text;

namespace Cluster.Dashboard;

/// <summary>
/// A stream of server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html). The browser
/// reconnects when it ends. Several callers may send concurrently.
/// </summary>
internal sealed class EventStream(Func<ReadOnlyMemory<byte>, CancellationToken, Task> write, TimeProvider time)
{
    /// <summary>A disconnected browser is detected only when something is sent.</summary>
    private static readonly TimeSpan BeatPeriod = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _turn = new(1);

    public Task SendAsync(string name, JsonNode data, CancellationToken ct) => WriteAsync($"event: {name}\ndata: {JsonText.Compact(data)}\n\n", ct);

    /// <summary>Runs until the work ends or the browser disconnects.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        await RunUntilOneEndsAsync([work(ending.Token), BeatAsync(ending.Token)], ending);
    }

    /// <summary>Cancels the other parts when the first one ends or fails.</summary>
    public static async Task RunUntilOneEndsAsync(IReadOnlyList<Task> parts, CancellationTokenSource ending)
    {
        Task first = await Task.WhenAny(parts);
        await ending.CancelAsync();
        await Task.WhenAll(parts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private async Task BeatAsync(CancellationToken ct)
    {
        while (true)
        {
            await Task.Delay(BeatPeriod, time, ct);
            await WriteAsync(":\n\n", ct);
        }
    }

    private async Task WriteAsync(string text, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            await write(Encoding.UTF8.GetBytes(text), ct);
        }
        finally
        {
            _turn.Release();
        }
    }
}

/// <summary>Compresses a stream in parts, each of which the browser can unpack as soon as it arrives.</summary>
internal sealed class GzipChunks : IDisposable
{
    private readonly MemoryStream _packed = new();
    private readonly GZipStream _gzip;

    public GzipChunks() => _gzip = new GZipStream(_packed, CompressionLevel.Optimal);

    public byte[] Pack(ReadOnlySpan<byte> content)
    {
        _gzip.Write(content);
        _gzip.Flush();
        byte[] chunk = _packed.ToArray();
        _packed.SetLength(0);
        return chunk;
    }

    public void Dispose()
    {
        _gzip.Dispose();
        _packed.Dispose();
    }
}
