using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>Interprets the names of images in containerd.</summary>
internal static class ImageNames
{
    /// <summary>Returns null if another program gave the image a name that is not a valid reference.</summary>
    public static ImageReference? Parse(string name) => ImageReference.Parse(name) is { IsOk: true } parsed ? parsed.Value : null;

    /// <summary>Returns whether the name is the id of an untagged image.</summary>
    public static bool IsId(string name) => Parse(name) is { IsName: false, Digest: null };

    /// <summary>Returns the short form that users write.</summary>
    public static string Familiar(string name) => Parse(name)?.Familiar ?? name;
}
