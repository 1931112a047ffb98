using System.Buffers.Binary;
using System.Security.Cryptography;
using Cluster.Api.Codec;
using Cluster.Api.Storage;
using Google.Protobuf;

namespace Cluster.Store.Snapshots;

/// <summary>Serializes a state. Equal states give equal bytes on every replica.</summary>
public static class StateWriter
{
    /// <summary>
    /// Writes the snapshot and returns its digest. It may run on any thread for any length of time, because the state
    /// is immutable.
    /// </summary>
    /// <param name="taken">The time of a backup. It is none for managers' snapshots, which would otherwise
    /// differ.</param>
    public static byte[] Write(StoreSnapshot snapshot, Stream target, CancellationToken cancellationToken, ClusterTime taken = default)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        byte[] buffer = SnapshotFormat.Magic.ToArray();
        Append(buffer);
        Write(new SnapshotHeader
        {
            Format = SnapshotFormat.Current,
            ClusterId = snapshot.Cluster?.Id.ToString() ?? "",
            Incarnation = snapshot.Incarnation,
            Version = snapshot.Version,
            ClusterTimeTicks = snapshot.Time.Ticks,
            Rows = (ulong)StoreView.Tables.Sum(snapshot.CountOf),
            TakenTicks = taken.Ticks,
        });
        foreach (object row in StoreView.Tables.SelectMany(snapshot.RowsOf))
        {
            cancellationToken.ThrowIfCancellationRequested();
            Write(RowCodec.ToProto(row));
        }

        byte[] digest = hash.GetHashAndReset();
        target.Write(digest);
        return digest;

        void Write(IMessage message)
        {
            int size = message.CalculateSize();
            if (buffer.Length < SnapshotFormat.LengthBytes + size) buffer = new byte[Math.Max(2 * buffer.Length, SnapshotFormat.LengthBytes + size)];
            BinaryPrimitives.WriteUInt32LittleEndian(buffer, (uint)size);
            message.WriteTo(buffer.AsSpan(SnapshotFormat.LengthBytes, size));
            Append(buffer.AsSpan(0, SnapshotFormat.LengthBytes + size));
        }

        void Append(ReadOnlySpan<byte> bytes)
        {
            hash.AppendData(bytes);
            target.Write(bytes);
        }
    }

    /// <summary>
    /// Returns a 32-byte digest for comparing replicas. Digests are equal if and only if version, incarnation, time and
    /// all records are. It scans all records.
    /// </summary>
    public static byte[] Digest(StoreSnapshot snapshot) => Write(snapshot, Stream.Null, CancellationToken.None);
}
