namespace Cluster.Agent.Images;

/// <summary>An image of this node that the cluster needs.</summary>
/// <param name="Key">The image's digest or fully qualified name.</param>
/// <param name="User">What needs it, such as "service web".</param>
public sealed record ImageUser(string Key, string User);
