using System.Buffers.Binary;
using Google.Protobuf;

namespace Cluster.Proxy.RouteLogs;

/// <summary>Reads the entries of a <see cref="SegmentDirectory"/> in order, while proxies append and delete. It blocks.</summary>
internal sealed class EntryCursor(SegmentDirectory directory) : IDisposable
{
    private const int ReadBytes = 32 << 10;

    private readonly byte[] _bytes = new byte[ushort.MaxValue];
    private FileStream? _file;
    private int _index;

    public V1.RouteLogKind Kind => directory.Kind;

    /// <summary>The files at the last <see cref="Refresh"/>. Reading ends with them, however fast the log grows.</summary>
    public List<Segment> Segments { get; private set; } = directory.List();

    /// <summary>Where the next entry begins.</summary>
    public long Offset { get; private set; }

    /// <summary>Set when entries were deleted before they were read.</summary>
    public bool HasMissed { get; set; }

    /// <summary>Set when the rest of a file was skipped.</summary>
    public bool HasSkipped { get; set; }

    public void Refresh()
    {
        Segments = directory.List();

        // If the log has shrunk, somebody has deleted it.
        Segment last = Segments.LastOrDefault();
        Seek(Offset <= last.End ? Offset : last.Start);
    }

    /// <param name="offset">The start of an entry or a file.</param>
    public void Seek(long offset)
    {
        Dispose();
        Offset = offset;
        _index = 0;
    }

    /// <summary>Returns null at the end.</summary>
    public V1.RouteLogEntry? Read()
    {
        for (; _index < Segments.Count; _index++)
        {
            Segment segment = Segments[_index];
            HasMissed |= Offset < segment.Start;
            Offset = Math.Max(Offset, segment.Start);
            if (Offset < segment.End && TryRead(segment) is { } entry)
            {
                return entry;
            }

            Dispose();
        }

        return null;
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private V1.RouteLogEntry? TryRead(Segment segment)
    {
        try
        {
            return Read(segment);
        }
        catch (EndOfStreamException) when (segment == Segments[^1])
        {
            // A proxy is writing the rest.
            return null;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            HasMissed = true;
        }
        catch (Exception e) when (e is EndOfStreamException or InvalidProtocolBufferException or InvalidDataException)
        {
            HasSkipped = true;
        }

        Offset = segment.End;
        return null;
    }

    private V1.RouteLogEntry Read(Segment segment)
    {
        if (_file is null)
        {
            _file = new(
                directory.PathOf(segment.Start),
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete,
                ReadBytes
            );
            if (!Take(SegmentDirectory.Header.Length).SequenceEqual(SegmentDirectory.Header))
            {
                throw new InvalidDataException("unknown format");
            }

            _file.Position = Math.Max(_file.Position, Offset - segment.Start);
        }

        int length = BinaryPrimitives.ReadUInt16LittleEndian(Take(SegmentDirectory.LengthBytes));
        V1.RouteLogEntry entry = V1.RouteLogEntry.Parser.ParseFrom(Take(length));

        // A power failure can leave zeros, which are a valid message.
        if (entry.AtTicks <= 0 || entry.AtTicks > DateTime.MaxValue.Ticks)
        {
            throw new InvalidDataException("no time");
        }

        Offset = segment.Start + _file.Position;
        entry.Kind = Kind;
        entry.NextOffset = Offset;
        return entry;
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        _file!.ReadExactly(_bytes, 0, count);
        return _bytes.AsSpan(0, count);
    }
}
