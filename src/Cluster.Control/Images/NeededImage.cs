namespace Cluster.Control.Images;

/// <summary>An image that nodes must keep.</summary>
/// <param name="Reference">The image as a spec names it.</param>
/// <param name="Key">Its digest, or its full name if the spec has no digest.</param>
/// <param name="User">What needs the image, for messages, such as "service web".</param>
public sealed record NeededImage(string Reference, string Key, string User);
