using System.Formats.Tar;
using System.IO.Compression;
using Cluster.Containers.Archives;

namespace Cluster.Containers.Images;

/// <summary>
/// Reads an OCI image layout from a tar archive, plain or compressed, in one pass and in any order of its entries.
/// Blobs are
/// handed on as they come; the small documents are kept. An archive without a layout may be one of <see cref="DockerArchive"/>.
/// </summary>
internal static class OciArchive
{
    private const int MaxIndexBytes = 4 << 20;
    private const int MaxEntries = 100_000;

    /// <param name="writeBlob">Receives a blob's digest, size and content. The digest is empty if it is not known
    /// yet.</param>
    public static async Task<ImageIndexDocument> ReadAsync(Stream archive, Func<string, long, Stream, Task> writeBlob, CancellationToken ct)
    {
        try
        {
            return await ReadEntriesAsync(archive, writeBlob, ct);
        }
        catch (EndOfStreamException e)
        {
            throw new ImageFormatException(
                "not a readable tar archive: it is truncated, possibly by an interrupted download", e);
        }
        catch (Exception e) when (e is InvalidDataException or FormatException)
        {
            throw new ImageFormatException($"not a readable tar archive: {e.Message}", e);
        }
    }

    private static async Task<ImageIndexDocument> ReadEntriesAsync(Stream archive, Func<string, long, Stream, Task> writeBlob, CancellationToken ct)
    {
        byte[] first = new byte[1];
        if (await archive.ReadAsync(first, ct) == 0) throw new InvalidDataException("it is empty");
        await using Stream plain = await DecompressAsync(new PrefixedStream(first, archive), ct);
        await using ArchiveReader reader = new(plain);
        ImageIndexDocument? index = null;
        DockerArchive docker = new(writeBlob);
        bool isLayout = false;
        for (int count = 0; await reader.NextAsync(ct) is { } entry; count++)
        {
            if (count == MaxEntries) throw new ImageFormatException($"the archive has more than {MaxEntries} entries");
            string name = entry.Name.StartsWith("./", StringComparison.Ordinal) ? entry.Name[2..] : entry.Name;
            if (entry.DataStream is not { } content)
            {
                await docker.TakeAsync(name, entry, digest: "", ct);
            }
            else if (name.Equals("index.json", StringComparison.Ordinal))
            {
                index = ImageReader.Parse(await SmallAsync(entry, content, ct), ImageDocumentsContext.Default.ImageIndexDocument, name);
            }
            else if (name.Equals("oci-layout", StringComparison.Ordinal))
            {
                LayoutDocument layout = ImageReader.Parse(await SmallAsync(entry, content, ct), ImageDocumentsContext.Default.LayoutDocument, name);
                isLayout = layout.ImageLayoutVersion is { } version && version.StartsWith("1.", StringComparison.Ordinal)
                    ? true : throw new ImageFormatException($"the layout's version is '{layout.ImageLayoutVersion}', and only 1 is supported");
            }
            else if (name.StartsWith("blobs/sha256/", StringComparison.Ordinal))
            {
                // Bazel adds ".tar.gz"
                string digest = BlobDigest.Prefix + name["blobs/sha256/".Length..].Split('.')[0];
                if (!BlobDigest.IsValid(digest)) throw new ImageFormatException($"'{name}' is not the name of a blob");
                await docker.TakeAsync(name, entry, digest, ct);
            }
            else
            {
                await docker.TakeAsync(name, entry, digest: "", ct);
            }
        }

        if (isLayout && index is not null) return index;
        return await docker.FinishAsync()
            ?? throw new ImageFormatException("not an image archive: it has neither an OCI layout (oci-layout, index.json) nor a manifest.json");
    }

    private static async Task<byte[]> SmallAsync(TarEntry entry, Stream content, CancellationToken ct)
    {
        if (entry.Length > MaxIndexBytes) throw new ImageFormatException($"{entry.Name} has {entry.Length} bytes, more than {MaxIndexBytes}");
        byte[] bytes = new byte[entry.Length];
        await content.ReadExactlyAsync(bytes, ct);
        return bytes;
    }

    public static async Task<Stream> DecompressAsync(Stream archive, CancellationToken ct)
    {
        byte[] start = new byte[4];
        int count = await archive.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, ct);
        Stream whole = new PrefixedStream(start.AsMemory(0, count), archive);
        return start switch
        {
            [0x1f, 0x8b, ..] => new GZipStream(whole, CompressionMode.Decompress),
            [0x28, 0xb5, 0x2f, 0xfd] => new DecompressingProcess("zstd", "zstd", ["-dcq"], whole),
            [0xfd, 0x37, 0x7a, 0x58] =>
                new DecompressingProcess("xz", "xz-utils", ["-dc", "--memlimit-decompress=512MiB"], whole),
            [(byte)'B', (byte)'Z', (byte)'h', >= (byte)'1' and <= (byte)'9'] =>
                new DecompressingProcess("bzip2", "bzip2", ["-dc"], whole),
            _ => whole,
        };
    }
}
