using System.Security.Cryptography;
using Cluster.Containers.Registries;
using Cluster.Model.Parsing;

namespace Cluster.Containers.Images;

/// <summary>
/// Pushes an image of this node to its registry. Blobs go first, so that the name never refers to an incomplete image.
/// </summary>
internal sealed class ImagePusher(
    RegistryUpload registry, BlobStore blobs, ImageReader reader, ImageCompressor compressor, ImageLeases leases, ImageInstaller installer)
{
    /// <summary>
    /// Pushes the image, with its layers compressed, and points the name on this node at what the registry then has. For a
    /// multi-platform image, pushes only this node's platform, the only one present.
    /// </summary>
    /// <param name="image">The image's name.</param>
    /// <param name="target">What the name refers to.</param>
    /// <param name="origin">Where that came from.</param>
    /// <param name="report">Receives the progress.</param>
    /// <param name="ct">Interrupts the push.</param>
    /// <returns>The digest that the name then has in the registry.</returns>
    public async Task<string> PushAsync(
        ImageReference image, DescriptorDocument target, ImageOrigin origin, Action<PullProgress> report, CancellationToken ct)
    {
        string lease = $"{ImageLeases.Prefix}push-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        bool isDone = false;
        try
        {
            await leases.CreateAsync(lease, ct);

            // What came from the registry is pushed unchanged: its digest may be signed, or be in use.
            (ImageLayers layers, _) = await reader.ReadAsync(target.Digest!, ct);
            DescriptorDocument? compressed = origin == ImageOrigin.Registry ? null : await compressor.CompressAsync(layers, lease, ct);
            string digest = await UploadAsync(image, compressed?.Digest ?? layers.ManifestDigest, report, ct);
            if (compressed is not null)
            {
                // Services and scripts may know the image by its first digest, which no registry has. That stays valid as an id.
                await installer.NameAsync(ImageReference.Parse(target.Digest!).Value.Canonical, target, origin, ct);
                await installer.UnpackAsync(image.Familiar, compressed, lease, ct);
            }

            await installer.NameAsync(image.Canonical, compressed ?? target, ImageOrigin.Registry, ct);
            isDone = true;
            return digest;
        }
        catch (IOException e)
        {
            throw new RuntimeException($"{image.Familiar} cannot be pushed: {e.Message}", IsTemporary: false, e);
        }
        finally
        {
            await leases.ReleaseAsync(lease, collect: !isDone);
        }
    }

    private async Task<string> UploadAsync(ImageReference image, string target, Action<PullProgress> report, CancellationToken ct)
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
