using Cluster.Model.Audit;

namespace Cluster.Api.Codec;

/// <summary>Encodes the entries of the audit trail.</summary>
public static class AuditCodec
{
    public static V1.AuditEvent ToProto(this AuditEntry model) =>
        new()
        {
            Id = model.Id.ToString(),
            AtTicks = model.At.Ticks,
            Kind = Encode(model.Kind),
            Actor = model.Actor,
            Address = model.Address,
            Action = model.Action,
            Target = model.Target,
            Detail = model.Detail,
            Count = model.Count,
            LastAtTicks = model.LastAt.Ticks,
        };

    public static AuditEntry ToModel(this V1.AuditEvent proto) =>
        new()
        {
            Id = FieldReader.RequiredId<AuditEntryId>(proto.Id, "id"),
            At = FieldReader.Time(proto.AtTicks, "at_ticks"),
            Kind = Decode(proto.Kind),
            Actor = proto.Actor,
            Address = proto.Address,
            Action = proto.Action,
            Target = proto.Target,
            Detail = proto.Detail,
            Count = proto.Count,
            LastAt = FieldReader.Time(proto.LastAtTicks, "last_at_ticks"),
        };

    public static V1.AuditEventKind Encode(AuditKind kind) =>
        kind switch
        {
            AuditKind.Change => V1.AuditEventKind.Change,
            AuditKind.Exec => V1.AuditEventKind.Exec,
            AuditKind.Identity => V1.AuditEventKind.Identity,
            AuditKind.Login => V1.AuditEventKind.Login,
            _ => V1.AuditEventKind.Denied,
        };

    public static AuditKind Decode(V1.AuditEventKind kind) =>
        kind switch
        {
            V1.AuditEventKind.Change => AuditKind.Change,
            V1.AuditEventKind.Exec => AuditKind.Exec,
            V1.AuditEventKind.Identity => AuditKind.Identity,
            V1.AuditEventKind.Login => AuditKind.Login,
            V1.AuditEventKind.Denied => AuditKind.Denied,
            _ => throw new CodecException("kind", "is not a kind of audit event that this version knows"),
        };
}
