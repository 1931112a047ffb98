namespace Cluster.Model.Specs;

/// <summary>The image that a name resolved to at one point in time.</summary>
/// <param name="Reference">The reference, with its digest if that is known.</param>
/// <param name="Platforms">The platforms that the image runs on. Empty if unknown.</param>
public sealed record PinnedImage(string Reference, ValueList<ImagePlatform> Platforms);
