using Cluster.Containers.Archives;
using Cluster.Containers.Containerd;

namespace Cluster.Containers.Images;

/// <summary>
/// Loads the images of an archive in one pass. The caller holds a lease, and releasing it discards everything after an
/// error.
/// </summary>
/// <param name="directory">A directory on the disk that stores the images. Null if it is unknown.</param>
internal sealed class ArchiveLoader(BlobStore blobs, ImageInstaller installer, string? directory)
{
    public async Task<List<(string Name, DescriptorDocument Target)>> LoadAsync(Stream archive, string lease, CancellationToken ct)
    {
        ImageIndexDocument index = await OciArchive.ReadAsync(archive, (digest, size, content) => blobs.WriteAsync(
            ImageLeases.WriteOf(lease, digest), digest, size, async offset =>
            {
                RefuseWithoutRoom(size - offset);
                await content.SkipAsync(offset, ct);
                return new PrefixedStream(default, content);
            }, ContainerdClient.UnderLease(lease), ct), ct);
        List<(string Name, DescriptorDocument Target)> named = ArchiveNames.Of(index);
        foreach ((string name, _) in named.Where(static image => !ImageNames.IsId(image.Name))) RequestScope.RequireName(name);
        foreach ((string Name, DescriptorDocument Target) image in named.ToArray())
        {
            try
            {
                await installer.UnpackAsync(image.Name, image.Target, lease, ct);
            }
            catch (ImageFormatException) when (ImageNames.IsId(image.Name) && named.Exists(static other => !ImageNames.IsId(other.Name)))
            {
                named.Remove(image); // a signature, say, of the image that has a name
            }
        }

        foreach ((string name, DescriptorDocument target) in named) await installer.NameAsync(name, target, ImageOrigin.Archive, ct);
        return named;
    }

    /// <summary>
    /// Rejects a blob that cannot fit before writing it; otherwise the attempt would fill the disk for all its users.
    /// </summary>
    private void RefuseWithoutRoom(long bytes)
    {
        if (directory is null) return;
        long room = DiskBudget.Of(directory);
        if (bytes > room) throw new ImageFormatException($"a part of it has {bytes} bytes, and the disk of this node has only {room} free");
    }
}
