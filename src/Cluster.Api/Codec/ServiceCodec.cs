using Cluster.Model.Scaling;

namespace Cluster.Api.Codec;

/// <summary>Encodes services and their task templates.</summary>
public static class ServiceCodec
{
    public static V1.Service ToProto(this ServiceRecord model) => new()
    {
        Id = model.Id.ToString(),
        Meta = model.Meta.ToProto(),
        Spec = model.Spec.ToProto(),
        SpecVersion = model.SpecVersion,
        TemplateId = model.Template.ToString(),
        Removing = model.Removing,
        Addresses = { model.Addresses.Select(NetworkCodec.ToProto) },
        PublishedPorts = { model.PublishedPorts.Select(PolicyCodec.ToProto) },
        PreviousSpec = model.PreviousSpec?.ToProto(),
        ClientNotes = { model.ClientNotes.Items },
        RepeatedAt = model.RepeatedAt,
        Update = model.Update?.ToProto(),
        Gate = model.Gate?.ToProto(),
        RunSkipped = model.IsRunSkipped,
        Held = model.IsHeld,
        PrivateNameOn = { model.PrivateNameOn.Select(static id => id.ToString()) },
        FirstResponse = model.FirstResponse is { } check ? new() { FailedRevision = check.FailedRevision, Failure = check.Failure } : null,
        Job = model.Job?.ToProto(),
        Scaling = model.Scaling == ScalingStatus.None ? null : model.Scaling.ToProto(),
        Revision = model.Revision == RevisionStamp.None ? null : model.Revision.ToProto(),
    };

    public static ServiceRecord ToModel(this V1.Service proto) => new()
    {
        Id = FieldReader.RequiredId<ServiceId>(proto.Id, "id"),
        Meta = FieldReader.OrDefault(proto.Meta, "meta", MetaCodec.ToModel, default),
        Spec = FieldReader.Required(proto.Spec, "spec", SpecCodec.ToModel),
        SpecVersion = proto.SpecVersion,
        Template = FieldReader.RequiredId<TemplateId>(proto.TemplateId, "template_id"),
        Removing = proto.Removing,
        Addresses = FieldReader.List(proto.Addresses, "addresses", NetworkCodec.ToModel),
        PublishedPorts = FieldReader.List(proto.PublishedPorts, "published_ports", PolicyCodec.ToModel),
        PreviousSpec = FieldReader.OrDefault<V1.ServiceSpec, ServiceSpec?>(proto.PreviousSpec, "previous_spec", SpecCodec.ToModel, null),
        ClientNotes = FieldReader.Map(proto.ClientNotes),
        RepeatedAt = proto.RepeatedAt,
        Update = FieldReader.OrDefault<V1.UpdateStatus, UpdateStatus?>(proto.Update, "update", UpdateCodec.ToModel, null),
        Gate = FieldReader.OrDefault<V1.DependencyGate, DependencyGate?>(proto.Gate, "gate", UpdateCodec.ToModel, null),
        IsRunSkipped = proto.RunSkipped,
        IsHeld = proto.Held,
        PrivateNameOn = FieldReader.List(proto.PrivateNameOn, "private_name_on", static id => FieldReader.RequiredId<NetworkId>(id, "")),
        FirstResponse = proto.FirstResponse is { } check ? new() { FailedRevision = check.FailedRevision, Failure = check.Failure } : null,
        Job = FieldReader.OrDefault<V1.JobStatus, JobStatus?>(proto.Job, "job", JobCodec.ToModel, null),
        Scaling = FieldReader.OrDefault(proto.Scaling, "scaling", ScalingCodec.ToModel, ScalingStatus.None),
        Revision = FieldReader.OrDefault(proto.Revision, "revision", RevisionCodec.ToModel, RevisionStamp.None),
    };

    public static V1.ServiceSummary ToProto(this ServiceSummary model) => new()
    {
        Id = model.Id.ToString(),
        Name = model.Name,
        Labels = { model.Labels.Items },
        Mode = model.Mode.ToProto(),
        Replicas = model.Replicas,
        Scaling = model.Scaling?.ToProto(),
        MaxReplicasPerNode = model.MaxReplicasPerNode,
        Image = model.Image,
        LastRun = model.LastRun,
        UpdateNote = model.UpdateNote,
        RunningImage = model.RunningImage,
        Ports = { model.Ports.Select(PolicyCodec.ToProto) },
    };

    public static ServiceSummary ToModel(this V1.ServiceSummary proto) => new(
        FieldReader.RequiredId<ServiceId>(proto.Id, "id"), proto.Name, FieldReader.Map(proto.Labels), proto.Mode.ToModel("mode"), proto.Replicas,
        proto.Scaling?.ToModel(), proto.MaxReplicasPerNode, proto.Image, FieldReader.List(proto.Ports, "ports", PolicyCodec.ToModel))
    {
        LastRun = proto.LastRun,
        UpdateNote = proto.UpdateNote,
        RunningImage = proto.RunningImage,
    };

    public static V1.TaskTemplate ToProto(this TaskTemplate model) => new()
    {
        Id = model.Id.ToString(),
        Meta = model.Meta.ToProto(),
        Container = model.Container.ToProto(),
        Resources = model.Resources.ToProto(),
        Network = model.Network.ToProto(),
        Ports = { model.Ports.Select(PolicyCodec.ToProto) },
        LogDriver = model.LogDriver?.ToProto(),
        ForceUpdate = model.ForceUpdate,
        Networks = { model.Networks.Select(NetworkCodec.ToProto) },
    };

    public static TaskTemplate ToModel(this V1.TaskTemplate proto) => new()
    {
        Id = FieldReader.RequiredId<TemplateId>(proto.Id, "id"),
        Meta = FieldReader.OrDefault(proto.Meta, "meta", MetaCodec.ToModel, default),
        Container = FieldReader.Required(proto.Container, "container", ContainerCodec.ToModel),
        Resources = FieldReader.OrDefault(proto.Resources, "resources", PolicyCodec.ToModel, new ResourceRequirements()),
        Network = proto.Network.ToModel("network"),
        Ports = FieldReader.List(proto.Ports, "ports", PolicyCodec.ToModel),
        LogDriver = FieldReader.OrDefault<V1.LogDriver, LogDriver?>(proto.LogDriver, "log_driver", PolicyCodec.ToModel, null),
        ForceUpdate = proto.ForceUpdate,
        Networks = FieldReader.List(proto.Networks, "networks", NetworkCodec.ToModel),
    };
}
