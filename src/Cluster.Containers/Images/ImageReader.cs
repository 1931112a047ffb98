using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Model.Objects;

namespace Cluster.Containers.Images;

/// <summary>Reads an image's documents from the content store, and checks that they are consistent.</summary>
internal sealed class ImageReader(BlobStore blobs, Architecture architecture)
{
    public const int MaxDocumentBytes = 8 << 20;
    private const int MaxLayers = 500;

    /// <summary>Follows an image's target, an index or a manifest, to the manifest for this machine.</summary>
    public async Task<(ImageLayers Image, IReadOnlyList<string> Path)> ReadAsync(string digest, CancellationToken ct)
    {
        List<string> path = [];
        for (string current = digest; ;)
        {
            path.Add(current);
            ManifestDocument document = await DocumentAsync(current, ImageDocumentsContext.Default.ManifestDocument, ct);
            if (Next(document, path.Count) is not { } next) return (await LayersAsync(current, document, ct), path);
            current = next.Digest!;
        }
    }

    /// <summary>Returns an index's entry for this machine, or null if the document is a manifest.</summary>
    /// <param name="document">The document.</param>
    /// <param name="depth">The number of documents on the path, including this one.</param>
    public DescriptorDocument? Next(ManifestDocument document, int depth)
    {
        const int deepestNesting = 3;
        if (document.Manifests is not { } manifests) return null;
        if (depth == deepestNesting) throw new ImageFormatException("the image's indexes are nested too deeply");
        DescriptorDocument picked = Platform.Pick(manifests, architecture)
            ?? throw new ImageFormatException($"{ImageErrors.NoVariant}linux/{Platform.ArchitectureName(architecture)}")
            {
                LacksPlatform = true,
            };
        return Checked(picked, "a manifest");
    }

    /// <summary>Returns a manifest's configuration and layers.</summary>
    public static (DescriptorDocument Config, IReadOnlyList<DescriptorDocument> Layers) PartsOf(ManifestDocument manifest)
    {
        DescriptorDocument config = Checked(manifest.Config, "the image's configuration");
        IReadOnlyList<DescriptorDocument> layers = manifest.Layers ?? throw new ImageFormatException("the image's manifest has no layers");
        if (layers.Count > MaxLayers) throw new ImageFormatException($"the image has {layers.Count} layers, more than {MaxLayers}");
        foreach (DescriptorDocument layer in layers) Checked(layer, "a layer");
        return (config, layers);
    }

    /// <summary>Returns the descriptor if it is valid, and throws otherwise.</summary>
    public static DescriptorDocument Checked(DescriptorDocument? descriptor, string what) =>
        descriptor is { Digest: { } digest, Size: >= 0 } && BlobDigest.IsValid(digest)
            ? descriptor
            : throw new ImageFormatException($"the descriptor of {what} has no valid digest and size (only sha256 is supported)");

    private async Task<ImageLayers> LayersAsync(string digest, ManifestDocument manifest, CancellationToken ct)
    {
        (DescriptorDocument config, IReadOnlyList<DescriptorDocument> layers) = PartsOf(manifest);
        ConfigDocument document = await DocumentAsync(config.Digest!, ImageDocumentsContext.Default.ConfigDocument, ct);
        IReadOnlyList<string> diffIds = document.Rootfs?.DiffIds ?? [];
        if (diffIds.Count != layers.Count || !diffIds.All(BlobDigest.IsValid))
        {
            throw new ImageFormatException($"the image's configuration names {diffIds.Count} layers, its manifest {layers.Count}");
        }

        return new ImageLayers(digest, config, layers, diffIds, ImageConfig.Of(document))
        {
            MadeAt = document.Created > DateTimeOffset.UnixEpoch ? document.Created : null,
        };
    }

    private async Task<T> DocumentAsync<T>(string digest, JsonTypeInfo<T> type, CancellationToken ct)
        where T : class
    {
        byte[] bytes = await blobs.ReadAsync(digest, MaxDocumentBytes, ct);
        return Parse(bytes, type, digest);
    }

    public static T Parse<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type, string name)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json, type) ?? throw new ImageFormatException($"{name} is empty");
        }
        catch (JsonException e)
        {
            throw new ImageFormatException($"{name} is not a valid JSON document: {e.Message}", e);
        }
    }
}
