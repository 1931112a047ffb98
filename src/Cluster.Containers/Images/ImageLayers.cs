namespace Cluster.Containers.Images;

/// <summary>An image for one platform, with everything needed to create containers from it.</summary>
/// <param name="DiffIds">The digests of the uncompressed layers, bottom first; as many as
/// <paramref name="Layers"/>.</param>
internal sealed record ImageLayers(
    string ManifestDigest, DescriptorDocument ConfigDescriptor, IReadOnlyList<DescriptorDocument> Layers, IReadOnlyList<string> DiffIds,
    ImageConfig Config)
{
    /// <summary>The image's creation time. Many images omit it, or use 1970, to be reproducible.</summary>
    public DateTimeOffset? MadeAt { get; init; }

    /// <summary>The snapshot that containers are based on; empty for an image without layers.</summary>
    public string ChainId => DiffIds.Count == 0 ? "" : BlobDigest.ChainIds(DiffIds)[^1];
}
