using TaskStatus = Cluster.Model.Objects.TaskStatus;

namespace Cluster.Api.Codec;

/// <summary>Encodes tasks, their status and their host ports.</summary>
public static class TaskCodec
{
    public static V1.Task ToProto(this TaskRecord model) => new()
    {
        Id = model.Id.ToString(),
        Meta = model.Meta.ToProto(),
        ServiceId = model.ServiceId.ToString(),
        Slot = model.Slot,
        SlotNodeId = model.SlotNode.ToString(),
        TemplateId = model.Template.ToString(),
        NodeId = model.NodeId.ToString(),
        DesiredState = model.DesiredState.ToProto(),
        Kept = model.IsKept,
        Status = model.Status.ToProto(),
        StartAfterTicks = model.StartAfter.Ticks,
        EndedBefore = model.EndedBefore,
        FirstEndedAtTicks = model.FirstEndedAt.Ticks,
        WaitsForOthers = model.WaitsForOthers,
        HostPorts = { model.HostPorts.Select(ToProto) },
        Addresses = { model.Addresses.Select(NetworkCodec.ToProto) },
        Generic = { model.Generic.Select(PolicyCodec.ToProto) },
    };

    public static TaskRecord ToModel(this V1.Task proto) => new()
    {
        Id = FieldReader.RequiredId<TaskId>(proto.Id, "id"),
        Meta = FieldReader.OrDefault(proto.Meta, "meta", MetaCodec.ToModel, default),
        ServiceId = FieldReader.RequiredId<ServiceId>(proto.ServiceId, "service_id"),
        Slot = proto.Slot,
        SlotNode = FieldReader.OptionalId<NodeId>(proto.SlotNodeId, "slot_node_id"),
        Template = FieldReader.RequiredId<TemplateId>(proto.TemplateId, "template_id"),
        NodeId = FieldReader.OptionalId<NodeId>(proto.NodeId, "node_id"),
        DesiredState = proto.DesiredState.ToModel("desired_state"),
        IsKept = proto.Kept,
        Status = FieldReader.Required(proto.Status, "status", ToModel),
        StartAfter = FieldReader.Time(proto.StartAfterTicks, "start_after_ticks"),
        EndedBefore = proto.EndedBefore,
        FirstEndedAt = FieldReader.Time(proto.FirstEndedAtTicks, "first_ended_at_ticks"),
        WaitsForOthers = proto.WaitsForOthers,
        HostPorts = FieldReader.List(proto.HostPorts, "host_ports", ToModel),
        Addresses = FieldReader.List(proto.Addresses, "addresses", NetworkCodec.ToModel),
        Generic = FieldReader.List(proto.Generic, "generic", PolicyCodec.ToModel),
    };

    public static V1.TaskStatus ToProto(this TaskStatus model)
    {
        V1.TaskStatus proto = new()
        {
            State = model.State.ToProto(),
            SinceTicks = model.Since.Ticks,
            Message = model.Message,
            Error = model.Error,
            Pid = model.Pid,
            DrainingSinceTicks = model.DrainingSince.Ticks,
        };
        if (model.ExitCode is { } code) proto.ExitCode = code;
        return proto;
    }

    public static TaskStatus ToModel(this V1.TaskStatus proto) => new()
    {
        State = proto.State.ToModel("state"),
        Since = FieldReader.Time(proto.SinceTicks, "since_ticks"),
        Message = proto.Message,
        Error = proto.Error,
        ExitCode = proto.HasExitCode ? proto.ExitCode : null,
        Pid = proto.Pid,
        DrainingSince = FieldReader.Time(proto.DrainingSinceTicks, "draining_since_ticks"),
    };

    public static V1.HostPort ToProto(this HostPort model) => new()
    {
        Protocol = model.Protocol.ToProto(),
        TargetPort = model.TargetPort,
        PublishedPort = model.PublishedPort,
    };

    public static HostPort ToModel(this V1.HostPort proto) => new(proto.Protocol.ToModel("protocol"), proto.TargetPort, proto.PublishedPort);
}
