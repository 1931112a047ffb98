using System.Text;
using Cluster.Containers.Images;

namespace Cluster.Build;

/// <summary>A layer built on this node. It is uncompressed, so it has only one digest.</summary>
/// <param name="ChainId">The chain id up to and including this layer.</param>
/// <param name="CreatedAt">The creation time of every image rebuilt with this layer, so that the same files and
/// settings give the same image.</param>
internal sealed record BuiltLayer(string Digest, long Size, string ChainId, DateTimeOffset CreatedAt)
{
    public const string MediaType = "application/vnd.oci.image.layer.v1.tar";

    public DescriptorDocument Descriptor => new() { MediaType = MediaType, Digest = Digest, Size = Size };

    /// <param name="chainId">The chain id of the layers below. Empty if there are none.</param>
    public static BuiltLayer On(string chainId, string digest, long size, DateTimeOffset createdAt) =>
        new(digest, size, chainId.Length == 0 ? digest : BlobDigest.Of(Encoding.UTF8.GetBytes($"{chainId} {digest}")), createdAt);
}
