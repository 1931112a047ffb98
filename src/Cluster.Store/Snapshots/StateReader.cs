using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Cluster.Api.Codec;
using Cluster.Api.Storage;
using Cluster.Store.Kinds;
using Cluster.Store.Rows;
using Google.Protobuf;

namespace Cluster.Store.Snapshots;

/// <summary>
/// Reads a state that <see cref="StateWriter"/> wrote. It is all or nothing: a state is returned only after its
/// checksum is verified.
/// </summary>
public sealed class StateReader : IDisposable
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private readonly Stream _source;
    private byte[] _buffer = new byte[4096];

    private StateReader(Stream source) => _source = source;

    /// <summary>Reads to the end of the stream.</summary>
    /// <exception cref="SnapshotFormatException">The snapshot is corrupt, truncated, too long, or in an unknown
    /// format.</exception>
    /// <exception cref="FeatureLevelException">The snapshot is intact but newer than this build.</exception>
    public static StoreSnapshot Read(Stream source, CancellationToken cancellationToken)
    {
        using StateReader reader = new(source);
        try
        {
            return reader.Read(cancellationToken);
        }
        catch (EndOfStreamException e)
        {
            throw new SnapshotFormatException("the snapshot is truncated; copy it from another manager", e);
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or CodecException or InvariantException)
        {
            throw new SnapshotFormatException($"the snapshot is damaged; copy it from another manager: {e.Message}", e);
        }
    }

    public void Dispose() => _hash.Dispose();

    private StoreSnapshot Read(CancellationToken cancellationToken)
    {
        if (!Take(SnapshotFormat.Magic.Length).SequenceEqual(SnapshotFormat.Magic))
            throw new SnapshotFormatException("this is not a snapshot of Cluster's store");
        SnapshotHeader header = SnapshotHeader.Parser.ParseFrom(TakeMessage());
        if (header.Format != SnapshotFormat.Current)
            throw new SnapshotFormatException($"the snapshot has format {header.Format}, this version reads {SnapshotFormat.Current}: "
                + "use the version of Cluster that wrote it, or a newer one");

        List<object> rows = [];
        FeatureLevelException? tooNew = null;
        for (ulong i = 0; i < header.Rows; i++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ReadOnlySpan<byte> row = TakeMessage();
            try
            {
                // The cluster record, which has the feature level, comes first, so an older build does not try to parse
                // records that it cannot read.
                if (tooNew is null) rows.Add(RowCodec.ToModel(Row.Parser.ParseFrom(row)));
            }
            catch (FeatureLevelException e)
            {
                tooNew = e;
            }
        }

        CheckEnd();
        if (tooNew is not null) throw tooNew;
        StoreSnapshot snapshot = new(header.Version, header.Incarnation, new ClusterTime(header.ClusterTimeTicks), Load(rows));
        if ((snapshot.Cluster?.Id.ToString() ?? "") != header.ClusterId)
            throw new SnapshotFormatException("the snapshot's header names another cluster than its rows");
        return snapshot;
    }

    private static PerTable<TableRows> Load(List<object> rows)
    {
        PerTable<TableRows> tables = Schema.NoRows;
        for (int first = 0, next; first < rows.Count; first = next)
        {
            RowKind kind = Schema.OfRow(rows[first]);
            next = first + 1;
            while (next < rows.Count && rows[next].GetType() == kind.RowType) next++;
            tables.Writable(kind.Table).Load(CollectionsMarshal.AsSpan(rows)[first..next]);
        }

        return tables;
    }

    private void CheckEnd()
    {
        byte[] expected = _hash.GetHashAndReset();
        byte[] found = new byte[SnapshotFormat.ChecksumBytes];
        _source.ReadExactly(found);
        if (!expected.AsSpan().SequenceEqual(found))
            throw new SnapshotFormatException("the snapshot's checksum is wrong; copy it from another manager");
        if (_source.ReadByte() >= 0) throw new SnapshotFormatException("the snapshot has trailing data");
    }

    private ReadOnlySpan<byte> TakeMessage()
    {
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(Take(SnapshotFormat.LengthBytes));
        if (length > SnapshotFormat.MaxMessageBytes) throw new SnapshotFormatException($"the snapshot is damaged: a row of {length} bytes");
        return Take((int)length);
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        if (_buffer.Length < count) _buffer = new byte[Math.Max(count, 2 * _buffer.Length)];
        Span<byte> bytes = _buffer.AsSpan(0, count);
        _source.ReadExactly(bytes);
        _hash.AppendData(bytes);
        return bytes;
    }
}

/// <summary>
/// Thrown when a snapshot is corrupt, truncated, or in a format that this version does not know. Nothing was loaded.
/// </summary>
public sealed class SnapshotFormatException(string message, Exception? inner = null) : Exception(message, inner);
