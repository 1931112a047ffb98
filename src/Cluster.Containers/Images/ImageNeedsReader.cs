using Cluster.Agent.Images;
using Cluster.Containers.Wire.Images;

namespace Cluster.Containers.Images;

/// <summary>Asks the managers about this node's images before any is deleted. Thread-safe.</summary>
internal sealed class ImageNeedsReader(NeededImageLookup cluster)
{
    private volatile HashSet<string> _unneeded = [];

    public bool IsInCluster => cluster.IsInCluster();

    /// <param name="images">All records of the node.</param>
    /// <param name="ct">Cancels the call.</param>
    public async Task<ImageNeeds> ReadAsync(IReadOnlyList<Image> images, CancellationToken ct)
    {
        HashSet<string> keys = [.. images.SelectMany(ImageNeeds.KeysOf)];
        try
        {
            IReadOnlyList<ImageUser> needed = await cluster.FindAsync(keys, ct);
            ImageNeeds needs = new()
            {
                Users = needed.ToDictionary(static image => image.Key, static image => image.User),
            };
            HashSet<string> unneeded = [.. images.Select(static image => image.Target.Digest)];
            unneeded.ExceptWith(images.Where(needs.IsNeeded).Select(static image => image.Target.Digest));
            _unneeded = unneeded;
            return needs;
        }
        catch (RuntimeException e)
        {
            // An older manager never responds, and the disk must not fill up with images from registries meanwhile.
            return new ImageNeeds { Doubt = e.Message, UnneededBefore = e.IsTemporary ? _unneeded : keys };
        }
    }
}
