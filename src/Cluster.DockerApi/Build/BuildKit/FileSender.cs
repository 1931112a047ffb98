using System.Formats.Tar;
using System.Text;
using System.Threading.Channels;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Cluster.DockerApi.Containers;
using Google.Protobuf;
using Grpc.Core;
using Kind = Cluster.DockerApi.Build.BuildKit.Wire.Packet.Types.Kind;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>
/// Sends the files of a tar archive by BuildKit's file sync: first their list, then the content of each file that the
/// client requests. Devices and pipes are left out.
/// </summary>
internal sealed class FileSender(IAsyncStreamReader<Packet> requests, IClientStreamWriter<Packet> packets)
{
    private const int PartBytes = 32 << 10;

    /// <summary>The types of stat(2).</summary>
    private const uint DirectoryType = 0x4000, LinkType = 0xA000;

    /// <param name="archive">Must be able to seek, and must list the directories of its files.</param>
    public async Task SendAsync(Stream archive, CancellationToken ct)
    {
        TarEntry[] files = await ListAsync(archive, ct);

        // The client requests files while the list still arrives, and each at most once.
        Channel<uint> wanted = Channel.CreateBounded<uint>(files.Length + 1);
        Task listening = ListenAsync(files.Length, wanted.Writer, ct), writing = WriteAsync(files, wanted.Reader, ct);
        await Rpc.RequestParts.WriteUnlessAnsweredAsync(writing, listening);
        await listening;
        await writing;
        await packets.WriteAsync(new Packet { Kind = Kind.Finish }, ct);
        await packets.CompleteAsync();
        await requests.MoveNext(ct); // the status tells whether all files were written
    }

    private async Task WriteAsync(TarEntry[] files, ChannelReader<uint> wanted, CancellationToken ct)
    {
        foreach (TarEntry file in files) await packets.WriteAsync(new Packet { File = StatOf(file) }, ct);
        await packets.WriteAsync(new Packet(), ct);
        byte[] part = new byte[PartBytes];
        await foreach (uint id in wanted.ReadAllAsync(ct))
        {
            while (files[id].DataStream is { } content && await content.ReadAsync(part, ct) is > 0 and var count)
            {
                ByteString data = ByteString.CopyFrom(part, 0, count);
                await packets.WriteAsync(new Packet { Kind = Kind.Data, Id = id, Data = data }, ct);
            }

            await packets.WriteAsync(new Packet { Kind = Kind.Data, Id = id }, ct);
        }
    }

    /// <summary>Ends when the client has all files that it wants.</summary>
    private async Task ListenAsync(int count, ChannelWriter<uint> wanted, CancellationToken ct)
    {
        try
        {
            while (await requests.MoveNext(ct))
            {
                Packet request = requests.Current;
                if (request.Kind == Kind.Finish) return;
                if (request.Kind == Kind.Error)
                    throw BuildOptions.Refusal($"the client cannot write the files: {request.Data.ToStringUtf8()}");
                if (request.Id >= count || !wanted.TryWrite(request.Id))
                    throw BuildOptions.Refusal("the client has requested a file that was not offered");
            }

            throw BuildOptions.Refusal("the client has stopped receiving the files");
        }
        finally
        {
            wanted.Complete();
        }
    }

    /// <summary>The client needs the order of a walk: by the bytes of names, a directory before its files.</summary>
    private static async Task<TarEntry[]> ListAsync(Stream archive, CancellationToken ct)
    {
        List<TarEntry> files = [];
        await using TarReader tar = new(archive, leaveOpen: true);
        while (await tar.GetNextEntryAsync(copyData: false, ct) is { } entry)
        {
            if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.Directory or TarEntryType.SymbolicLink
                && PathOf(entry) != ".") files.Add(entry);
        }

        return
        [
            .. files.OrderBy(
                static file => Encoding.UTF8.GetBytes(PathOf(file).Replace('/', '\0')),
                Comparer<byte[]>.Create(static (a, b) => a.AsSpan().SequenceCompareTo(b))),
        ];
    }

    private static string PathOf(TarEntry file) => file.Name.TrimEnd('/');

    private static FileStat StatOf(TarEntry file) => new()
    {
        Path = PathOf(file),
        Mode = GoFileMode.Of((uint)file.Mode | file.EntryType switch
        {
            TarEntryType.Directory => DirectoryType,
            TarEntryType.SymbolicLink => LinkType,
            _ => 0,
        }),
        Size = file.Length,
        ModifiedNanoseconds = (file.ModificationTime - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick,
        Link = file.LinkName,
    };
}
