using Cluster.Model.Csi;
using Google.Protobuf.Collections;

namespace Cluster.Api.Codec;

/// <summary>Encodes cluster volumes, their calls, and the drivers of nodes.</summary>
public static class CsiCodec
{
    public static V1.CsiVolumeSpec ToProto(this CsiVolumeSpec model) => new()
    {
        Name = model.Name,
        Labels = { model.Labels.Items },
        Driver = model.Driver,
        Options = { model.Options.Items },
        Group = model.Group,
        Block = model.IsBlock,
        FsType = model.FsType,
        MountFlags = { model.MountFlags },
        MultiNode = model.IsMultiNode,
        Sharing = (V1.CsiSharing)(model.Sharing + 1),
        RequiredBytes = model.RequiredBytes,
        LimitBytes = model.LimitBytes,
        Requisite = { model.Requisite.Select(TopologyOf) },
        Preferred = { model.Preferred.Select(TopologyOf) },
        Secrets = { model.Secrets.Items },
        Availability = (V1.CsiAvailability)(model.Availability + 1),
        FromSnapshot = model.FromSnapshot,
    };

    public static CsiVolumeSpec ToModel(this V1.CsiVolumeSpec proto) => new()
    {
        Name = proto.Name,
        Labels = FieldReader.Map(proto.Labels),
        Driver = proto.Driver,
        Options = FieldReader.Map(proto.Options),
        Group = proto.Group,
        IsBlock = proto.Block,
        FsType = proto.FsType,
        MountFlags = FieldReader.Texts(proto.MountFlags),
        IsMultiNode = proto.MultiNode,
        Sharing = proto.Sharing == 0 ? default : Known((CsiSharing)(proto.Sharing - 1), "sharing"),
        RequiredBytes = proto.RequiredBytes,
        LimitBytes = proto.LimitBytes,
        Requisite = Topologies(proto.Requisite),
        Preferred = Topologies(proto.Preferred),
        Secrets = FieldReader.Map(proto.Secrets),
        Availability = proto.Availability == 0 ? default : Known((CsiAvailability)(proto.Availability - 1), "availability"),
        FromSnapshot = proto.FromSnapshot,
    };

    public static V1.CsiVolume ToProto(this CsiVolume model) => new()
    {
        Id = model.Id.ToString(),
        Meta = model.Meta.ToProto(),
        Spec = model.Spec.ToProto(),
        SpecVersion = model.SpecVersion,
        Info = model.Info?.ToProto(),
        ControllerNodeId = model.Controller.ToString(),
        ControllerTopology = TopologyOf(model.ControllerTopology),
        MayExist = model.MayExist,
        Removing = model.Removing,
        SourceHandle = model.SourceHandle,
        Users = { model.Users.Select(ToProto) },
        Attachments = { model.Attachments.Select(ToProto) },
        Snapshots = { model.Snapshots.Select(ToProto) },
        Call = model.Call?.ToProto(),
        Problem = model.Problem.ToProto(),
    };

    public static CsiVolume ToModel(this V1.CsiVolume proto) => new()
    {
        Id = FieldReader.RequiredId<CsiVolumeId>(proto.Id, "id"),
        Meta = FieldReader.OrDefault(proto.Meta, "meta", MetaCodec.ToModel, default),
        Spec = FieldReader.Required(proto.Spec, "spec", ToModel),
        SpecVersion = proto.SpecVersion,
        Info = proto.Info?.ToModel(),
        Controller = FieldReader.OptionalId<NodeId>(proto.ControllerNodeId, "controller_node_id"),
        ControllerTopology = proto.ControllerTopology is { } place ? FieldReader.Map(place.Segments) : Labels.Empty,
        MayExist = proto.MayExist,
        Removing = proto.Removing,
        SourceHandle = proto.SourceHandle,
        Users = FieldReader.List(proto.Users, "users", ToModel),
        Attachments = FieldReader.List(proto.Attachments, "attachments", ToModel),
        Snapshots = FieldReader.List(proto.Snapshots, "snapshots", ToModel),
        Call = proto.Call?.ToModel(),
        Problem = ProblemOf(proto.Problem),
    };

    public static V1.CsiResult ToProto(this CsiResult model) => new()
    {
        Error = model.Error,
        Refused = model.IsRefused,
        Handle = model.Handle,
        Bytes = model.Bytes,
        Context = { model.Context.Items },
        Accessible = { model.Accessible.Select(TopologyOf) },
        NeedsAttach = model.NeedsAttach,
        NeedsNodeExpansion = model.NeedsNodeExpansion,
        Ready = model.IsReady,
    };

    public static CsiResult ToModel(this V1.CsiResult proto) => new()
    {
        Error = proto.Error,
        IsRefused = proto.Refused,
        Handle = proto.Handle,
        Bytes = proto.Bytes,
        Context = FieldReader.Map(proto.Context),
        Accessible = Topologies(proto.Accessible),
        NeedsAttach = proto.NeedsAttach,
        NeedsNodeExpansion = proto.NeedsNodeExpansion,
        IsReady = proto.Ready,
    };

    public static V1.CsiDriver ToProto(this CsiDriver model) => new()
    {
        Name = model.Name,
        Version = model.Version,
        NodeHandle = model.NodeHandle,
        Topology = { model.Topology.Items },
        MaxVolumes = model.MaxVolumes,
        Features = (uint)model.Features,
    };

    public static CsiDriver ToModel(this V1.CsiDriver proto) => new(proto.Name, proto.Version, (CsiFeatures)proto.Features)
    {
        NodeHandle = proto.NodeHandle,
        Topology = FieldReader.Map(proto.Topology),
        MaxVolumes = proto.MaxVolumes,
    };

