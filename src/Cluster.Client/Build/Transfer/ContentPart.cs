using Cluster.Api.V1;

namespace Cluster.Client.Build.Transfer;

/// <summary>One item of a transfer before it is hashed: the start of a file, or else a chunk.</summary>
internal readonly record struct ContentPart(TransferFile? File, byte[] Chunk)
{
    public static ContentPart OfFile(TransferFile file) => new(file, []);

    public static ContentPart OfChunk(byte[] chunk) => new(null, chunk);
}
