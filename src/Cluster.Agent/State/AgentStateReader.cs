using System.Buffers.Binary;
using Cluster.Api.Codec;
using Google.Protobuf;

namespace Cluster.Agent.State;

/// <summary>The result of reading a state file.</summary>
/// <param name="State">Empty if the file is absent or damaged.</param>
/// <param name="GoodBytes">The offset at which to append. 0 if the file must be rewritten.</param>
/// <param name="Damage">Null if the file is intact, or ends within a write that was never acknowledged.</param>
internal sealed record AgentStateReading(AgentState State, long GoodBytes, string? Damage);

/// <summary>Parses a state file.</summary>
internal static class AgentStateReader
{
    /// <exception cref="AgentStateException">The file has an unknown version, or belongs to another cluster or
    /// node.</exception>
    public static AgentStateReading Read(ReadOnlyMemory<byte> file, AgentStateIdentity identity)
    {
        if (file.IsEmpty) return Nothing(damage: null);
        if (file.Length < StateFileFormat.PreambleBytes || !file.Span.StartsWith(StateFileFormat.Magic))
            return Nothing("it has an invalid file header");
        uint version = BinaryPrimitives.ReadUInt32LittleEndian(file.Span[StateFileFormat.Magic.Length..]);
        if (version is not (StateFileFormat.Version or FormerStateFormat.Version))
        {
            throw new AgentStateException(
                $"the agent's state file has format version {version}; this program supports up to {StateFileFormat.Version}: "
                    + "use the program that wrote it, or a newer one");
        }

        try
        {
            AgentStateReading reading = ReadRecords(file, identity, version);
            return version == StateFileFormat.Version ? reading : reading with { GoodBytes = 0 };
        }
        catch (Exception e) when (e is CodecException or InvalidDataException or InvalidProtocolBufferException or ArgumentOutOfRangeException)
        {
            return Nothing(e.Message);
        }
    }

    private static AgentStateReading ReadRecords(ReadOnlyMemory<byte> file, AgentStateIdentity identity, uint version)
    {
        AgentStateBuilder builder = new();
        bool hasHeader = false;
        int at = StateFileFormat.PreambleBytes;
        while (at < file.Length)
        {
            if (!StateRecord.TryRead(file[at..], out StateRecordKind kind, out ReadOnlyMemory<byte> payload, out long claimed))
            {
                // A write torn by a machine crash extends to the end of the file, or only zeros follow it. Anything else is
                // corruption.
                if (!hasHeader || !IsTorn(file[at..].Span, claimed)) return Nothing($"the record at byte {at} is damaged");
                break;
            }

            if (hasHeader == (kind == StateRecordKind.Header)) return Nothing($"the record at byte {at} is out of place");
            if (kind == StateRecordKind.Header) Check(StateFileFormat.ReadHeader(payload.Span), identity);
            else if (version == FormerStateFormat.Version) builder.Apply(FormerStateFormat.ReadChange(kind, payload.Span));
            else builder.Apply(StateFileFormat.ReadChange(kind, payload.Span));
            hasHeader = true;
            at += StateRecord.FrameBytes + 1 + payload.Length;
        }

        return hasHeader ? new AgentStateReading(builder.Build(), at, Damage: null) : Nothing("it has no header");
    }

    private static bool IsTorn(ReadOnlySpan<byte> rest, long claimed) =>
        claimed >= rest.Length || !rest[(int)Math.Max(claimed, 0)..].ContainsAnyExcept((byte)0);

    private static void Check(AgentStateIdentity found, AgentStateIdentity expected)
    {
        if (found == expected) return;
        throw new AgentStateException(
            $"the agent's state file belongs to node {found.NodeId} of cluster {found.ClusterId}, but this is node {expected.NodeId} of cluster "
            + $"{expected.ClusterId}: point --state-dir to this node's own directory, or remove the file");
    }

    private static AgentStateReading Nothing(string? damage) => new(AgentState.Empty, 0, damage);
}
