using Cluster.Containers.Wire.Images;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>Finds images by the names or ids that users type. Pure.</summary>
internal static class ImageSearch
{
    private const int ShortestId = 4;

    /// <summary>Returns the image with that name, or else all names of the images with that id prefix.</summary>
    public static IReadOnlyList<Image> Find(IReadOnlyList<Image> images, string wanted)
    {
        ImageReference? name = ImageNames.Parse(wanted);
        if (!ImageNames.IsId(wanted) && images.FirstOrDefault(image => image.Name == (name?.Canonical ?? wanted)) is { } named) return [named];
        string id = BlobDigest.Prefix + (ImageNames.IsId(wanted) ? name!.Tag : wanted);
        return id.Length < BlobDigest.Prefix.Length + ShortestId
            ? []
            : [.. images.Where(image => image.Target.Digest.StartsWith(id, StringComparison.Ordinal))];
    }

    /// <summary>
    /// Returns the matching images with their names: all tags for a name without a tag, and no name for an id.
    /// </summary>
    public static IEnumerable<(Image Image, ImageReference? Name)> FindNamed(IReadOnlyList<Image> images, string wanted)
    {
        ImageReference? reference = ImageNames.Parse(wanted) is { Digest: null } parsed ? parsed : null;
        bool hasTag = reference is not null && wanted.EndsWith(":" + reference.Tag, StringComparison.Ordinal);
        (Image Image, ImageReference? Name)[] named =
        [
            .. images.Select(static image => (Image: image, Name: ImageNames.Parse(image.Name))).Where(image =>
                image.Name is { IsName: true } name && name.Domain == reference?.Domain && name.Path == reference.Path
                && (!hasTag || name.Tag == reference.Tag)),
        ];
        return named.Length > 0 ? named : Find(images, wanted).Take(1).Select(static image => (image, (ImageReference?)null));
    }

    public static RuntimeException Missing(string wanted) =>
        new($"No such image: {wanted}: 'cluster image ls' shows what this node has", IsTemporary: false) { IsMissing = true };
}
