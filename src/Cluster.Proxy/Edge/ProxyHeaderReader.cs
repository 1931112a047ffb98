using System.Buffers;
using System.IO.Pipelines;

namespace Cluster.Proxy.Edge;

/// <summary>Takes a header of the PROXY protocol from a connection, and leaves all other bytes.</summary>
internal static class ProxyHeaderReader
{
    private const int TimeoutSeconds = 10;

    /// <summary>Returns <see cref="ProxyHeader.Incomplete"/> if the peer closes first, as a TCP health check does.</summary>
    public static async Task<ProxyHeader> ReadAsync(PipeReader input, TimeProvider time)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(TimeoutSeconds), time);
        try
        {
            return await ReadAsync(input, timeout.Token);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return timeout.IsCancellationRequested
                ? new ProxyHeader.Refused($"no PROXY header arrived within {TimeoutSeconds} s")
                : new ProxyHeader.Incomplete();
        }
    }

    private static async Task<ProxyHeader> ReadAsync(PipeReader input, CancellationToken ct)
    {
        while (true)
        {
            ReadResult read = await input.ReadAsync(ct);
            ReadOnlySequence<byte> start = read.Buffer.Slice(
                0,
                Math.Min(read.Buffer.Length, ProxyHeaderParser.MaxBytes)
            );
            ProxyHeader header = ProxyHeaderParser.Parse(start.IsSingleSegment ? start.FirstSpan : start.ToArray());
            if (header is not ProxyHeader.Incomplete || read.IsCompleted)
            {
                input.AdvanceTo(start.GetPosition(header is ProxyHeader.Complete complete ? complete.Length : 0));
                return header;
            }

            input.AdvanceTo(start.Start, start.End);
        }
    }
}
