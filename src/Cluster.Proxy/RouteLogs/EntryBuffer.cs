using System.Buffers;
using System.Buffers.Binary;
using Google.Protobuf;

namespace Cluster.Proxy.RouteLogs;

/// <summary>
/// The encoded entries of one kind that wait for the disk. Any thread adds to one buffer while a single thread writes the
/// other. When the disk does not keep up, entries are dropped, and their number is stored in their place.
/// </summary>
internal sealed class EntryBuffer(SegmentDirectory directory, TimeProvider time)
{
    private const int FirstBytes = 16 << 10;
    private const int DropCountBytes = 64;

    private readonly Lock _lock = new();
    private readonly SegmentWriter _files = new(directory);
    private readonly int _maxBytes = (SegmentDirectory.MaxBytesOf(directory.Kind) / 16) - DropCountBytes;
    private ArrayBufferWriter<byte> _filling = new(FirstBytes);
    private ArrayBufferWriter<byte> _writing = new(FirstBytes);
    private long _dropped;

    /// <summary>Sets the entry's time. Returns true for the first entry since the last flush.</summary>
    public bool Add(V1.RouteLogEntry entry)
    {
        // Any time but zero has the same size. The real one is read under the lock, which keeps entries in order.
        entry.AtTicks = 1;
        int size = entry.CalculateSize();
        lock (_lock)
        {
            int used = _filling.WrittenCount;
            if (used + size > _maxBytes)
            {
                _dropped++;
                return false;
            }

            Encode(entry, size);
            return used == 0;
        }
    }

    /// <summary>Blocks. After an exception, the next call writes the same entries.</summary>
    public void Flush()
    {
        Write();
        lock (_lock)
        {
            if (_dropped > 0)
            {
                V1.RouteLogEntry count = new() { AtTicks = 1, Dropped = _dropped };
                Encode(count, count.CalculateSize());
                _dropped = 0;
            }

            (_filling, _writing) = (_writing, _filling);
        }

        Write();
    }

    private void Write()
    {
        if (_writing.WrittenCount > 0)
        {
            _files.Append(_writing.WrittenSpan);
            _writing.ResetWrittenCount();
        }
    }

    private void Encode(V1.RouteLogEntry entry, int size)
    {
        entry.AtTicks = time.GetUtcNow().UtcTicks;
        Span<byte> room = _filling.GetSpan(SegmentDirectory.LengthBytes + size);
        BinaryPrimitives.WriteUInt16LittleEndian(room, checked((ushort)size));
        entry.WriteTo(room.Slice(SegmentDirectory.LengthBytes, size));
        _filling.Advance(SegmentDirectory.LengthBytes + size);
    }
}
