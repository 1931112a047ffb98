using Google.Protobuf;

namespace Cluster.Api.Codec;

/// <summary>Encodes and decodes log entries.</summary>
public static class EntryCodec
{
    public static byte[] Encode(StoreEntry entry) => ToProto(entry).ToByteArray();

    /// <exception cref="CodecException">The bytes are not an entry that this version can read.</exception>
    public static StoreEntry Decode(ReadOnlySpan<byte> bytes)
    {
        Storage.Entry proto;
        try
        {
            proto = Storage.Entry.Parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new CodecException("entry", $"is not a protobuf message: {e.Message}");
        }

        return ToModel(proto);
    }

    private static Storage.Entry ToProto(StoreEntry entry)
    {
        Storage.Entry proto = new()
        {
            Incarnation = entry.Incarnation,
            Term = entry.Term,
            Version = entry.Version,
            PreviousVersion = entry.PreviousVersion,
            ClusterTimeTicks = entry.Time.Ticks,
            Actor = entry.Actor,
            RequestId = entry.RequestId.ToString(),
        };
        foreach (object row in entry.Puts) proto.Puts.Add(RowCodec.ToProto(row));
        foreach (object key in entry.Deletes) proto.Deletes.Add(RowKeyCodec.ToProto(key));
        return proto;
    }

    private static StoreEntry ToModel(Storage.Entry proto) => new()
    {
        Incarnation = proto.Incarnation,
        Term = proto.Term,
        Version = proto.Version,
        PreviousVersion = proto.PreviousVersion,
        Time = FieldReader.Time(proto.ClusterTimeTicks, "cluster_time_ticks"),
        Actor = proto.Actor,
        RequestId = FieldReader.OptionalId<RequestId>(proto.RequestId, "request_id"),
        Puts = FieldReader.List(proto.Puts, "puts", RowCodec.ToModel),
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
