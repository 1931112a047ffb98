using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>An image to be written to an archive.</summary>
/// <param name="Target">The descriptor that its names resolve to.</param>
/// <param name="Content">Its layers and configuration.</param>
/// <param name="Parts">All its blobs, with their sizes.</param>
/// <param name="Names">Its names with tags. Without any, it is known only by its id.</param>
internal sealed record SavedImage(
    DescriptorDocument Target, ImageLayers Content, IReadOnlyList<DescriptorDocument> Parts, IReadOnlyList<ImageReference> Names);
