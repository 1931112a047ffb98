using System.Formats.Tar;
using Cluster.DockerApi.Build.BuildKit.Wire;
using Grpc.Core;
using Kind = Cluster.DockerApi.Build.BuildKit.Wire.Packet.Types.Kind;

namespace Cluster.DockerApi.Build.BuildKit;

/// <summary>
/// Receives files by BuildKit's file sync, and writes them as a tar archive. The client mixes the parts of files that
/// are requested together, so small files are collected in memory and a large one is requested alone.
/// </summary>
internal sealed class FileReceiver(IAsyncStreamReader<Packet> packets, IClientStreamWriter<Packet> requests)
{
    /// <summary>The client queues 128 requests, and stops reading when it has more.</summary>
    private const int BatchFiles = 100, BatchBytes = 4 << 20;

    /// <summary>Bits of a file mode of Go. The special files are devices, pipes, sockets and irregular files.</summary>
    private const uint Directory = 1u << 31, Link = 1 << 27,
        Special = (1 << 26) | (1 << 25) | (1 << 24) | (1 << 21) | (1 << 19),
        SetUser = 1 << 23, SetGroup = 1 << 22, Sticky = 1 << 20, Rights = 0b111_111_111;

    public async Task WriteAsync(Stream archive, CancellationToken ct)
    {
        List<FileStat> files = [];
        while ((await NextAsync(ct)).File is { } file) files.Add(file);
        await using TarWriter tar = new(archive, TarEntryFormat.Pax, leaveOpen: true);
        await tar.WriteEntryAsync(new PaxTarEntry(TarEntryType.Directory, "./"), ct); // no archive is empty
        for (int first = 0, end; first < files.Count; first = end)
        {
            long bytes = SizeOf(files[first]);
            for (end = first + 1; end < Math.Min(files.Count, first + BatchFiles); end++)
                if ((bytes += SizeOf(files[end])) > BatchBytes) break;
            if (SizeOf(files[first]) > BatchBytes) await WriteLargeAsync(tar, files[first], (uint)first, ct);
            else await WriteBatchAsync(tar, files[first..end], (uint)first, ct);
        }

        Task finishing = requests.WriteAsync(new Packet { Kind = Kind.Finish }, ct), finished = NextAsync(ct);
        bool isWritten = await Rpc.RequestParts.WriteUnlessAnsweredAsync(finishing, finished);
        await finished;
        if (isWritten) await requests.CompleteAsync();
    }

    private async Task WriteBatchAsync(TarWriter tar, List<FileStat> files, uint first, CancellationToken ct)
    {
        Dictionary<uint, MemoryStream> contents = [];
        for (uint i = 0; i < files.Count; i++)
        {
            if (SizeOf(files[(int)i]) == 0) continue;
            contents[first + i] = new MemoryStream();
            await requests.WriteAsync(new Packet { Kind = Kind.Request, Id = first + i }, ct);
        }

        for (int open = contents.Count; open > 0;)
        {
            Packet part = await NextAsync(ct);
            if (!contents.TryGetValue(part.Id, out MemoryStream? content))
                throw BuildOptions.Refusal("the client has sent a file that was not requested");
            FileStat file = files[(int)(part.Id - first)];
            await content.WriteAsync(part.Data.Memory, ct);
            if (content.Length > file.Size || (part.Data.IsEmpty && content.Length < file.Size)) throw Changed(file);
            if (part.Data.IsEmpty) (content.Position, open) = (0, open - 1);
        }

        foreach ((int index, FileStat file) in files.Index().Where(static file => (file.Item.Mode & Special) == 0))
            await tar.WriteEntryAsync(EntryOf(file, contents.GetValueOrDefault(first + (uint)index)), ct);
    }

    private async Task WriteLargeAsync(TarWriter tar, FileStat file, uint id, CancellationToken ct)
    {
        await requests.WriteAsync(new Packet { Kind = Kind.Request, Id = id }, ct);
        await using ArrivingFile content = new(this, file);
        await tar.WriteEntryAsync(EntryOf(file, content), ct);
    }

    private async Task<Packet> NextAsync(CancellationToken ct)
    {
        if (!await packets.MoveNext(ct)) throw BuildOptions.Refusal("the client has stopped sending its files");
        return packets.Current.Kind != Kind.Error ? packets.Current
            : throw BuildOptions.Refusal($"the client cannot read its files: {packets.Current.Data.ToStringUtf8()}");
    }

    private static TarEntryType TypeOf(FileStat file) => (file.Mode & Directory) != 0 ? TarEntryType.Directory
        : (file.Mode & Link) != 0 ? TarEntryType.SymbolicLink
        : file.Link.Length > 0 ? TarEntryType.HardLink : TarEntryType.RegularFile;

    private static long SizeOf(FileStat file) =>
        TypeOf(file) == TarEntryType.RegularFile && (file.Mode & Special) == 0 ? Math.Max(0, file.Size) : 0;

    private static PaxTarEntry EntryOf(FileStat file, Stream? content)
    {
        PaxTarEntry entry = new(TypeOf(file), file.Path)
        {
            ModificationTime =
                DateTimeOffset.UnixEpoch.AddTicks(Math.Max(0, file.ModifiedNanoseconds) / TimeSpan.NanosecondsPerTick),
            Mode = (UnixFileMode)(file.Mode & Rights)
                | ((file.Mode & SetUser) != 0 ? UnixFileMode.SetUser : 0)
                | ((file.Mode & SetGroup) != 0 ? UnixFileMode.SetGroup : 0)
                | ((file.Mode & Sticky) != 0 ? UnixFileMode.StickyBit : 0),
        };
        if (entry.EntryType is TarEntryType.SymbolicLink or TarEntryType.HardLink) entry.LinkName = file.Link;
        if (content is not null) entry.DataStream = content;
        return entry;
    }

    /// <summary>The client sends nothing of a file that it may not open.</summary>
    private static RpcException Changed(FileStat file) =>
        BuildOptions.Refusal($"the client cannot read {file.Path}, or the file has changed while it was sent");

    /// <summary>
    /// A file as it arrives. The tar writer takes the length only from a stream that claims it can seek.
    /// </summary>
    private sealed class ArrivingFile(FileReceiver receiver, FileStat file) : Stream
    {
        private ReadOnlyMemory<byte> _rest;
        private long _position;

        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => false;

        public override long Length => file.Size;

        public override long Position { get => _position; set => throw new NotSupportedException(); }

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (_rest.IsEmpty) _rest = (await receiver.NextAsync(cancellationToken)).Data.Memory;
            if (_position + _rest.Length > Length || (_rest.IsEmpty && _position < Length)) throw Changed(file);
            int count = Math.Min(buffer.Length, _rest.Length);
            _rest[..count].CopyTo(buffer);
            _rest = _rest[count..];
            _position += count;
            return count;
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Flush()
        {
        }
    }
}
