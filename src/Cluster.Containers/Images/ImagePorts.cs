using System.Runtime.InteropServices;

namespace Cluster.Containers.Images;

/// <summary>Reads from an image's documents which ports it exposes.</summary>
internal static class ImagePorts
{
    /// <param name="target">An index or a manifest. Of an index, this machine's platform counts, or else the first.</param>
    /// <param name="readManifestAsync">Reads a manifest by its digest.</param>
    /// <param name="readConfigAsync">Reads a configuration by its digest.</param>
    public static async Task<string[]> ReadAsync(
        byte[] target,
        Func<string, Task<byte[]>> readManifestAsync,
        Func<string, Task<byte[]>> readConfigAsync
    )
    {
        ManifestDocument manifest = Parse(target);
        if (manifest.Manifests is { } entries)
        {
            DescriptorDocument? entry = Platform.Pick(entries, RuntimeInformation.OSArchitecture)
                ?? entries.FirstOrDefault(static one => one.Platform?.Os == "linux");
            manifest = Parse(await readManifestAsync(ImageReader.Checked(entry, "a manifest").Digest!));
        }

        string digest = ImageReader.Checked(manifest.Config, "the image's configuration").Digest!;
        byte[] content = await readConfigAsync(digest);
        ConfigDocument config = ImageReader.Parse(content, ImageDocumentsContext.Default.ConfigDocument, digest);
        return [.. config.Config?.Ports?.Keys ?? []];
    }

    private static ManifestDocument Parse(byte[] content) =>
        ImageReader.Parse(content, ImageDocumentsContext.Default.ManifestDocument, "the image's manifest");
}
