namespace Cluster.Api.Codec;

/// <summary>Encodes the history records: a slot's restarts, and the responses to requests.</summary>
internal static class HistoryCodec
{
    public static Storage.RestartHistory ToProto(RestartHistory history)
    {
        Storage.RestartHistory proto = KeyToProto(history.Key);
        foreach (var attempt in history.Attempts) proto.AttemptsTicks.Add(attempt.Ticks);
        return proto;
    }

    public static RestartHistory ToModel(Storage.RestartHistory proto) =>
        new(KeyToModel(proto), proto.AttemptsTicks.Select(ticks => FieldReader.Time(ticks, "attempts_ticks")).ToValueList());

    public static Storage.RestartHistory KeyToProto(SlotKey key) => new() { ServiceId = key.ServiceId.ToString(), Slot = key.Slot };

    public static SlotKey KeyToModel(Storage.RestartHistory proto) =>
        new(FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"), proto.Slot);

    public static Storage.Request ToProto(RequestRecord request) => new()
    {
        Id = request.Id.ToString(),
        AtTicks = request.At.Ticks,
        Operation = request.Operation,
        ObjectId = FieldReader.ToBytes(request.ObjectId),
    };

    public static RequestRecord ToModel(Storage.Request proto) => new(
        FieldReader.RequiredId<RequestId>(proto.Id, "id"),
        FieldReader.Time(proto.AtTicks, "at_ticks"),
        proto.Operation,
        FieldReader.Number128(proto.ObjectId, "object_id"));
}
