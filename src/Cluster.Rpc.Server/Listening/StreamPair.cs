namespace Cluster.Rpc.Server.Listening;

/// <summary>Connects two streams.</summary>
public static class StreamPair
{
    private const int BufferBytes = 16 << 10;

    /// <summary>Copies in both directions, until either stream ends or fails.</summary>
    public static async Task CopyAsync(Stream first, Stream second, CancellationToken ct)
    {
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task[] directions =
        [
            first.CopyToAsync(second, BufferBytes, ending.Token),
            second.CopyToAsync(first, BufferBytes, ending.Token),
        ];
        await Task.WhenAny(directions);
        await ending.CancelAsync();
        await Task.WhenAll(directions).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
