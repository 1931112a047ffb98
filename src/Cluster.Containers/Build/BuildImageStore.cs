using System.Runtime.InteropServices;
using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Containers.Wire.Leases;

namespace Cluster.Containers.Build;

/// <summary>Takes images apart for who builds on them, and stores what comes of it. All of it hangs on a lease.</summary>
internal sealed class ImageWorkshop(ContainerdClient client, BlobStore blobs, ImageStore images, ImageInstaller installer, Architecture architecture)
{
    /// <summary>As programs are called for this machine.</summary>
    public string Architecture { get; } = Platform.ArchitectureName(architecture);

    /// <param name="reference">One that is here; with a digest it needs no name.</param>
    /// <param name="lease">Keeps it, whatever becomes of its name.</param>
    /// <param name="ct">Gives up.</param>
    public async Task<ImageDraft> OpenAsync(string reference, string lease, CancellationToken ct)
    {
        ImageLayers image = await images.FindAsync(reference, ct);
        Resource held = new() { Id = image.ManifestDigest, Type = "content" };
        await client.Leases.AddResourceAsync(new AddResourceRequest { Id = lease, Resource = held }, cancellationToken: ct);
        byte[] config = await blobs.ReadAsync(image.ConfigDescriptor.Digest!, ImageReader.MaxDocumentBytes, ct);
        return ImageDraft.On(image, config);
    }

    /// <summary>Whole and unpacked, without a name.</summary>
    public async Task<DescriptorDocument> StoreAsync(ImageDraft image, string lease, CancellationToken ct)
    {
        DescriptorDocument config = await WriteAsync(image.ToBytes(), lease, ct);
        DescriptorDocument manifest = await WriteAsync(ManifestWriter.Write(config, image.Layers), lease, ct);
        await installer.UnpackAsync("the image", manifest, lease, ct);
        return manifest;
    }

    private async Task<DescriptorDocument> WriteAsync(byte[] document, string lease, CancellationToken ct)
    {
        DescriptorDocument descriptor = new() { Digest = BlobDigest.Of(document), Size = document.Length };
        await blobs.WriteAsync(descriptor.Digest, document, lease, ct);
        return descriptor;
    }
}
