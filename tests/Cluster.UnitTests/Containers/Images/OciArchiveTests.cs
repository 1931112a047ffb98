using System.Formats.Tar;
using System.Text;
using Cluster.Containers.Images;
using Xunit;

namespace Cluster.UnitTests.Containers.Images;

public sealed class OciArchiveTests
{
    private const string Digest = "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

    [Fact]
    public async Task Reads_entries_with_headers_about_them()
    {
        using MemoryStream archive = new();
        await using (TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true))
        {
            await tar.WriteEntryAsync(new PaxGlobalExtendedAttributesTarEntry([KeyValuePair.Create("comment", new string('c', 700))]));
            await tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.Directory, new string('d', 300)));
            await WriteAsync(tar, new string('n', 600), new string('x', 1000)); // passed over
            await WriteAsync(tar, "blobs/sha256/" + Digest["sha256:".Length..], "blob");
            await WriteAsync(tar, "index.json", """{"manifests":[]}""");
            await WriteAsync(tar, "oci-layout", """{"imageLayoutVersion":"1.0.0"}""");
        }

        List<string> blobs = [];
        ImageIndexDocument index = await ReadAsync(archive, blobs);
        Assert.Equal([Digest + " blob"], blobs);
        Assert.Empty(index.Manifests!);
    }

    /// <summary>What both images have is there once, and linked to.</summary>
    [Fact]
    public async Task Makes_manifests_for_an_archive_of_an_old_docker()
    {
        using MemoryStream archive = new();
        await using (TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true))
        {
            await WriteAsync(tar, "a/VERSION", "1.0");
            await WriteAsync(tar, "a/layer.tar", "layer");
            await tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.SymbolicLink, "b/layer.tar") { LinkName = "../a/layer.tar" });
            await WriteAsync(tar, "one.json", "{}");
            await WriteAsync(tar, "manifest.json", """
                [{"Config":"one.json","RepoTags":["one:1","one:2"],"Layers":["a/layer.tar"]},
                 {"Config":"one.json","RepoTags":["two:1"],"Layers":["a/layer.tar","b/layer.tar"]}]
                """);
        }

        List<string> blobs = [];
        ImageIndexDocument index = await ReadAsync(archive, blobs);
        string config = BlobDigest.Of("{}"u8), digest = BlobDigest.Of("layer"u8);
        string layer = $$"""{"mediaType":"application/vnd.oci.image.layer.v1.tar","digest":"{{digest}}","size":5}""";
        Assert.Equal([" layer", config + " {}"], blobs[..2]);
        Assert.EndsWith(
            $$"""{"mediaType":"application/vnd.oci.image.config.v1+json","digest":"{{config}}","size":2},"layers":[{{layer}}]}""", blobs[2],
            StringComparison.Ordinal);
        Assert.EndsWith($"\"layers\":[{layer},{layer}]}}", blobs[^1], StringComparison.Ordinal);
        Assert.Equal(
            ["docker.io/library/one:1", "docker.io/library/one:2", "docker.io/library/two:1"], ArchiveNames.Of(index).Select(image => image.Name));
        Assert.Equal(blobs[2].Split(' ')[0], index.Manifests![0].Digest);
    }

    [Theory]
    [InlineData("""[{"Config":"one.json","RepoTags":["one:1"],"Layers":["a/layer.tar"]}]""", "the layer a/layer.tar of an image is missing")]
    [InlineData("""[{"Config":"two.json","RepoTags":["one:1"],"Layers":[]}]""", "the configuration two.json of an image is missing")]
    public async Task Says_what_an_archive_of_an_old_docker_lacks(string manifest, string message)
    {
        using MemoryStream archive = new();
        await using (TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true))
        {
            await WriteAsync(tar, "one.json", "{}");
            await WriteAsync(tar, "manifest.json", manifest);
        }

        Assert.Contains(message, (await Assert.ThrowsAsync<ImageFormatException>(() => ReadAsync(archive, []))).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("28b52ffd00", "compressed with zstd")]
    [InlineData("fd377a585a00", "compressed with xz")]
    [InlineData("425a6839", "compressed with bzip2")]
    [InlineData("1f", "not a readable tar archive: it is truncated")]
    [InlineData("", "not a readable tar archive: it is empty")]
    public async Task Says_why_it_is_no_archive(string hex, string message)
    {
        ImageFormatException error = await Assert.ThrowsAsync<ImageFormatException>(
            () => OciArchive.ReadAsync(new MemoryStream(Convert.FromHexString(hex)), (_, _, _) => Task.CompletedTask, default));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sha256:abc", "abc.tar.gz")] // crane, ko and kaniko
    [InlineData("./blobs/sha256/CONFIG", "blobs/sha256/LAYER.tar.gz")] // Bazel
    public async Task Finds_the_parts_of_an_image_under_any_name(string config, string layer)
    {
        byte[] packed = [0x1f, 0x8b, 8];
        config = config.Replace("CONFIG", BlobDigest.Of("{}"u8)[7..], StringComparison.Ordinal);
        layer = layer.Replace("LAYER", BlobDigest.Of(packed)[7..], StringComparison.Ordinal);
        using MemoryStream archive = new();
        await using (TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true))
        {
            await WriteAsync(tar, config, "{}");
            await tar.WriteEntryAsync(
                new PaxTarEntry(TarEntryType.RegularFile, layer) { DataStream = new MemoryStream(packed) });
            await WriteAsync(tar, "manifest.json", $$"""[{"Config":"{{config}}","Layers":["{{layer}}"]}]""");
        }

        List<string> blobs = [];
        await ReadAsync(archive, blobs);
        Assert.Contains($"config.v1+json\",\"digest\":\"{BlobDigest.Of("{}"u8)}", blobs[^1], StringComparison.Ordinal);
        Assert.Contains($"tar+gzip\",\"digest\":\"{BlobDigest.Of(packed)}", blobs[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Says_that_an_archive_ends_within_a_layer()
    {
        using MemoryStream archive = new();
        await using (TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true))
            await WriteAsync(tar, "a/layer.tar", new string('x', 9000));
        ImageFormatException error = await Assert.ThrowsAsync<ImageFormatException>(() => OciArchive.ReadAsync(
            new MemoryStream(archive.ToArray()[..5000]), (_, _, content) => content.CopyToAsync(Stream.Null), default));
        Assert.Contains("it is truncated", error.Message, StringComparison.Ordinal);
    }

    /// <summary>The other formats differ only in the program.</summary>
    [Fact]
    [Needs("xz")]
    public async Task Decompresses_xz()
    {
        byte[] hello = Convert.FromHexString(
            "fd377a585a000004e6d6b4460200210116000000742fe5a301000468656c6c6f"
                + "00000000b137b9dbe5da1e9b00011d05b82d80af1fb6f37d010000000004595a");
        await using Stream plain = await OciArchive.DecompressAsync(new MemoryStream(hello), default);
        Assert.Equal("hello", await new StreamReader(plain).ReadToEndAsync());
    }

    /// <summary>An archive of some megabytes, once compressed, could say so and take gigabytes.</summary>
    [Theory]
    [InlineData('x', "10000000000")] // 1 GiB
    [InlineData('g', "00010000001")] // 1 MiB and a byte
    [InlineData('L', "10000000000")]
    [InlineData('K', "\u0080")]
    public async Task Refuses_a_header_that_would_fill_the_memory(char type, string size)
    {
        byte[] header = new byte[1024];
        Encoding.Latin1.GetBytes("header").CopyTo(header, 0);
        Encoding.Latin1.GetBytes(size).CopyTo(header, 124);
        header[156] = (byte)type;
        ImageFormatException error = await Assert.ThrowsAsync<ImageFormatException>(
            () => OciArchive.ReadAsync(new MemoryStream(header), (_, _, _) => Task.CompletedTask, default));
        Assert.Equal("the archive has an entry header of more than 1 MiB", error.Message);
    }

    private static Task<ImageIndexDocument> ReadAsync(MemoryStream archive, List<string> blobs)
    {
        archive.Position = 0;
        return OciArchive.ReadAsync(archive, async (digest, size, content) =>
        {
            byte[] text = new byte[size];
            await content.ReadExactlyAsync(text);
            blobs.Add(digest + " " + Encoding.UTF8.GetString(text));
        }, default);
    }

    private static Task WriteAsync(TarWriter tar, string name, string text) =>
        tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text)) });
}
