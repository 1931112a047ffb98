using System.Formats.Tar;
using Cluster.DockerApi.Build.BuildKit;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Google.Protobuf;
using Grpc.Core;
using Xunit;
using Kind = Cluster.DockerApi.Build.BuildKit.Wire.Packet.Types.Kind;

namespace Cluster.UnitTests.Build;

/// <summary>The files of <c>--output type=local</c> on their way to buildx.</summary>
public sealed class FileSenderTests
{
    [Fact]
    public async Task Lists_files_in_the_order_of_a_walk_and_sends_those_that_are_requested()
    {
        Receiver client = new(new() { Kind = Kind.Request, Id = 3 }, new() { Kind = Kind.Request, Id = 1 },
            new() { Kind = Kind.Finish });
        await new FileSender(client, client).SendAsync(Archive(), CancellationToken.None);
        Assert.Equal(
            ["a 800001ED ", "a/empty 1ED ", "a/link 80001ED ../a.txt", "a.txt 1ED "],
            client.Sent.Take(4).Select(static packet => $"{packet.File.Path} {packet.File.Mode:X} {packet.File.Link}"));
        Assert.Equal(
            ["Stat 0 ", "Data 3 text", "Data 3 ", "Data 1 ", "Finish 0 "],
            client.Sent.Skip(4).Select(static packet => $"{packet.Kind} {packet.Id} {packet.Data.ToStringUtf8()}"));
    }

    [Theory]
    [InlineData((int)Kind.Error, "cannot write the files: disk full")]
    [InlineData((int)Kind.Request, "was not offered")]
    public async Task Fails_with_the_client(int kind, string reason)
    {
        Receiver client = new(new Packet { Kind = (Kind)kind, Id = 4, Data = ByteString.CopyFromUtf8("disk full") });
        RpcException e = await Assert.ThrowsAsync<RpcException>(
            () => new FileSender(client, client).SendAsync(Archive(), CancellationToken.None));
        Assert.Contains(reason, e.Status.Detail, StringComparison.Ordinal);
    }

    private static MemoryStream Archive()
    {
        MemoryStream archive = new();
        using (TarWriter tar = new(archive, leaveOpen: true))
        {
            PaxTarEntry[] entries =
            [
                new(TarEntryType.Directory, "./"),
                new(TarEntryType.RegularFile, "a.txt") { DataStream = new MemoryStream("text"u8.ToArray()) },
                new(TarEntryType.Directory, "a/"), new(TarEntryType.SymbolicLink, "a/link") { LinkName = "../a.txt" },
                new(TarEntryType.RegularFile, "a/empty"), new(TarEntryType.Fifo, "pipe"),
            ];
            foreach (PaxTarEntry entry in entries)
            {
                entry.Mode = (UnixFileMode)0b111_101_101;
                tar.WriteEntry(entry);
            }
        }

        archive.Position = 0;
        return archive;
    }

    private sealed class Receiver(params Packet[] requests) : IAsyncStreamReader<Packet>, IClientStreamWriter<Packet>
    {
        private int _next;

        public List<Packet> Sent { get; } = [];

        public Packet Current => requests[_next - 1];

        public WriteOptions? WriteOptions { get; set; }

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult(_next++ < requests.Length);

        public Task WriteAsync(Packet message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(Packet message, CancellationToken cancellationToken)
        {
            Sent.Add(message);
            return Task.CompletedTask;
        }

        public Task CompleteAsync() => Task.CompletedTask;
    }
}
