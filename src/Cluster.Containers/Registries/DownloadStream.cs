using System.Globalization;
using Cluster.Containers.Images;

namespace Cluster.Containers.Registries;

/// <summary>The body of an HTTP response. Disposing it disposes the response, and a stalled read fails.</summary>
internal sealed class DownloadStream(HttpResponseMessage response, Stream body, TimeProvider timeProvider) : ForwardStream
{
    /// <summary>A proxy may send its headers at once, and then fetch or scan the whole layer.</summary>
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromMinutes(5), LaterTimeout = TimeSpan.FromMinutes(2);

    private TimeSpan _timeout = FirstTimeout;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using CancellationTokenSource timeout = new(_timeout, timeProvider);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            int count = await body.ReadAsync(buffer, either.Token);
            _timeout = LaterTimeout;
            return count;
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException(
                string.Create(CultureInfo.InvariantCulture, $"no data received for {_timeout.TotalSeconds} s"), e);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing) response.Dispose();
        base.Dispose(disposing);
    }
}
