using Cluster.Model.Objects;

namespace Cluster.Agent.Runtime;

/// <summary>The images of this node.</summary>
public interface IImageStore
{
    /// <summary>Raised on any thread when an image was added or removed.</summary>
    event Action? Changed;

    /// <summary>
    /// Loads a Docker or OCI layout archive, and returns the references in it. An invalid archive changes nothing.
    /// </summary>
    Task<IReadOnlyList<string>> LoadAsync(Stream archive, CancellationToken ct);

    /// <summary>Writes images of this node to one archive, provided that all of them exist.</summary>
    /// <param name="references">Names or id prefixes. A name without a tag means all its tags.</param>
    /// <param name="archive">The output, written sequentially.</param>
    /// <param name="ct">Cancels the operation.</param>
    Task SaveAsync(IReadOnlyList<string> references, Stream archive, CancellationToken ct);

    /// <summary>
    /// Pulls an image from another node that loaded it from an archive, or from its registry. If the image is present,
    /// only new parts are fetched. Other nodes send all platforms if they have them; a registry only this node's.
    /// </summary>
    /// <param name="reference">The image's name.</param>
    /// <param name="report">Called periodically, on any thread.</param>
    /// <param name="ct">Cancels the pull, unless another caller is waiting for it.</param>
    Task<ImageInfo> PullAsync(string reference, Action<PullProgress> report, CancellationToken ct);

    /// <summary>Pushes an image to its registry, and returns it with the digest that its name has there.</summary>
    Task<ImageInfo> PushAsync(string reference, Action<PullProgress> report, CancellationToken ct);

    /// <summary>Gives an image of this node another name, even if that name refers to a different image.</summary>
    /// <param name="reference">An existing name of the image.</param>
    /// <param name="name">The new name.</param>
    /// <param name="ct">Cancels the operation.</param>
    Task TagAsync(string reference, string name, CancellationToken ct);

    /// <summary>
    /// Returns the name pinned to its current digest. Looks on this node, then on nodes that loaded the image from an
    /// archive, then in its registry.
    /// </summary>
    Task<string> ResolveAsync(string reference, CancellationToken ct);

    /// <summary>
    /// Returns the platforms that an image declares, wherever the image is. Empty if it declares none.
    /// </summary>
    Task<ValueList<ImagePlatform>> PlatformsAsync(string reference, CancellationToken ct);

    /// <summary>Returns the ports that an image exposes, wherever the image is; null if it cannot be read.</summary>
    Task<string[]?> FindExposedPortsAsync(string reference, CancellationToken ct);

    Task<IReadOnlyList<ImageInfo>> ListAsync(CancellationToken ct);

    /// <summary>
    /// Returns the images that match the filter. An image is listed by its id only if it has no other name.
    /// </summary>
    Task<IReadOnlyList<ImageInfo>> FindAsync(ImageFilter filter, CancellationToken ct);

    /// <summary>Returns the labels of the image with this digest, or none if it has been removed.</summary>
    Task<Labels> LabelsAsync(string digest, CancellationToken ct);

    /// <summary>Streams a part of an image that this node has.</summary>
    Task SendAsync(ImagePart part, Func<ReadOnlyMemory<byte>, Task> writeAsync, CancellationToken ct);

    /// <summary>
    /// Removes an image by name or id prefix. Returns the removed names, followed by the ids of the images deleted with
    /// them. An image that the cluster needs loses only its tag.
    /// </summary>
    Task<IReadOnlyList<string>> RemoveAsync(string reference, bool force, CancellationToken ct);

    /// <summary>
    /// Removes unused images that have no name or can be pulled again; with <paramref name="all"/>, every unused image.
    /// </summary>
    /// <returns>The same as <see cref="RemoveAsync"/>.</returns>
    Task<IReadOnlyList<string>> PruneAsync(bool all, ImageFilter filter, CancellationToken ct);
}

/// <param name="Reference">The name in its familiar form.</param>
/// <param name="Digest">The digest that the name resolves to.</param>
/// <param name="SizeBytes">The total size of the content transferred for the image.</param>
/// <param name="CreatedAt">When the image arrived on this node.</param>
/// <param name="Origin">Where the image came from.</param>
public sealed record ImageInfo(string Reference, string Digest, long SizeBytes, DateTimeOffset CreatedAt, ImageOrigin Origin)
{
    /// <summary>When the name was last given to an image on this node, by a build, load, tag, pull or push.</summary>
    public DateTimeOffset NamedAt { get; init; } = CreatedAt;

    /// <summary>The creation time that the image declares, or else the time when it arrived on this node.</summary>
    public DateTimeOffset MadeAt { get; init; } = CreatedAt;

    /// <summary>When the name last moved to another image, or the image was last found to be needed.</summary>
    public DateTimeOffset ChangedAt { get; init; } = CreatedAt;

    /// <summary>Whether the image has several platforms, and this node has all of them.</summary>
    public bool IsMultiPlatform { get; init; }
}

public enum ImageOrigin
{
    /// <summary>A user loaded the image on this node, so its name refers to this image.</summary>
    Archive,

    /// <summary>The image came from a registry, so every node can pull it.</summary>
    Registry,

    /// <summary>A copy from another node. Its name refers to whatever that node has.</summary>
    Node,
}

/// <summary>The progress of a pull or push, counting only the parts that the node or registry lacked.</summary>
public readonly record struct PullProgress(long DoneBytes, long TotalBytes);

/// <summary>Gives a node access to the cluster's registry settings and to images on other nodes.</summary>
public interface IClusterImages
{
    /// <summary>Returns the cluster's settings for a registry, and the logins that this node may use.</summary>
    /// <exception cref="RuntimeException">No manager is reachable.</exception>
    Task<RegistryAccess> GetRegistryAsync(RegistryQuery query, CancellationToken ct);

    /// <summary>Streams part of an image that another node loaded from an archive.</summary>
    /// <exception cref="RuntimeException">No node has the image, or the connection failed; the latter is
    /// temporary.</exception>
    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(ImagePart part, CancellationToken ct);
}

/// <summary>A manifest or a blob of an image.</summary>
/// <param name="Reference">The image.</param>
/// <param name="Digest">The part's digest. Empty means the manifest that the reference resolves to.</param>
/// <param name="Offset">The offset to start at.</param>
public readonly record struct ImagePart(string Reference, string Digest, long Offset)
{
    /// <summary>Also asks nodes that have the image from its registry. Only nodes that need the image get it so.</summary>
    public bool IsFallback { get; init; }
}

/// <summary>Selects images. A criterion that is not set matches every image.</summary>
public sealed record ImageFilter
{
    public static readonly ImageFilter Any = new();

    /// <summary>Name patterns, with or without a tag. At least one must match.</summary>
    public ValueList<string> References { get; init; }

    /// <summary>Labels as key or <c>key=value</c>. The image must have all of them.</summary>
    public ValueList<string> Labels { get; init; }

    /// <summary>Labels that the image must not have.</summary>
    public ValueList<string> WithoutLabels { get; init; }

    /// <summary>True selects only untagged images, false only tagged ones.</summary>
    public bool? IsDangling { get; init; }

    /// <summary>Names or ids of images. A matching image is older than all of them.</summary>
    public ValueList<string> Before { get; init; }

    /// <summary>Names or ids of images. A matching image is newer than all of them.</summary>
    public ValueList<string> Since { get; init; }

    public DateTimeOffset? Until { get; init; }
}
