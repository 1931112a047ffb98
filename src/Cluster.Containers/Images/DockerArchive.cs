using System.Formats.Tar;

namespace Cluster.Containers.Images;

/// <summary>
/// An archive whose <c>manifest.json</c> names the configuration and layers of each image by their paths, as podman,
/// crane, ko, kaniko, Bazel and Docker before 25 write it. The manifest may come last and each tool has its own names,
/// so entries are recognized by their first bytes. This class makes the manifests that an OCI layout would have.
/// </summary>
/// <param name="writeBlob">Takes digest, size and content of a blob; the digest of a layer is not known before, and empty.</param>
internal sealed class DockerArchive(Func<string, long, Stream, Task> writeBlob)
{
    public const string ManifestName = "manifest.json";

    private const string LayerType = "application/vnd.oci.image.layer.v1.tar";
    private const int MaxConfigBytes = 64 << 20, MaxManifestBytes = 1 << 20, TarBlock = 512, TarMagicAt = 257;

    private readonly Dictionary<string, DescriptorDocument> _blobs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _links = new(StringComparer.Ordinal);
    private readonly Dictionary<string, byte[]> _configs = new(StringComparer.Ordinal);
    private long _configBytes;

    /// <param name="name">The entry's path, without <c>./</c>.</param>
    /// <param name="entry">Any entry but the documents of an OCI layout.</param>
    /// <param name="digest">The digest that its name promises; empty: none.</param>
    /// <param name="ct">Gives up.</param>
    public async Task TakeAsync(string name, TarEntry entry, string digest, CancellationToken ct)
    {
        // A link stands for a layer that another image has too.
        if (entry.EntryType == TarEntryType.SymbolicLink) _links[name] = Resolve(name, entry.LinkName);
        if (entry.EntryType == TarEntryType.HardLink) _links[name] = Resolve("", entry.LinkName);
        if (entry.DataStream is not { } data) return;

        byte[] start = new byte[Math.Min(entry.Length, TarBlock)];
        await data.ReadExactlyAsync(start, ct);
        using SizedStream rest = new(data, entry.Length - start.Length); // fails when the archive is cut off
        using PrefixedStream whole = new(start, rest);
        string? type = LayerTypeOf(start);
        if (digest.Length > 0)
        {
            await writeBlob(digest, entry.Length, whole);
            _blobs[name] = new DescriptorDocument { MediaType = type, Digest = digest, Size = entry.Length };
        }
        else if (type is not null || name.EndsWith(".tar", StringComparison.Ordinal))
        {
            using DigestingStream content = new(whole);
            await writeBlob("", entry.Length, content);
            _blobs[name] = new DescriptorDocument { MediaType = type, Digest = content.Digest, Size = entry.Length };
        }
        else if (name == ManifestName || start.AsSpan().TrimStart(" \t\r\n"u8) is [(byte)'{', ..])
        {
            if ((_configBytes += entry.Length) > MaxConfigBytes || (name == ManifestName && entry.Length > MaxManifestBytes))
                throw new ImageFormatException("the archive's documents are too large");
            byte[] bytes = new byte[entry.Length];
            await whole.ReadExactlyAsync(bytes, ct);
            _configs[name] = bytes;
        }
    }

    /// <summary>
    /// Returns the index that the archive lacks. Null if the archive is not in Docker's format either.
    /// </summary>
    public async Task<ImageIndexDocument?> FinishAsync()
    {
        if (!_configs.TryGetValue(ManifestName, out byte[]? manifest)) return null;
        List<DescriptorDocument> images = [];
        foreach (DockerImageDocument image in ImageReader.Parse(manifest, ImageDocumentsContext.Default.DockerImageDocumentArray, ManifestName))
        {
            string path = PathOf(image.Config ?? "");
            DescriptorDocument config = _configs.TryGetValue(path, out byte[]? bytes) ? await WriteAsync(bytes)
                : _blobs.GetValueOrDefault(path)
                    ?? throw new ImageFormatException(
                        $"the configuration {image.Config} of an image is missing in the archive");
            DescriptorDocument target =
                await WriteAsync(ManifestWriter.Write(config, [.. (image.Layers ?? []).Select(FindLayer)]));
            if (image.RepoTags is not { Count: > 0 }) images.Add(target);
            foreach (string name in image.RepoTags ?? [])
            {
                Dictionary<string, string> annotations = new(StringComparer.Ordinal) { [ArchiveNames.ContainerdName] = name };
                images.Add(target with { Annotations = annotations });
            }
        }

        return new ImageIndexDocument { Manifests = images };
    }

    private static string Resolve(string name, string link)
    {
        List<string> path = [.. name.Split('/')[..^1]];
        foreach (string part in link.Split('/'))
        {
            if (part is "." or "") continue;
            if (part != "..") path.Add(part);
            else if (path.Count > 0) path.RemoveAt(path.Count - 1);
        }

        return string.Join('/', path);
    }

    /// <summary>Null: it is no tar archive, plain or compressed. An empty one has only zeros.</summary>
    private static string? LayerTypeOf(ReadOnlySpan<byte> start) => start switch
    {
        [0x1f, 0x8b, ..] => LayerType + "+gzip",
        [0x28, 0xb5, 0x2f, 0xfd, ..] => LayerType + "+zstd",
        { Length: TarBlock } when start[TarMagicAt..].StartsWith("ustar"u8) || !start.ContainsAnyExcept((byte)0) =>
            LayerType,
        _ => null,
    };

    private string PathOf(string name) => _links.GetValueOrDefault(Resolve("", name)) ?? Resolve("", name);

    private DescriptorDocument FindLayer(string? name) => _blobs.GetValueOrDefault(PathOf(name ?? ""))
        ?? throw new ImageFormatException($"the layer {name} of an image is missing in the archive");

    private async Task<DescriptorDocument> WriteAsync(byte[] document)
    {
        DescriptorDocument descriptor = new() { Digest = BlobDigest.Of(document), Size = document.Length };
        await writeBlob(descriptor.Digest, descriptor.Size, new MemoryStream(document));
        return descriptor;
    }
}
