using Cluster.Model.Images;
using Cluster.Model.Parsing;

namespace Cluster.Control.Images;

/// <summary>Decides which nodes fetch which images, so that losing one node or a registry stops no service. Pure.</summary>
public static class ImageCopyPlan
{
    /// <summary>
    /// Returns a copy for each needed image that is in no registry and on only one node, the most important first.
    /// </summary>
    /// <param name="view">The state.</param>
    /// <param name="isPossible">Whether the node may have the image, and has not just failed to fetch it.</param>
    public static IEnumerable<ImageCopy> SecondCopies(StoreView view, Func<ImageCopy, bool> isPossible)
    {
        ImageHolders holders = new(view.Nodes);
        if (holders.IsEmpty)
        {
            yield break;
        }

        foreach (NeededImage image in NeededImages.Of(view))
        {
            // A name without a digest can mean another image on each node.
            if (!image.Reference.Contains('@', StringComparison.Ordinal))
            {
                continue;
            }

            foreach (ImageShortage shortage in holders.FindShortages(image.Key).Where(static one => one.CanBeCopied))
            {
                // A node with a task fetches the image anyway, and managers have every image's permissions already.
                ImageCopy? copy = shortage
                    .Targets.OrderByDescending(node => NeededImages.HasTaskWith(view, node.Id, image.Key))
                    .ThenBy(static node => node.Spec.Role != NodeRole.Manager)
                    .ThenBy(static node => node.Spec.Availability == NodeAvailability.Drain)
                    .Select(node => new ImageCopy(node.Id, image.Reference, image.Key, IsForReplica: false))
                    .FirstOrDefault(isPossible);
                if (copy is not null)
                {
                    yield return copy;
                }
            }
        }
    }

    /// <summary>
    /// Returns the images that ready nodes with a volume replica must have. Nodes do not report images from
    /// registries, so this includes those that are present.
    /// </summary>
    public static IEnumerable<ImageCopy> ForReplicas(StoreView view)
    {
        foreach ((NodeId node, string image) in NeededImages.OfReplicas(view).Distinct())
        {
            bool isReady = view.GetNode(node)?.Status.State == NodeState.Ready;
            if (isReady && ImageReference.Parse(image) is { IsOk: true, Value.Digest: { } digest })
            {
                yield return new ImageCopy(node, image, digest, IsForReplica: true);
            }
        }
    }
}
