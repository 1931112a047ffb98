using Cluster.Agent.Runtime;
using Cluster.Agent.Standalone;
using Cluster.Model.Parsing;

namespace Cluster.Agent.Images;

/// <summary>
/// Publishes Docker's events for user actions on this machine's images. Some events carry the image's id, others its
/// name.
/// </summary>
internal sealed class ImageEvents(IImageStore images, LocalEvents events)
{
    public void TellMoved(string action, string reference) => events.Tell(ObjectEvent.OfImage(action, reference, reference));

    public async Task TellNamedAsync(string action, IEnumerable<string> names, CancellationToken ct)
    {
        IReadOnlyList<ImageInfo> all = await images.ListAsync(ct);
        foreach (string name in names)
        {
            string key = ImageReference.KeyOf(name);
            ImageInfo? known = all.FirstOrDefault(image => ImageReference.KeyOf(image.Reference) == key);
            events.Tell(ObjectEvent.OfImage(action, known?.Digest ?? name, known?.Reference ?? name));
        }
    }

    /// <param name="removeAsync">Removes images, and returns the removed names and image ids.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<IReadOnlyList<string>> RemoveAsync(Func<Task<IReadOnlyList<string>>> removeAsync, CancellationToken ct)
    {
        IReadOnlyList<ImageInfo> before = await images.ListAsync(ct);
        IReadOnlyList<string> gone = await removeAsync();
        ImageInfo[] unnamed = [.. before.Where(image => gone.Contains(image.Reference))];
        foreach (ImageInfo image in unnamed) events.Tell(ObjectEvent.OfImage("untag", image.Digest, image.Reference));
        foreach (ImageInfo image in unnamed.DistinctBy(static image => image.Digest).Where(image => gone.Contains(image.Digest)))
            events.Tell(ObjectEvent.OfImage("delete", image.Digest, image.Reference));
        return gone;
    }
}
