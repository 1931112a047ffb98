using Cluster.Volumes.Checksums;
using Cluster.Volumes.Transfer;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cluster.UnitTests.Volumes;

public sealed class ContentChecksumTests : IDisposable
{
    private const int Block = 8 << 10;

    private static readonly CancellationToken None = CancellationToken.None;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("checksums-");
    private int _files;

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void Keeps_the_value_that_manifests_store() =>
        Assert.Equal(0xC9A546B413D1EC49UL, ChecksumOf("good-data\n"u8.ToArray()));

    [Fact]
    public void Differs_when_blocks_change_places()
    {
        byte[] ones = [.. Enumerable.Repeat((byte)1, Block)];
        byte[] twos = [.. Enumerable.Repeat((byte)2, Block)];

        Assert.NotEqual(ChecksumOf([.. ones, .. twos]), ChecksumOf([.. twos, .. ones]));
    }

    [Fact]
    public void Takes_a_hole_for_zeros()
    {
        byte[] dense = new byte[5 << 20];
        dense[3_000_001] = 7;
        using SafeFileHandle sparse = Create([]);
        RandomAccess.SetLength(sparse, dense.Length);
        RandomAccess.Write(sparse, [7], 3_000_001);

        Assert.Equal(ChecksumOf(dense), ContentChecksum.Of(sparse, None));
    }

    [Fact]
    public void Derives_what_a_full_read_gives()
    {
        Random random = new(55);
        for (int round = 0; round < 40; round++)
        {
            byte[] before = new byte[random.Next(1, 3 << 20)];
            random.NextBytes(before);
            byte[] after = [.. before];
            Array.Resize(ref after, round % 3 == 0 ? before.Length : random.Next(1, 3 << 20));
            List<FileRange> changes = [];
            for (int write = 0; write < 20; write++)
            {
                int offset = random.Next(after.Length);
                int length = random.Next(1, Math.Min(3 * Block, after.Length - offset) + 1);
                random.NextBytes(after.AsSpan(offset, length));
                changes.Add(new FileRange(offset, length, IsHole: false));
            }

            using SafeFileHandle former = Create(before);
            using SafeFileHandle file = Create(after);
            ulong derived = ContentChecksum.Derive(file, former, ContentChecksum.Of(former, None), changes, None);
            Assert.Equal(ContentChecksum.Of(file, None), derived);
        }
    }

    private ulong ChecksumOf(byte[] bytes)
    {
        using SafeFileHandle file = Create(bytes);
        return ContentChecksum.Of(file, None);
    }

    private SafeFileHandle Create(byte[] bytes)
    {
        string path = Path.Combine(_directory.FullName, FormattableString.Invariant($"{++_files}"));
        SafeFileHandle file = File.OpenHandle(
            path,
            FileMode.CreateNew,
            FileAccess.ReadWrite,
            options: FileOptions.DeleteOnClose
        );
        RandomAccess.Write(file, bytes, 0);
        return file;
    }
}
