namespace Cluster.Control.Images;

/// <summary>An image that a node must fetch although no task there needs it yet.</summary>
/// <param name="Node">The node that fetches the image.</param>
/// <param name="Reference">The image as a spec names it, with its digest.</param>
/// <param name="Digest">The image's digest.</param>
/// <param name="IsForReplica">
/// True if the node has a volume replica of the image's service; false if it is to hold the second copy.
/// </param>
public sealed record ImageCopy(NodeId Node, string Reference, string Digest, bool IsForReplica);
