using System.Runtime.InteropServices;
using Cluster.Containers.Containerd;
using Cluster.Containers.Images;
using Cluster.Containers.Wire.Leases;

namespace Cluster.Containers.Build;

/// <summary>Opens base images for a build, and stores the resulting images. A lease holds all content.</summary>
internal sealed class BuildImageStore(
    ContainerdClient client, BlobStore blobs, ImageReader reader, ImageStore images, ImageInstaller installer, Architecture architecture)
{
    /// <summary>This machine's architecture, as named in images.</summary>
    public string Architecture { get; } = Platform.ArchitectureName(architecture);

    /// <param name="reference">An image on this node. With a digest, it need not have a name.</param>
    /// <param name="lease">Keeps the image even if its name is removed.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task<StagedImage> OpenAsync(string reference, string lease, CancellationToken ct)
    {
        ImageLayers image = await images.FindAsync(reference, ct);
        Resource held = new() { Id = image.ManifestDigest, Type = "content" };
        await client.Leases.AddResourceAsync(new AddResourceRequest { Id = lease, Resource = held }, cancellationToken: ct);
        byte[] config = await blobs.ReadAsync(image.ConfigDescriptor.Digest!, ImageReader.MaxDocumentBytes, ct);
        return StagedImage.On(image, config);
    }

    /// <summary>Stores and unpacks the result of a build, without naming it, and verifies that no part is missing.</summary>
    public async Task<DescriptorDocument> StoreAsync(StagedImage image, string lease, CancellationToken ct)
    {
        DescriptorDocument manifest = await StoreForStepAsync(image, lease, ct);
        await installer.ReadCompleteAsync("the image", manifest, ct);
        return manifest;
    }

    /// <summary>Stores and unpacks the image for a step. It asks for no layer below the new ones, so a late step costs no more.</summary>
    public async Task<DescriptorDocument> StoreForStepAsync(StagedImage image, string lease, CancellationToken ct)
    {
        DescriptorDocument config = await WriteAsync(image.ToBytes(), lease, ct);
        DescriptorDocument manifest = await WriteAsync(ManifestWriter.Write(config, image.Layers), lease, ct);
        (ImageLayers layers, IReadOnlyList<string> path) = await reader.ReadAsync(manifest.Digest!, ct);
        await installer.UnpackAsync(layers, path, lease, ct);
        return manifest;
    }

    private async Task<DescriptorDocument> WriteAsync(byte[] document, string lease, CancellationToken ct)
    {
        DescriptorDocument descriptor = new() { Digest = BlobDigest.Of(document), Size = document.Length };
        await blobs.WriteAsync(descriptor.Digest, document, lease, ct);
        return descriptor;
    }
}
