using System.Buffers.Binary;
using Cluster.Api.Codec;
using Google.Protobuf;
using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Agent.State;

/// <summary>
/// The layout of the agent's state file: magic, format version, records. The header record names the cluster,
/// incarnation and node.
/// </summary>
internal static class StateFileFormat
{
    public const uint Version = 2;
    private const int IdBytes = 16;
    private const int KeyBytes = 4 + IdBytes;

    public static ReadOnlySpan<byte> Magic => "CLUSTAGT"u8;

    public static int PreambleBytes => Magic.Length + 4;

    public static void WritePreamble(Stream to)
    {
        to.Write(Magic);
        Span<byte> version = stackalloc byte[4];
        BinaryPrimitives.WriteUInt32LittleEndian(version, Version);
        to.Write(version);
    }

    public static void WriteHeader(Stream to, AgentStateIdentity identity, ulong incarnation)
    {
        Span<byte> payload = stackalloc byte[IdBytes + 8 + IdBytes];
        BinaryPrimitives.WriteUInt128LittleEndian(payload, identity.ClusterId.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload[IdBytes..], incarnation);
        BinaryPrimitives.WriteUInt128LittleEndian(payload[(IdBytes + 8)..], identity.NodeId.Value);
        StateRecord.Write(to, StateRecordKind.Header, payload);
    }

    public static AgentStateIdentity ReadHeader(ReadOnlySpan<byte> payload) => new(
        new ClusterId(BinaryPrimitives.ReadUInt128LittleEndian(payload)),
        new NodeId(BinaryPrimitives.ReadUInt128LittleEndian(payload[(IdBytes + 8)..])));

    public static void WriteChange(Stream to, AgentStateChange change)
    {
        switch (change)
        {
            case AgentStateChange.Position position:
                Span<byte> payload = stackalloc byte[16];
                BinaryPrimitives.WriteUInt64LittleEndian(payload, position.Incarnation);
                BinaryPrimitives.WriteUInt64LittleEndian(payload[8..], position.Version);
                StateRecord.Write(to, StateRecordKind.Position, payload);
                break;
            case AgentStateChange.PutItem put:
                StateRecord.Write(to, StateRecordKind.Item, ItemPayload(put.Item));
                break;
            case AgentStateChange.RemoveItem remove:
                Span<byte> key = stackalloc byte[KeyBytes];
                WriteKey(key, remove.Key);
                StateRecord.Write(to, StateRecordKind.Removal, key);
                break;
            case AgentStateChange.PutStatus put:
                StateRecord.Write(to, StateRecordKind.Status, StatusPayload(put));
                break;
            case AgentStateChange.PutPromise put:
                Span<byte> promise = stackalloc byte[IdBytes + 8];
                BinaryPrimitives.WriteUInt128LittleEndian(promise, put.VolumeId.Value);
                BinaryPrimitives.WriteInt64LittleEndian(promise[IdBytes..], put.PromisedAt.Ticks);
                StateRecord.Write(to, StateRecordKind.Promise, promise);
                break;
        }
    }

    /// <param name="kind">Any kind except the header.</param>
    public static AgentStateChange ReadChange(StateRecordKind kind, ReadOnlySpan<byte> payload)
    {
        switch (kind)
        {
            case StateRecordKind.Position:
                return new AgentStateChange.Position(
                    BinaryPrimitives.ReadUInt64LittleEndian(payload), BinaryPrimitives.ReadUInt64LittleEndian(payload[8..]));
            case StateRecordKind.Item:
                UInt128 digest = BinaryPrimitives.ReadUInt128LittleEndian(payload[KeyBytes..]);
                return new AgentStateChange.PutItem(new PackedItem(ReadKey(payload), digest, ByteString.CopyFrom(payload[(KeyBytes + IdBytes)..])));
            case StateRecordKind.Removal:
                return new AgentStateChange.RemoveItem(ReadKey(payload));
            case StateRecordKind.Status:
                TaskId taskId = new(BinaryPrimitives.ReadUInt128LittleEndian(payload));
                TaskStatus status = Api.V1.TaskStatus.Parser.ParseFrom(payload[(IdBytes + 1)..]).ToModel();
                return new AgentStateChange.PutStatus(taskId, status, payload[IdBytes] != 0);
            case StateRecordKind.Promise:
                VolumeId volumeId = new(BinaryPrimitives.ReadUInt128LittleEndian(payload));
                return new AgentStateChange.PutPromise(volumeId, new(BinaryPrimitives.ReadInt64LittleEndian(payload[IdBytes..])));
            default:
                throw new InvalidDataException($"record kind {(byte)kind} is not known");
        }
    }

    private static byte[] ItemPayload(PackedItem item)
    {
        byte[] payload = new byte[KeyBytes + IdBytes + item.Content.Length];
        WriteKey(payload, item.Key);
        BinaryPrimitives.WriteUInt128LittleEndian(payload.AsSpan(KeyBytes), item.Digest);
        item.Content.Span.CopyTo(payload.AsSpan(KeyBytes + IdBytes));
        return payload;
    }

    private static byte[] StatusPayload(AgentStateChange.PutStatus put)
    {
        byte[] status = put.Status.ToProto().ToByteArray();
        byte[] payload = new byte[IdBytes + 1 + status.Length];
        BinaryPrimitives.WriteUInt128LittleEndian(payload, put.TaskId.Value);
        payload[IdBytes] = put.IsCleared ? (byte)1 : (byte)0;
        status.CopyTo(payload, IdBytes + 1);
        return payload;
    }

    private static void WriteKey(Span<byte> to, AssignmentKey key)
    {
        BinaryPrimitives.WriteInt32LittleEndian(to, (int)key.Kind);
        BinaryPrimitives.WriteUInt128LittleEndian(to[4..], key.Id);
    }

    private static AssignmentKey ReadKey(ReadOnlySpan<byte> from) =>
        new((AssignmentKind)BinaryPrimitives.ReadInt32LittleEndian(from), BinaryPrimitives.ReadUInt128LittleEndian(from[4..]));
}
