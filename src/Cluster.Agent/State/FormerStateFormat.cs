using System.Buffers.Binary;
using Cluster.Api.Codec;
using Google.Protobuf;

namespace Cluster.Agent.State;

/// <summary>
/// Reads format 1 of the state file, written by commit f8a716d, in which templates and the tasks that refer to them
/// have their own record kinds. Such a file is read once and rewritten in the current format. The managers then find
/// that the digests differ, and send the updated assignments.
/// </summary>
internal static class FormerStateFormat
{
    public const uint Version = 1;

    /// <summary>
    /// Field numbers in the old task message. The fields after the id, up to <see cref="LastField"/>, are numbered one
    /// lower in the current format; later ones are dropped.
    /// </summary>
    private const int TaskIdField = 1, LastField = 8;

    /// <param name="kind">Any kind except the header.</param>
    public static AgentStateChange ReadChange(StateRecordKind kind, ReadOnlySpan<byte> payload) => kind switch
    {
        StateRecordKind.FormerTemplate =>
            Put(AssignmentKind.Template, Api.V1.TaskTemplate.Parser.ParseFrom(payload).Id, ByteString.CopyFrom(payload)),
        StateRecordKind.FormerTask => ReadTask(payload),
        StateRecordKind.FormerRemoval =>
            new AgentStateChange.RemoveItem(AssignmentKey.Of(new TaskId(BinaryPrimitives.ReadUInt128LittleEndian(payload)))),
        _ => StateFileFormat.ReadChange(kind, payload),
    };

    private static AgentStateChange.PutItem ReadTask(ReadOnlySpan<byte> payload)
    {
        string id = "";
        using MemoryStream content = new();
        using CodedInputStream fields = new(payload.ToArray());
        using (CodedOutputStream renumbered = new(content, leaveOpen: true))
        {
            for (uint tag; (tag = fields.ReadTag()) != 0;)
            {
                int number = WireFormat.GetTagFieldNumber(tag);
                WireFormat.WireType type = WireFormat.GetTagWireType(tag);
                if (number == TaskIdField) id = fields.ReadString();
                else if (number > LastField) fields.SkipLastField();
                else Copy(fields, renumbered, number - 1, type);
            }
        }

        return Put(AssignmentKind.Task, id, ByteString.CopyFrom(content.ToArray()));
    }

    /// <summary>All fields are integers, strings or messages.</summary>
    private static void Copy(CodedInputStream from, CodedOutputStream to, int number, WireFormat.WireType type)
    {
        to.WriteTag(number, type);
        if (type == WireFormat.WireType.Varint) to.WriteUInt64(from.ReadUInt64());
        else to.WriteBytes(from.ReadBytes());
    }

    private static AgentStateChange.PutItem Put(AssignmentKind kind, string id, ByteString content)
    {
        UInt128 number = Base36.TryParse(id, out UInt128 parsed) ? parsed : throw new InvalidDataException($"'{id}' is not an id");
        return new(new PackedItem(new AssignmentKey(kind, number), Digest: number, content));
    }
}
