using Google.Protobuf;

namespace Cluster.Api.Codec;

/// <summary>Encodes and decodes log entries.</summary>
public static class EntryCodec
{
    private const int UsualRowBytes = 208;

    public static byte[] Encode(StoreEntry entry)
    {
        WireWriter fields = new(UsualRowBytes * (1 + entry.Puts.Count));
        fields.Fields(new Storage.Entry
        {
            Incarnation = entry.Incarnation,
            Term = entry.Term,
            Version = entry.Version,
            PreviousVersion = entry.PreviousVersion,
            ClusterTimeTicks = entry.Time.Ticks,
            Actor = entry.Actor,
            RequestId = entry.RequestId.ToString(),
        });
        foreach (object row in entry.Puts)
        {
            int begin = fields.Begin(Storage.Entry.PutsFieldNumber);
            RowCodec.Write(row, fields);
            fields.End(begin);
        }

        foreach (object key in entry.Deletes) fields.Message(Storage.Entry.DeletesFieldNumber, RowKeyCodec.ToProto(key));
        return fields.Written.ToArray();
    }

    /// <exception cref="CodecException">The bytes are not an entry that this version can read.</exception>
    public static StoreEntry Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            // The puts follow the entry's own fields, and take a shortcut. The generated parser reads all around them.
            WireReader fields = new(bytes);
            for (int field = 1; field < Storage.Entry.PutsFieldNumber; field++)
                if (fields.OptionalNumber(field) is null) fields.Bytes(field);
            Storage.Entry proto = Storage.Entry.Parser.ParseFrom(bytes[..^fields.Rest.Length]);
            List<object> puts = [];
            while (fields.TryBytes(Storage.Entry.PutsFieldNumber, out ReadOnlySpan<byte> row)) puts.Add(ReadPut(row, puts.Count));
            proto.MergeFrom(fields.Rest);
            puts.AddRange(FieldReader.List(proto.Puts, "puts", RowCodec.ToModel));
            return ToModel(proto, puts.ToValueList());
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new CodecException("entry", $"is not a protobuf message: {e.Message}");
        }
    }

    private static object ReadPut(ReadOnlySpan<byte> row, int index)
    {
        try
        {
            return RowCodec.Read(row);
        }
        catch (CodecException e)
        {
            throw e.Within(FormattableString.Invariant($"puts[{index}]"));
        }
    }

    private static StoreEntry ToModel(Storage.Entry proto, ValueList<object> puts) => new()
    {
        Incarnation = proto.Incarnation,
        Term = proto.Term,
        Version = proto.Version,
        PreviousVersion = proto.PreviousVersion,
        Time = FieldReader.Time(proto.ClusterTimeTicks, "cluster_time_ticks"),
        Actor = proto.Actor,
        RequestId = FieldReader.OptionalId<RequestId>(proto.RequestId, "request_id"),
        Puts = puts,
        Deletes = FieldReader.List(proto.Deletes, "deletes", RowKeyCodec.ToModel),
    };
}

/// <summary>
/// One committed change of the store, as the log carries it. Puts and deletes are ordered by table and key, so that
/// equal changes have equal bytes.
/// </summary>
public sealed record StoreEntry
{
    /// <summary>Raised by a restore or a forced new cluster.</summary>
    public required ulong Incarnation { get; init; }

    public required ulong Term { get; init; }

    public required ulong Version { get; init; }

    /// <summary>The version on which this entry is based. Applying it to any other version rejects it.</summary>
    public required ulong PreviousVersion { get; init; }

    public required ClusterTime Time { get; init; }

    /// <summary>
    /// The requester: a node's id or the control loops. It is informational and never used for decisions.
    /// </summary>
    public string Actor { get; init; } = "";

    public RequestId RequestId { get; init; }

    /// <summary>The records to put; see <see cref="RowCodec"/>.</summary>
    public ValueList<object> Puts { get; init; } = [];

    /// <summary>The keys to delete; see <see cref="RowKeyCodec"/>.</summary>
    public ValueList<object> Deletes { get; init; } = [];
}
