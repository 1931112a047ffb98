using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Api.Storage;
using Google.Protobuf;

namespace Cluster.Backups;

/// <summary>
/// Checks a backup as its bytes stream by, and reports at the end whether it is complete and what it contains.
/// </summary>
internal sealed class BackupCheck(string path) : IDisposable
{
    private const int MaxHeaderBytes = 64 << 10;

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly MemoryStream _beginning = new();

    /// <summary>
    /// The last bytes seen so far. At the end of the file they are the checksum of all earlier bytes.
    /// </summary>
    private readonly byte[] _last = new byte[SnapshotFormat.ChecksumBytes];

    private int _held;

    private static int HeaderAt => SnapshotFormat.Magic.Length + SnapshotFormat.LengthBytes;

    public static CliException Damaged(string path, string why) => new($"the backup {path} is damaged: {why}");

    public void Dispose() => _hash.Dispose();

    public void Add(ReadOnlySpan<byte> part)
    {
        _beginning.Write(part[..Math.Min(part.Length, HeaderAt + MaxHeaderBytes - (int)_beginning.Length)]);
        int before = Math.Max(0, _held + part.Length - _last.Length), beforeHeld = Math.Min(before, _held);
        _hash.AppendData(_last.AsSpan(0, beforeHeld));
        _hash.AppendData(part[..(before - beforeHeld)]);
        _last.AsSpan(beforeHeld, _held - beforeHeld).CopyTo(_last);
        part[(before - beforeHeld)..].CopyTo(_last.AsSpan(_held - beforeHeld));
        _held += part.Length - before;
    }

    public SnapshotHeader End()
    {
        ReadOnlySpan<byte> beginning = _beginning.GetBuffer().AsSpan(0, (int)_beginning.Length);
        if (beginning.Length < HeaderAt + _last.Length) throw Damaged(path, "it is truncated");
        if (!beginning.StartsWith(SnapshotFormat.Magic)) throw new CliException($"{path} is not a cluster backup");
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(beginning[SnapshotFormat.Magic.Length..]);
        if (length > beginning.Length - HeaderAt) throw Damaged(path, "it is truncated");
        if (!_hash.GetHashAndReset().AsSpan().SequenceEqual(_last)) throw Damaged(path, "its checksum is wrong");
        try
        {
            return SnapshotHeader.Parser.ParseFrom(beginning.Slice(HeaderAt, (int)length));
        }
        catch (InvalidProtocolBufferException)
        {
            throw Damaged(path, "its header cannot be read");
        }
    }
}
