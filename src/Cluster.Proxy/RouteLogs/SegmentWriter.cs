using Microsoft.Win32.SafeHandles;

namespace Cluster.Proxy.RouteLogs;

/// <summary>
/// Appends entries to a <see cref="SegmentDirectory"/>, and deletes its oldest files. Two proxies write during an upgrade,
/// so each write holds a lock. A writer continues only its own file: nothing follows a write that a crash has cut off.
/// </summary>
internal sealed class SegmentWriter(SegmentDirectory directory)
{
    private const int MaxFiles = 1024;
    private const int FilesWhenFull = 16;

    private readonly int _maxBytes = SegmentDirectory.MaxBytesOf(directory.Kind);
    private Segment? _own;

    /// <exception cref="IOException">The disk has failed, or another proxy is writing.</exception>
    public void Append(ReadOnlySpan<byte> entries)
    {
        using SafeFileHandle turn = Lock();
        List<Segment> segments = directory.List();
        Segment last = segments.LastOrDefault();
        bool continues = last == _own && last.End - last.Start < _maxBytes / FilesWhenFull;
        long start = continues ? last.Start : last.End;
        ReadOnlySpan<byte> header = continues ? [] : SegmentDirectory.Header;
        long end = last.End + header.Length + entries.Length;
        MakeRoom(segments, end);

        using SafeFileHandle file = File.OpenHandle(
            directory.PathOf(start),
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.ReadWrite
        );
        long length = last.End - start;
        try
        {
            RandomAccess.Write(file, header, length);
            RandomAccess.Write(file, entries, length + header.Length);
        }
        catch (IOException)
        {
            // The caller tries the same entries again.
            RandomAccess.SetLength(file, length);
            throw;
        }

        _own = new(start, end);
    }

    private SafeFileHandle Lock()
    {
        // The last requests of a node that has left must not appear in its next cluster.
        if (!OperatingSystem.IsWindows() && Directory.Exists(directory.Parent))
        {
            Directory.CreateDirectory(
                directory.Location,
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );
        }

        return File.OpenHandle(
            Path.Combine(directory.Location, "lock"),
            FileMode.OpenOrCreate,
            FileAccess.Write,
            FileShare.None
        );
    }

    private void MakeRoom(List<Segment> segments, long end)
    {
        for (int index = 0; index < segments.Count - 1; index++)
        {
            bool fits = end - segments[index].Start <= _maxBytes && segments.Count - index < MaxFiles;
            if (fits)
            {
                return;
            }

            File.Delete(directory.PathOf(segments[index].Start));
        }
    }
}
