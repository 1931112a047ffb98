using Cluster.Volumes.Snapshots;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Transfer;

/// <summary>Reads the data of a transfer: the number of data bytes, and then the ranges of one file after another.</summary>
internal sealed class RangeReader
{
    private readonly BinaryReader _reader;
    private readonly Action<long, long> _progress;
    private readonly byte[] _buffer = new byte[FileRanges.ChunkBytes];
    private readonly long _total;
    private long _done;

    private RangeReader(BinaryReader reader, Action<long, long> progress, long total)
    {
        _reader = reader;
        _progress = progress;
        _total = total;
    }

    /// <param name="reader">The stream, after its header.</param>
    /// <param name="progress">Gets the data bytes received and expected, first with none received.</param>
    public static RangeReader Begin(BinaryReader reader, Action<long, long> progress)
    {
        long total = reader.ReadInt64();
        progress(0, total);
        return new RangeReader(reader, progress, total);
    }

    /// <summary>Writes the ranges of the next file, and returns them.</summary>
    public List<FileRange> Patch(SafeFileHandle file, long size, CancellationToken ct)
    {
        RandomAccess.SetLength(file, size);
        List<FileRange> ranges = [];
        for (int count = _reader.ReadInt32(); count > 0; count--)
        {
            FileRange range = new(_reader.ReadInt64(), _reader.ReadInt64(), _reader.ReadBoolean());
            bool isInside = range is { Offset: >= 0, Length: > 0 } && range.Length <= size - range.Offset;
            Manifest.Require(isInside, "a range lies outside its file");
            ranges.Add(range);
            if (range.IsHole)
            {
                FileRanges.Clear(file, range.Offset, range.Length);
            }
            else
            {
                Write(file, range, ct);
            }
        }

        return ranges;
    }

    public void End()
    {
        bool isComplete = _done == _total && _reader.BaseStream.ReadByte() < 0;
        Manifest.Require(isComplete, "its length differs from the announced length");
        _progress(_done, _total);
    }

    private void Write(SafeFileHandle file, FileRange range, CancellationToken ct)
    {
        for (long at = range.Offset; at < range.End; at += _buffer.Length)
        {
            ct.ThrowIfCancellationRequested();
            Span<byte> chunk = _buffer.AsSpan(0, (int)Math.Min(_buffer.Length, range.End - at));
            _reader.BaseStream.ReadExactly(chunk);
            RandomAccess.Write(file, chunk, at);

            long before = _done;
            _done += chunk.Length;
            if (_done / _buffer.Length > before / _buffer.Length)
            {
                _progress(_done, _total);
            }
        }
    }
}
