using System.Formats.Tar;
using Cluster.Containers.Images;

namespace Cluster.Containers.Archives;

/// <summary>
/// Reads the entries of an untrusted tar archive. All such archives go through this class, because
/// <see cref="TarReader"/> alone loads an entry's extended headers into memory whatever their size.
/// </summary>
internal sealed class ArchiveReader : IDisposable, IAsyncDisposable
{
    /// <summary>
    /// The limit for the extended headers of all entries together, for callers that keep the entries.
    /// </summary>
    private const long MaxBytesAboutAll = 128 << 20;

    private readonly Stream _archive;
    private readonly TarHeaderLimit? _limited;
    private readonly TarReader _reader;
    private long _bytesAboutAll;

    /// <param name="archive">The archive, which is left open.</param>
    public ArchiveReader(Stream archive)
    {
        _archive = archive;
        _limited = archive.CanSeek ? null : new TarHeaderLimit(archive);
        _reader = new TarReader(_limited ?? archive, leaveOpen: true);
    }

    /// <summary>
    /// Returns the next entry of a seekable archive, or null at the end. Entry contents stay readable while the archive
    /// is open.
    /// </summary>
    public TarEntry? Next()
    {
        _bytesAboutAll += TarHeaderLimit.Check(_archive);
        return _bytesAboutAll <= MaxBytesAboutAll
            ? _reader.GetNextEntry()
            : throw new ImageFormatException($"the archive has headers of more than {MaxBytesAboutAll >> 20} MiB in total");
    }

    /// <summary>
    /// Returns the next entry, or null at the end. Read an entry's content before requesting the next entry.
    /// </summary>
    public async ValueTask<TarEntry?> NextAsync(CancellationToken ct)
    {
        if (_limited is null) return Next();
        TarEntry? entry = await _reader.GetNextEntryAsync(copyData: false, ct);
        _limited.FollowedBy(entry?.DataStream?.Length ?? 0);
        return entry;
    }

    public void Dispose() => _reader.Dispose();

    public ValueTask DisposeAsync() => _reader.DisposeAsync();
}
