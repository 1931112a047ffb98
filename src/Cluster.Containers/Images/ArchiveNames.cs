using Cluster.Model;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>Extracts the image names from an archive's index.</summary>
internal static class ArchiveNames
{
    public const string ContainerdName = "io.containerd.image.name";

    public const string OciRefName = "org.opencontainers.image.ref.name";

    /// <summary>
    /// Returns fully qualified names. Docker and containerd put the whole name in their own annotation, and only the
    /// tag in the OCI one. An image without a name is named by its id.
    /// </summary>
    public static List<(string Name, DescriptorDocument Target)> Of(ImageIndexDocument index)
    {
        List<(string Name, DescriptorDocument Target)> images = [];
        foreach (DescriptorDocument manifest in index.Manifests ?? [])
        {
            string? name = manifest.Annotations?.GetValueOrDefault(ContainerdName) ?? OciNameOf(manifest);
            if (string.IsNullOrEmpty(name)) name = ImageReader.Checked(manifest, "an image").Digest!;
            Result<ImageReference> parsed = ImageReference.Parse(name);
            if (parsed.Error is { } error) throw new ImageFormatException(error.Message);
            ImageReference reference = parsed.Value;
            if (ImageNames.IsId(name) && name != manifest.Digest)
                throw new ImageFormatException($"an image is named {name}, which is the id of another image");
            // Users look for the tag; a digest after it would only repeat the target's.
            string full = reference.Tag is { } tag ? $"{reference.Domain}/{reference.Path}:{tag}" : reference.Canonical;
            images.RemoveAll(image => image.Name.Equals(full, StringComparison.Ordinal));
            images.Add((full, ImageReader.Checked(manifest, name)));
        }

        return images.Count > 0 ? images : throw new ImageFormatException("the archive has no image");
    }

    /// <summary>
    /// OCI allows references that are no names of images, such as <c>V1.2</c>: those count as no name.
    /// </summary>
    private static string? OciNameOf(DescriptorDocument manifest) =>
        manifest.Annotations?.GetValueOrDefault(OciRefName) is { } name && ImageReference.Parse(name).IsOk
            ? name
            : null;
}
