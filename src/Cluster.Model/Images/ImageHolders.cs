using Cluster.Model.Objects;
using Cluster.Model.Placement;
using Cluster.Model.States;

namespace Cluster.Model.Images;

/// <summary>
/// Tells which images that are in no registry would not survive the loss of a node. Nodes report only such images.
/// </summary>
public sealed class ImageHolders
{
    /// <summary>The number of nodes of one platform that must have an image.</summary>
    public const int MinCopies = 2;

    private readonly ILookup<string, NodeRecord> _byPlatform;
    private readonly ILookup<string, NodeRecord> _byImage;

    public ImageHolders(IEnumerable<NodeRecord> nodes)
    {
        NodeRecord[] members = [.. nodes.Where(static node => !node.Status.HasLeft)];
        _byPlatform = members.ToLookup(PlatformOf, StringComparer.Ordinal);
        _byImage = members
            .SelectMany(static node => node.Description.Images, static (node, key) => (Key: key, Node: node))
            .ToLookup(static held => held.Key, static held => held.Node, StringComparer.Ordinal);
    }

    /// <summary>Whether any node reports an image.</summary>
    public bool IsEmpty => _byImage.Count == 0;

    /// <summary>
    /// Returns a shortage for each platform with too few copies. A node stores an image only for its own platform, so
    /// a platform with a single node has no shortage: nothing could remove it.
    /// </summary>
    /// <param name="key">The image's <see cref="Parsing.ImageReference.Key"/>.</param>
    public IEnumerable<ImageShortage> FindShortages(string key)
    {
        foreach (IGrouping<string, NodeRecord> holders in _byImage[key].GroupBy(PlatformOf, StringComparer.Ordinal))
        {
            NodeRecord[] available = [.. holders.Where(static node => node.Status.State != NodeState.Down)];
            IEnumerable<NodeRecord> ofPlatform = _byPlatform[holders.Key];
            if (available.Length >= MinCopies || ofPlatform.Count() < MinCopies)
            {
                continue;
            }

            NodeRecord[] down = [.. holders.Where(static node => node.Status.State == NodeState.Down)];
            NodeRecord[] targets =
            [
                .. ofPlatform.Where(node =>
                    node.Status.State == NodeState.Ready && !node.Description.Images.Contains(key)
                ),
            ];
            yield return new ImageShortage(available.FirstOrDefault(), down, targets);
        }
    }

    private static string PlatformOf(NodeRecord node) =>
        $"{node.Description.Os}/{PlatformNames.Architecture(node.Description.Architecture)}";
}
