using System.Text;

namespace Cluster.DockerApi.Streams;

/// <summary>Merges events from several sources into one response, one per line.</summary>
internal sealed class EventWriter(Stream body)
{
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <param name="source">An enumerator that is already on its first batch.</param>
    /// <param name="ct">Stops sending.</param>
    public async Task SendAsync(IAsyncEnumerator<IEnumerable<JsonObject>> source, CancellationToken ct)
    {
        await using (source)
        {
            do
            {
                string lines = string.Concat(source.Current.Select(static one => JsonText.Compact(one) + "\n"));
                if (lines.Length > 0) await WriteAsync(Encoding.UTF8.GetBytes(lines), ct);
            }
            while (await source.MoveNextAsync());
        }
    }

    private async Task WriteAsync(byte[] lines, CancellationToken ct)
    {
        await _turn.WaitAsync(ct);
        try
        {
            await body.WriteAsync(lines, ct);
            await body.FlushAsync(ct);
        }
        finally
        {
            _turn.Release();
        }
    }
}
