using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Cluster.Agent.Runtime;
using Cluster.Build.Files;
using Cluster.Containers;
using Cluster.Containers.Archives;
using Cluster.Containers.Copies;
using Cluster.Containers.Images;
using Xunit;

namespace Cluster.UnitTests.Containers.Archives;

/// <summary>Archives that would fill the memory or the disk of whoever reads them.</summary>
public sealed class ArchiveReaderTests : IDisposable
{
    private const string TooLarge = "the archive has an entry header of more than 1 MiB";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Images_builds_and_copies_refuse_a_large_header_also_behind_the_first_entry()
    {
        byte[] archive = WithLargeSecondHeader();
        ImageFormatException image = await Assert.ThrowsAsync<ImageFormatException>(
            () => OciArchive.ReadAsync(new MemoryStream(archive), (_, _, _) => Task.CompletedTask, default));
        Assert.Equal(TooLarge, image.Message);

        foreach (byte[] content in (byte[][])[archive, Pack(archive)])
        {
            RuntimeException build = Assert.Throws<RuntimeException>(
                () => ArchiveTree.TryRead(new MemoryStream(content), _directory.Path, isOwned: true));
            Assert.EndsWith(TooLarge, build.Message, StringComparison.Ordinal);
        }

        Directory.CreateDirectory(_directory.File("etc"));
        using ContainerFiles files = new(Interop.OpenDirectoryPath(_directory.Path), mounts: null, absent: []);
        RuntimeException copy = await Assert.ThrowsAsync<RuntimeException>(() => files.WriteAsync("/", new MemoryStream(archive), default));
        Assert.EndsWith(TooLarge, copy.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Unpacks_no_more_than_there_is_room_for()
    {
        using MemoryStream file = new();
        DiskBudget.Fill(file, new MemoryStream(new byte[300_000]), 300_000);
        Assert.Equal(300_000, file.Length);
        Assert.Throws<RuntimeException>(() => DiskBudget.Fill(file, new MemoryStream(new byte[300_000]), 299_999));
        Assert.InRange(file.Length, 300_000, 599_999);
    }

    /// <summary>There are files that unpack to themselves.</summary>
    [Fact]
    public void Unpacks_once() =>
        Assert.Null(ArchiveTree.TryRead(new MemoryStream(Pack(Pack(WithLargeSecondHeader()))), _directory.Path, isOwned: true));

    /// <summary>A directory, and then a gigabyte about the next entry.</summary>
    private static byte[] WithLargeSecondHeader()
    {
        const int End = 1024;
        using MemoryStream archive = new();
        using (TarWriter tar = new(archive, TarEntryFormat.Ustar, leaveOpen: true)) tar.WriteEntry(new UstarTarEntry(TarEntryType.Directory, "etc"));
        byte[] header = new byte[1024];
        Encoding.ASCII.GetBytes("header").CopyTo(header, 0);
        Encoding.ASCII.GetBytes("10000000000").CopyTo(header, 124);
        header[156] = (byte)'x';
        return [.. archive.ToArray().AsSpan(..^End), .. header];
    }

    private static byte[] Pack(byte[] content)
    {
        using MemoryStream packed = new();
        using (GZipStream gzip = new(packed, CompressionLevel.Fastest, leaveOpen: true)) gzip.Write(content);
        return packed.ToArray();
    }
}
