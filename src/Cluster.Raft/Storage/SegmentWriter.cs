using System.Buffers;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Raft.Storage;

/// <summary>
/// Writes the current segment. Records are buffered in memory and written in one call before a sync. A record's number
/// is its nonce, so each opening starts with a fresh key.
/// </summary>
internal sealed class SegmentWriter : IDisposable
{
    private const int FlushBytes = 4 << 20;
    private static readonly int SealBytes = Record.SizeOf(0);

    private readonly DiskFiles _disk;
    private readonly SafeFileHandle _file;
    private readonly AesGcm _key;
    private readonly long _length;
    private byte[] _buffer = new byte[64 << 10];
    private int _buffered;
    private long _written;
    private long _durable;
    private ulong _lastNumber;

    private SegmentWriter(DiskFiles disk, SafeFileHandle file, string path, ulong number, long length, long tail, ulong lastNumber, DataKey key)
    {
        (_disk, _file, Path, Number, _length, _written, _durable, _lastNumber) = (disk, file, path, number, length, tail, tail, lastNumber);
        DataKey = key;
        var salt = RandomNumberGenerator.GetBytes(Storage.DataKey.SaltBytes);
        _key = key.DeriveSegmentKey(salt);
        Append(RecordType.Epoch, salt);
    }

    public string Path { get; }

    public ulong Number { get; }

    /// <summary>The key that the whole segment is sealed under, as its header records.</summary>
    public DataKey DataKey { get; }

    /// <summary>The highest entry index in the segment.</summary>
    public ulong MaxIndex { get; set; }

    private long End => _written + _buffered;

    /// <summary>Reserves disk space for a new segment, without affecting the earlier segments.</summary>
    public static SafeFileHandle Reserve(DiskFiles disk, StoragePaths paths, ulong number, long length)
    {
        var unfinished = paths.Segment(number) + StoragePaths.Unfinished;
        var file = disk.Create(unfinished);
        try
        {
            disk.Allocate(file, length, unfinished);
            return file;
        }
        catch
        {
            file.Dispose();
            disk.Delete(unfinished);
            throw;
        }
    }

    /// <summary>Puts a new segment in place: with its first records, synced, and linked in the directory.</summary>
    /// <param name="disk">The disk operations.</param>
    /// <param name="paths">The storage's paths.</param>
    /// <param name="number">The segment's number.</param>
    /// <param name="identity">The storage's identity.</param>
    /// <param name="key">The key that seals it.</param>
    /// <param name="file">The file from <see cref="Reserve"/>.</param>
    /// <param name="length">The reserved length, which must fit the first records.</param>
    /// <param name="head">The first records.</param>
    public static SegmentWriter Create(
        DiskFiles disk, StoragePaths paths, ulong number, StorageIdentity identity, DataKey key, SafeFileHandle file, long length,
        ReadOnlySpan<byte> head)
    {
        var path = paths.Segment(number);
        var unfinished = path + StoragePaths.Unfinished;
        try
        {
            Span<byte> header = stackalloc byte[FileHeader.Length];
            FileHeader.Write(header, FileHeader.SegmentMagic, identity, number, key);
            disk.Write(file, header, 0);
            var writer = new SegmentWriter(disk, file, path, number, length, FileHeader.Length, 0, key);
            writer.Append(RecordType.Batch, head);
            writer.Flush();
            disk.Sync(file, unfinished);
            disk.Rename(unfinished, path);
            disk.SyncDirectory(paths.Directory);
            writer._durable = writer._written;
            return writer;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Continues a segment after its tail. Data that the last process may not have synced is rewritten, the space after
    /// the tail is zeroed, and both are synced before anything is appended.
    /// </summary>
    public static SegmentWriter Reopen(DiskFiles disk, SegmentScan scan, ReadOnlySpan<byte> content, DataKey key)
    {
        var file = File.OpenHandle(scan.Path, FileMode.Open, FileAccess.ReadWrite, FileShare.Read | FileShare.Delete);
        try
        {
            // A new epoch and the seal must fit, however full the segment was when the last process exited.
            var length = Math.Max(content.Length, scan.Tail + Record.SizeOf(Storage.DataKey.SaltBytes) + SealBytes);
            if (RandomAccess.GetLength(file) < length) disk.Allocate(file, length, scan.Path);
            disk.Write(file, content[(int)scan.KnownDurable..(int)scan.Tail], scan.KnownDurable);
            ZeroBehind(disk, file, content, (int)scan.Tail);
            disk.Sync(file, scan.Path);
            return new SegmentWriter(disk, file, scan.Path, scan.Number, length, scan.Tail, scan.LastNumber, key) { MaxIndex = scan.MaxIndex };
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns the minimum length of a segment with these first records.</summary>
    public static long LengthWith(int headBytes) =>
        FileHeader.Length + Record.SizeOf(Storage.DataKey.SaltBytes) + Record.SizeOf(headBytes) + SealBytes;

    /// <summary>Returns whether a record with this payload fits, along with the seal after it.</summary>
    public bool Fits(int payloadBytes) => End + Record.SizeOf(payloadBytes) + SealBytes <= _length;

    public void Append(RecordType type, ReadOnlySpan<byte> payload)
    {
        var size = Record.SizeOf(payload.Length);
        Invariant.Check(End + size <= _length);
        if (_buffered > 0 && _buffered + size > FlushBytes) Flush();
        if (_buffered + size > _buffer.Length)
            Array.Resize(ref _buffer, (int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)(_buffered + size)));
        var target = _buffer.AsSpan(_buffered, size);
        target.Clear();
        Record.Write(target, type, payload, new RecordHeader(type, payload.Length, _durable, ++_lastNumber), _key);
        _buffered += size;
    }

    public void Sync()
    {
        Flush();
        _disk.DataSync(_file, Path);
        _durable = _written;
    }

    public void Seal()
    {
        Append(RecordType.Seal, []);
        Sync();
    }

    public void Dispose()
    {
        _key.Dispose();
        _file.Dispose();
    }

    private static void ZeroBehind(DiskFiles disk, SafeFileHandle file, ReadOnlySpan<byte> content, int tail)
    {
        const int Block = 4096;
        var zeros = ArrayPool<byte>.Shared.Rent(Block);
        zeros.AsSpan(0, Block).Clear();
        for (var from = tail; from < content.Length;)
        {
            var to = Math.Min(content.Length, ((from / Block) + 1) * Block);
            if (content[from..to].ContainsAnyExcept((byte)0)) disk.Write(file, zeros.AsSpan(0, to - from), from);
            from = to;
        }

        ArrayPool<byte>.Shared.Return(zeros);
    }

    private void Flush()
    {
        if (_buffered == 0) return;
        _disk.Write(_file, _buffer.AsSpan(0, _buffered), _written);
        _written += _buffered;
        _buffered = 0;
    }
}
