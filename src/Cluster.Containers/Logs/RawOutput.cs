using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Logs;

/// <summary>
/// The file that the shim appends a container's output to. The blocks of collected output are freed, while the file
/// keeps its size.
/// </summary>
internal sealed class RawOutput : IDisposable
{
    private const long BlockBytes = 4096;
    private const long FreeAtLeastBytes = 256 * 1024;

    private readonly SafeFileHandle _file;
    private long _freedUpTo;
    private bool _canFree = true;

    public RawOutput(string path, long position)
    {
        _file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        _freedUpTo = position / BlockBytes * BlockBytes;
    }

    public long Length => RandomAccess.GetLength(_file);

    public int Read(Span<byte> target, long position) => RandomAccess.Read(_file, target, position);

    /// <summary>
    /// Returns the start of the first line after this position, or the position itself if no line ends soon.
    /// </summary>
    public long LineAfter(long position)
    {
        byte[] start = new byte[LogRecord.MaxLineBytes];
        return position + start.AsSpan(0, Read(start, position)).IndexOf((byte)'\n') + 1;
    }

    public void Free(long position)
    {
        long end = position / BlockBytes * BlockBytes;
        if (!_canFree || end - _freedUpTo < FreeAtLeastBytes) return;
        if (Interop.TryFreeBlocks(_file, _freedUpTo, end - _freedUpTo) is { } isFree) (_canFree, _freedUpTo) = (isFree, end);
    }

    public void Dispose() => _file.Dispose();
}
