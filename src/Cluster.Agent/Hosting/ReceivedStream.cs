using System.IO.Pipelines;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Agent.Hosting;

/// <summary>Presents the messages of a streaming call as one stream, without holding all of it in memory.</summary>
internal static class ReceivedStream
{
    /// <param name="messages">The messages that carry the stream.</param>
    /// <param name="partOf">Extracts the bytes from a message.</param>
    /// <param name="takeAsync">Consumes the stream. If it fails, the rest is left unread.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task ReadAsync<T>(
        IAsyncStreamReader<T> messages, Func<T, ByteString> partOf, Func<Stream, Task> takeAsync, CancellationToken ct)
    {
        Pipe pipe = new();
        Task receiving = ReceiveAsync(messages, partOf, pipe.Writer, ct);
        try
        {
            await takeAsync(pipe.Reader.AsStream());
        }
        finally
        {
            await pipe.Reader.CompleteAsync();
        }

        await receiving;
    }

    private static async Task ReceiveAsync<T>(IAsyncStreamReader<T> messages, Func<T, ByteString> partOf, PipeWriter writer, CancellationToken ct)
    {
        try
        {
            while (await messages.MoveNext(ct))
            {
                FlushResult flushed = await writer.WriteAsync(partOf(messages.Current).Memory, ct);
                if (flushed.IsCompleted) break;
            }

            await writer.CompleteAsync();
        }
        catch (Exception e)
        {
            await writer.CompleteAsync(e);
            throw;
        }
    }
}
