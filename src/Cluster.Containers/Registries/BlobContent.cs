using System.Net;

namespace Cluster.Containers.Registries;

/// <summary>The HTTP content for uploading a blob to a registry. The blob is read while it is sent.</summary>
/// <param name="size">The blob's size.</param>
/// <param name="readAsync">Streams its content in chunks of any size.</param>
internal sealed class BlobContent(long size, Func<Func<ReadOnlyMemory<byte>, Task>, Task> readAsync) : HttpContent
{
    /// <summary>Called after each chunk is sent.</summary>
    public Action Progressed { get; set; } = static () => { };

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken) =>
        readAsync(async piece =>
        {
            await stream.WriteAsync(piece, cancellationToken);
            Progressed();
        });

    protected override bool TryComputeLength(out long length)
    {
        length = size;
        return true;
    }
}
