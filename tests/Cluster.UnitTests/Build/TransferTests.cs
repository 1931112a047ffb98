using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;
using Cluster.Agent.Build.Transfer;
using Cluster.Agent.Runtime;
using Cluster.Api.Calls;
using Cluster.Api.V1;
using Cluster.Cli.Build;
using Cluster.Cli.Build.Transfer;
using Cluster.Client.Build.Transfer;
using Cluster.Client.CommandLine;
using Google.Protobuf;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Build;

/// <summary>The parts of a transfer, without a connection.</summary>
public sealed class TransferTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("transfer-").FullName;
    private readonly SettableClock _clock = new();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("../etc/passwd")]
    [InlineData("a/../../b")]
    [InlineData("/etc/passwd")]
    [InlineData("")]
    public Task Refuses_a_path_outside_the_context(string path) =>
        AssertRefusedAsync("is not inside the build context", Messages([FileOf(path, size: 0)]));

    [Fact]
    public async Task Refuses_content_that_does_not_match_its_hash()
    {
        TransferChunk chunk = ChunkOf("true"u8.ToArray());
        await AssertRefusedAsync(
            "does not match its hash",
            Messages([FileOf("a", 4), new() { Chunk = chunk }], "fake")
        );
        Assert.False(NewCache().TryRead(chunk.Sha256.Span, new byte[4]));
    }

    [Theory]
    [InlineData(3, "text", "a has more than its 3 bytes")]
    [InlineData(5, "text", "does not fit the size of 'a'")]
    [InlineData(4, "te", "less data than was asked for")]
    [InlineData(4, "text and more", "more data than was asked for")]
    public Task Refuses_content_of_the_wrong_size(int size, string sent, string error) =>
        AssertRefusedAsync(error, Messages([FileOf("a", size), new() { Chunk = ChunkOf("text"u8.ToArray()) }], sent));

    [Fact]
    public Task Refuses_an_offer_that_is_too_large_for_memory()
    {
        IEnumerable<TransferChunk> chunks = Enumerable
            .Range(0, 9)
            .Select(static i => new TransferChunk(ChunkOf([(byte)i])) { Size = TransferLimits.MaxChunkBytes });
        return AssertRefusedAsync(
            "an offer has more than",
            Messages(chunks.Select(static chunk => new TransferItem { Chunk = chunk }))
        );
    }

    [Fact]
    public Task Refuses_a_transfer_without_its_end() =>
        AssertRefusedAsync("an offer is missing", Messages([FileOf("a", size: 0)])[..^1]);

    [Fact]
    public void Encodes_numbers_that_do_not_fit_a_tar_header()
    {
        const long Size = 9L << 30;
        TransferFile file = new()
        {
            Path = "a",
            Mode = FileTypes.Regular,
            Size = Size,
            User = 1_500_000_000,
        };
        using FileStream archive = File.Create(Path.Combine(_directory, "sparse.tar"));
        archive.Write(TarHeader.Of(file));
        archive.SetLength(archive.Length + Size + 1024);
        archive.Position = 0;

        using TarReader reader = new(archive);
        TarEntry entry = reader.GetNextEntry()!;

        Assert.Equal(Size, entry.Length);
        Assert.Equal(1_500_000_000, entry.Uid);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3 << 20)]
    public void Fails_when_a_file_changes_while_it_is_read(int newLength)
    {
        string path = Path.Combine(_directory, "database");
        File.WriteAllBytes(path, RemoteClient.RandomBytes(3 << 20));
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch);
        BuildContext context = new(_directory, "Dockerfile");

        CliException error = Assert.Throws<CliException>(() =>
        {
            foreach (ContentPart part in ContextReader.Read(context, context.List()).Skip(1))
            {
                File.WriteAllBytes(path, new byte[newLength]);
            }
        });

        Assert.StartsWith($"{path} changed while it was read", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cache_removes_the_least_recently_used_chunks_when_it_is_full()
    {
        FileCache cache = NewCache(maxBytes: 10 * 4096);
        byte[][] chunks = [.. Enumerable.Range(0, 30).Select(static i => RemoteClient.RandomBytes(4096, seed: i))];
        foreach (byte[] chunk in chunks)
        {
            cache.Write(SHA256.HashData(chunk), chunk);
            await cache.EnforceLimitAsync(CancellationToken.None);
            _clock.Now += TimeSpan.FromHours(1);
            Assert.True(Has(cache, chunks[0]));
            Assert.InRange(Directory.GetFiles(_directory, "*", SearchOption.AllDirectories).Length, 1, 10);
        }

        Assert.True(Has(cache, chunks[^1]));
        Assert.False(Has(cache, chunks[1]));
    }

    [Fact]
    public async Task The_cache_removes_chunks_that_were_not_used_since_a_time()
    {
        FileCache cache = NewCache();
        cache.Write(SHA256.HashData("old"u8), "old"u8);
        _clock.Now += TimeSpan.FromDays(8);
        cache.Write(SHA256.HashData("new"u8), "new"u8);

        await cache.PruneAsync(_clock.Now - TimeSpan.FromDays(7), CancellationToken.None);

        Assert.False(Has(cache, "old"u8));
        Assert.True(Has(cache, "new"u8));
    }

    [Theory]
    [InlineData(true, "\r\e[2KSending: 2kB sent, 3kB checked\r\e[2K")]
    [InlineData(false, "Sending: 2kB sent, 3kB checked\n")]
    public void Progress_is_redrawn_only_on_a_terminal(bool isTerminal, string expected)
    {
        using StringWriter error = new();
        CliContext context = new()
        {
            RawOutput = TextWriter.Null,
            RawError = error,
            IsTerminal = isTerminal,
            Time = _clock,
        };
        using TransferProgress progress = new(context, "m1:2377", isQuiet: false);

        progress.AddChecked(filesSoFar: 0, bytes: 3000);
        progress.AddSent(1000);
        _clock.Now += TimeSpan.FromSeconds(5);
        progress.AddSent(1000);
        progress.AddSent(1000);
        progress.EndArchive();

        Assert.Equal(expected + "Sent 3kB to manager m1:2377 for an archive of 3kB\n", error.ToString());
    }

    private FileCache NewCache(long maxBytes = 1 << 30) => new(_directory, _clock, maxBytes);

    private static bool Has(FileCache cache, ReadOnlySpan<byte> chunk) =>
        cache.TryRead(SHA256.HashData(chunk), new byte[chunk.Length]);

    private static TransferItem FileOf(string path, int size) =>
        new()
        {
            File = new TransferFile
            {
                Path = path,
                Mode = FileTypes.Regular,
                Size = size,
            },
        };

    private static TransferChunk ChunkOf(byte[] content) =>
        new() { Sha256 = ByteString.CopyFrom(SHA256.HashData(content)), Size = content.Length };

    /// <summary>Returns the messages of a transfer of one page to an empty cache.</summary>
    private static TransferRequest[] Messages(IEnumerable<TransferItem> items, params string[] data)
    {
        byte[] page = new TransferPage { Items = { items } }.ToByteArray();
        return
        [
            new() { Offer = new TransferOffer { Pages = { ChunkOf(page) } } },
            new() { Data = ByteString.CopyFrom(page) },
            .. data.Select(static text => new TransferRequest { Data = ByteString.CopyFrom(text, Encoding.UTF8) }),
            new() { Offer = new TransferOffer() },
        ];
    }

    private async Task AssertRefusedAsync(string expected, TransferRequest[] messages)
    {
        Queue<TransferRequest> unread = new(messages);
        TransferReceiver receiver = new(
            NewCache(),
            _ => Task.FromResult(unread.TryDequeue(out TransferRequest? next) ? next : null),
            static _ => Task.CompletedTask
        );
        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() =>
            receiver.ReceiveAsync(Stream.Null, CancellationToken.None)
        );
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private sealed class SettableClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch.AddYears(50);

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override DateTimeOffset GetUtcNow() => Now;

        public override long GetTimestamp() => Now.UtcTicks;
    }
}
