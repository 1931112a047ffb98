using System.Buffers;

namespace Cluster.Raft;

/// <summary>One log entry. It owns its data: the bytes must not be modified afterwards.</summary>
public sealed record LogEntry(ulong Index, ulong Term, EntryKind Kind, ReadOnlyMemory<byte> Data)
{
    /// <summary>Added for each entry in byte limits, so that a flood of empty entries also reaches a limit.</summary>
    public const int OverheadBytes = 32;

    public LogPosition Position => new(Index, Term);

    /// <summary>The entry's size for byte limits.</summary>
    public long Size => Data.Length + OverheadBytes;
}

/// <summary>The kind of an entry's content. The numbers are stored on disk and sent on the wire.</summary>
public enum EntryKind : byte
{
    Unspecified = 0,

    /// <summary>A new leader's first entry, without data. It commits the entries of earlier terms.</summary>
    Empty = 1,

    /// <summary>The host's bytes.</summary>
    Data = 2,

    /// <summary>A <see cref="Members.Membership"/>, as <see cref="Members.MembershipCodec"/> writes it.</summary>
    Configuration = 3,
}

/// <summary>An entry's position in the log. Two logs that share a position share everything before it.</summary>
public readonly record struct LogPosition(ulong Index, ulong Term)
{
    /// <summary>The position before the first entry.</summary>
    public static LogPosition Zero => default;

    /// <summary>The election restriction: the later last term wins; with equal terms, the longer log wins.</summary>
    public bool IsAtLeastAsUpToDateAs(LogPosition other) => Term > other.Term || (Term == other.Term && Index >= other.Index);

    public override string ToString() => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{Index}@{Term}");
}

/// <summary>Encodes entries, both on the wire and inside the log's records.</summary>
internal static class LogEntryCodec
{
    /// <summary>Index, term, kind, length.</summary>
    public const int HeaderBytes = 8 + 8 + 1 + 4;

    public static void Write(IBufferWriter<byte> buffer, IReadOnlyList<LogEntry> entries)
    {
        buffer.WriteUInt32((uint)entries.Count);
        for (var i = 0; i < entries.Count; i++)
        {
            var entry = entries[i];
            buffer.WriteUInt64(entry.Index);
            buffer.WriteUInt64(entry.Term);
            buffer.WriteByte((byte)entry.Kind);
            buffer.WriteUInt32((uint)entry.Data.Length);
            buffer.Write(entry.Data.Span);
        }
    }

    /// <summary>
    /// The entries' data refers to <paramref name="source"/>, whose span <paramref name="reader"/> reads.
    /// </summary>
    public static LogEntry[] Read(ref WireReader reader, ReadOnlyMemory<byte> source)
    {
        var entries = new LogEntry[reader.ReadCount(HeaderBytes)];
        for (var i = 0; i < entries.Length; i++)
        {
            var (index, term, kind) = (reader.ReadUInt64(), reader.ReadUInt64(), (EntryKind)reader.ReadByte());
            if (kind is not (EntryKind.Empty or EntryKind.Data or EntryKind.Configuration))
                throw new InvalidDataException($"Entry {index}@{term} has the unknown kind {(byte)kind}.");
            if (index == 0 || term == 0) throw new InvalidDataException($"There is no entry {index}@{term}.");
            var length = reader.ReadCount(elementBytes: 1);
            var data = source.Slice(source.Length - reader.Remaining, length);
            reader.Take(length);
            if (kind == EntryKind.Configuration) Members.MembershipCodec.Decode(data.Span);
            entries[i] = new LogEntry(index, term, kind, data);
        }

        return entries;
    }
}
