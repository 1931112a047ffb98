using Cluster.Containers.Registries;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>
/// Pushes an image of this node to its registry. Blobs go first, so that the name never refers to an incomplete image.
/// </summary>
internal sealed class ImagePusher(RegistryUpload registry, BlobStore blobs, ImageReader reader)
{
    /// <summary>For a multi-platform image, pushes only this node's platform, the only one present.</summary>
    /// <returns>The digest that the name then has in the registry.</returns>
    public async Task<string> PushAsync(ImageReference image, string target, Action<PullProgress> report, CancellationToken ct)
    {
        (ImageLayers layers, _) = await reader.ReadAsync(target, ct);
        DescriptorDocument[] parts = [.. layers.Layers, layers.ConfigDescriptor];
        long total = parts.Sum(static part => part.Size), done = 0;
        foreach (DescriptorDocument part in parts)
        {
            long before = done;
            await registry.PutBlobAsync(image, part.Digest!, part.Size, sendAsync => blobs.ReadAsync(part.Digest!, offset: 0, async data =>
            {
                await sendAsync(data);
                report(new PullProgress(done += data.Length, total));
            }, ct), ct);
            report(new PullProgress(done = before + part.Size, total));
        }

        byte[] manifest = await blobs.ReadAsync(layers.ManifestDigest, ImageReader.MaxDocumentBytes, ct);
        string type =
            ImageReader.Parse(manifest, ImageDocumentsContext.Default.ManifestDocument, image.Familiar).MediaType ?? ManifestWriter.MediaType;
        await registry.PutManifestAsync(image, type, manifest, ct);
        return layers.ManifestDigest;
    }
}
