using Cluster.Model.Parsing;

namespace Cluster.Control.Images;

/// <summary>Decides which nodes may send an image that was built or loaded to other nodes.</summary>
public static class PeerSources
{
    /// <summary>
    /// Content fetched by digest is verified against it. Only managers resolve names; otherwise one malicious worker
    /// could choose the image for all nodes.
    /// </summary>
    public static IEnumerable<NodeRecord> Among(IEnumerable<NodeRecord> holders, string reference)
    {
        bool isNamed = ImageReference.Parse(reference) is { IsOk: true, Value.Digest: null };
        return holders.Where(node => !isNamed || node.Spec.Role == NodeRole.Manager);
    }
}
