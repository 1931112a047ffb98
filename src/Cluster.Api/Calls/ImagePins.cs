using Cluster.Api.Codec;
using Cluster.Api.V1;
using Grpc.Core;

namespace Cluster.Api.Calls;

/// <summary>
/// Asks the managers to resolve image names to digests and platforms before a service uses them, so that all its tasks
/// run the same image.
/// </summary>
public static class ImagePins
{
    /// <summary>
    /// Returns the pinned image for each name. An unresolved name is a warning, not an error, since nodes may still get
    /// the image.
    /// </summary>
    /// <param name="daemon">A connection to any manager.</param>
    /// <param name="warn">Receives a warning for each image that could not be resolved.</param>
    /// <param name="images">The image names.</param>
    /// <param name="preferKnown">Whether to reuse images that the cluster already has instead of resolving them
    /// again.</param>
    /// <param name="ct">Cancels the operation.</param>
    public static async Task<IReadOnlyDictionary<string, PinnedImage>> GetAsync(
        ClusterConnection daemon, Action<string> warn, IEnumerable<string> images, bool preferKnown, CancellationToken ct)
    {
        string[] names = [.. images.Distinct()];
        ResolveImagesRequest request = new() { References = { names }, PreferKnown = preferKnown };
        try
        {
            ResolveImagesResponse response = await daemon.CallAsync(() => daemon.Control.ResolveImagesAsync(request, daemon.Soon(ct)));
            foreach (ResolvedImage image in response.Images.Where(image => image.Warning.Length > 0))
                warn($"image {image.Warning}");
            return names.Zip(response.Images).ToDictionary(pair => pair.First, pair => pair.Second.ToModel(), StringComparer.Ordinal);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return names.ToDictionary(name => name, name => new PinnedImage(name, []), StringComparer.Ordinal); // a manager before its upgrade
        }
    }
}
