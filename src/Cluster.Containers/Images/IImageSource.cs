using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>
/// A source of manifests and blobs. Blobs are returned unverified, so the caller must check their digests. Thread-safe.
/// </summary>
internal interface IImageSource
{
    /// <summary>Returns the source's name, for messages about an image.</summary>
    string NameFor(ImageReference image);

    /// <summary>Returns a manifest or index with its descriptor, by digest or else by the image's name.</summary>
    /// <exception cref="Registries.RegistryException">The document is unavailable.</exception>
    Task<(DescriptorDocument Descriptor, byte[] Content)> ManifestAsync(ImageReference image, string? digest, CancellationToken ct);

    /// <summary>Opens a blob at an offset.</summary>
    /// <exception cref="Registries.RegistryException">The blob is unavailable.</exception>
    Task<Stream> BlobAsync(ImageReference image, string digest, long offset, CancellationToken ct);
}