    internal static V1.CsiMount ToProto(this CsiMount model) => new()
    {
        Mount = model.Mount,
        VolumeId = model.VolumeId.ToString(),
        Name = model.Name,
        Block = model.IsBlock,
        Obstacle = model.Obstacle,
    };

    internal static CsiMount ToModel(this V1.CsiMount proto) => new(
        proto.Mount, FieldReader.RequiredId<CsiVolumeId>(proto.VolumeId, "volume_id"), proto.Name, proto.Block, proto.Obstacle);

    private static V1.CsiVolumeInfo ToProto(this CsiVolumeInfo model) => new()
    {
        Handle = model.Handle,
        CapacityBytes = model.CapacityBytes,
        Context = { model.Context.Items },
        Accessible = { model.Accessible.Select(TopologyOf) },
        NeedsAttach = model.NeedsAttach,
        NodeBytes = model.NodeBytes,
    };

    private static CsiVolumeInfo ToModel(this V1.CsiVolumeInfo proto) => new(
        proto.Handle, proto.CapacityBytes, FieldReader.Map(proto.Context), Topologies(proto.Accessible), proto.NeedsAttach,
        proto.NodeBytes);

    private static V1.CsiUser ToProto(this CsiUser model) => new()
    {
        TaskId = model.TaskId.ToString(),
        NodeId = model.NodeId.ToString(),
        Mount = model.Mount,
        Writer = model.IsWriter,
    };

    private static CsiUser ToModel(this V1.CsiUser proto) => new(
        FieldReader.RequiredId<TaskId>(proto.TaskId, "task_id"), FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"),
        proto.Mount, proto.Writer);

    private static V1.CsiAttachment ToProto(this CsiAttachment model) => new()
    {
        NodeId = model.NodeId.ToString(),
        NodeHandle = model.NodeHandle,
        State = (V1.CsiAttachmentState)(model.State + 1),
        Context = { model.Context.Items },
        Boot = model.Boot,
        Bytes = model.Bytes,
        Problem = model.Problem.ToProto(),
    };

    private static CsiAttachment ToModel(this V1.CsiAttachment proto) => new(
        FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"), proto.NodeHandle,
        Known((CsiAttachmentState)(proto.State - 1), "state"))
    {
        Context = FieldReader.Map(proto.Context),
        Boot = proto.Boot,
        Bytes = proto.Bytes,
        Problem = ProblemOf(proto.Problem),
    };

    private static V1.CsiSnapshot ToProto(this CsiSnapshot model) => new()
    {
        Name = model.Name,
        Number = model.Number,
        CreatedAtTicks = model.CreatedAt.Ticks,
        Handle = model.Handle,
        SizeBytes = model.SizeBytes,
        Parameters = { model.Parameters.Items },
        Ready = model.IsReady,
        MayExist = model.MayExist,
        Removing = model.Removing,
        Problem = model.Problem.ToProto(),
    };

    private static CsiSnapshot ToModel(this V1.CsiSnapshot proto) =>
        new(proto.Name, proto.Number, FieldReader.Time(proto.CreatedAtTicks, "created_at_ticks"))
        {
            Handle = proto.Handle,
            SizeBytes = proto.SizeBytes,
            Parameters = FieldReader.Map(proto.Parameters),
            IsReady = proto.Ready,
            MayExist = proto.MayExist,
            Removing = proto.Removing,
            Problem = ProblemOf(proto.Problem),
        };

    private static V1.CsiCall ToProto(this CsiCall model) => new()
    {
        Kind = (V1.CsiCallKind)(model.Kind + 1),
        Number = model.Number,
        RunnerNodeId = model.Runner.ToString(),
        NodeId = model.NodeId.ToString(),
        Snapshot = model.Snapshot,
        Bytes = model.Bytes,
        Boot = model.Boot,
        TimeoutTicks = model.Timeout.Ticks,
    };

    private static CsiCall ToModel(this V1.CsiCall proto) => new(
        Known((CsiCallKind)(proto.Kind - 1), "call.kind"), proto.Number,
        FieldReader.RequiredId<NodeId>(proto.RunnerNodeId, "call.runner_node_id"), TimeSpan.FromTicks(proto.TimeoutTicks))
    {
        NodeId = FieldReader.OptionalId<NodeId>(proto.NodeId, "call.node_id"),
        Snapshot = proto.Snapshot,
        Bytes = proto.Bytes,
        Boot = proto.Boot,
    };

    private static V1.CsiProblem? ToProto(this CsiProblem model) => model == CsiProblem.None
        ? null
        : new() { Message = model.Message, Failures = model.Failures, RetryAtTicks = model.RetryAt.Ticks };

    private static CsiProblem ProblemOf(V1.CsiProblem? proto) => proto is null
        ? CsiProblem.None
        : new(proto.Message, proto.Failures, FieldReader.Time(proto.RetryAtTicks, "problem.retry_at_ticks"));

    private static V1.CsiTopology TopologyOf(Labels place) => new() { Segments = { place.Items } };

    private static ValueList<Labels> Topologies(RepeatedField<V1.CsiTopology> places) =>
        [.. places.Select(static place => FieldReader.Map(place.Segments))];

    /// <summary>The enumerations on the wire are those of the model, after their unspecified value.</summary>
    private static T Known<T>(T value, string field) where T : struct, Enum =>
        Enum.IsDefined(value) ? value : throw new CodecException(field, "has a value that this version does not support");
}
