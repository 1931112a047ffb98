using Cluster.Rpc;
using Google.Protobuf;
using Grpc.Core;

namespace Cluster.Agent.Hosting;

/// <summary>
/// Streams an archive over a call while it is being written, at the receiver's pace, without holding all of it in
/// memory.
/// </summary>
internal static class SentArchive
{
    private const int PartBytes = 64 << 10;

    /// <returns>Always true, because the caller's guard needs a result.</returns>
    public static async Task<bool> SendAsync<T>(
        Func<Stream, Task> writeAsync, IServerStreamWriter<T> responses, Func<ByteString, T> message, CancellationToken ct)
    {
        await WrittenContent.PassAsync(writeAsync, async archive =>
        {
            byte[] part = new byte[PartBytes];
            for (int read; (read = await archive.ReadAtLeastAsync(part, PartBytes, throwOnEndOfStream: false, ct)) > 0;)
                await responses.WriteAsync(message(ByteString.CopyFrom(part, 0, read)), ct);
        });
        return true;
    }
}
