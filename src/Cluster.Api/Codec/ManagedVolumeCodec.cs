using Cluster.Model.Volumes;

namespace Cluster.Api.Codec;

/// <summary>Encodes the records of volumes, and what agents and managers tell each other about them.</summary>
public static class ManagedVolumeCodec
{
    public static V1.ManagedVolume ToProto(this VolumeRecord model) => new()
    {
        Id = model.Id.ToString(),
        Name = model.Name,
        NodeId = model.NodeId.ToString(),
        NodeName = model.NodeName,
        Identity = model.Identity.ToProto(),
        Unconfirmed = model.IsUnconfirmed,
        Epoch = model.Epoch,
        Phase = (V1.VolumePhase)model.Phase,
        SinceTicks = model.Since.Ticks,
        Done = model.IsDone,
        Error = model.Error,
        Asked = model.Asked.ToProto(),
        Policy = model.Policy.ToProto(),
        Holders = { model.Holders.Select(ToProto) },
        Guarded = model.IsGuarded,
        HasWitnesses = model.HasWitnesses,
        GroupId = model.Group.ToString(),
        NeedsRestart = model.NeedsRestart,
        Restarted = model.WasRestarted,
        LostAtTicks = model.LostAt.Ticks,
        LeaseLimit = model.LeaseLimit is { } limit
            ? new() { FailoverTimeoutTicks = limit.Terms.FailoverTimeout.Ticks, Incarnation = limit.Incarnation }
            : null,
        FinalSnapshot = ToProto(model.FinalSnapshot),
        ActiveAtTicks = model.ActiveAt.Ticks,
        WantedNodeId = model.WantedNode.ToString(),
        KeepsTasks = model.KeepsTasks,
        SealedEpoch = model.SealedEpoch,
        RestoredEpoch = model.RestoredEpoch,
        Images = { model.Images },
        Move = model.Move is not { } move ? null : new()
        {
            TargetNodeId = move.Target.ToString(),
            Reason = move.Reason,
            SourceNodeId = move.Source.ToString(),
            Snapshot = ToProto(move.Snapshot),
            Failover = move.IsFailover,
        },
        Failures = model.Failures,
        FailedNodeId = model.FailedNode.ToString(),
        Loss = model.Loss is not { } loss ? null : new()
        {
            NodeId = loss.NodeId.ToString(),
            NodeName = loss.NodeName,
            FromTicks = loss.From.Ticks,
            UntilTicks = loss.Until.Ticks,
            Snapshot = loss.Snapshot,
            Kept = loss.IsKept,
            NothingLost = loss.IsNothingLost,
        },
        Event = ToProto(model.Event),
        ReplicaEvent = ToProto(model.ReplicaEvent),
    };

    public static VolumeRecord ToModel(this V1.ManagedVolume proto) => new()
    {
        Id = FieldReader.RequiredId<VolumeId>(proto.Id, "id"),
        Name = proto.Name,
        NodeId = FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"),
        NodeName = proto.NodeName,
        Identity = proto.Identity.ToModel(),
        IsUnconfirmed = proto.Unconfirmed,
        Epoch = proto.Epoch,
        Phase = Known((VolumePhase)proto.Phase, "phase"),
        Since = FieldReader.Time(proto.SinceTicks, "since_ticks"),
        IsDone = proto.Done,
        Error = proto.Error,
        Asked = proto.Asked.ToModel(),
        Policy = proto.Policy.ToModel(),
        Holders = FieldReader.List(proto.Holders, "holders", ToModel),
        IsGuarded = proto.Guarded,
        HasWitnesses = proto.HasWitnesses,
        Group = FieldReader.OptionalId<VolumeId>(proto.GroupId, "group_id"),
        NeedsRestart = proto.NeedsRestart,
        WasRestarted = proto.Restarted,
        LostAt = FieldReader.Time(proto.LostAtTicks, "lost_at_ticks"),
        LeaseLimit = proto.LeaseLimit is { } limit
            ? new(new LeaseTerms(new TimeSpan(limit.FailoverTimeoutTicks)), limit.Incarnation)
            : null,
        FinalSnapshot = ToModel(proto.FinalSnapshot),
        ActiveAt = FieldReader.Time(proto.ActiveAtTicks, "active_at_ticks"),
        WantedNode = FieldReader.OptionalId<NodeId>(proto.WantedNodeId, "wanted_node_id"),
        KeepsTasks = proto.KeepsTasks,
        SealedEpoch = proto.SealedEpoch,
        RestoredEpoch = proto.RestoredEpoch,
        Images = FieldReader.Texts(proto.Images),
        Move = FieldReader.OrDefault<V1.VolumeMove, VolumeMove?>(proto.Move, "move", ToModel, null),
        Failures = proto.Failures,
        FailedNode = FieldReader.OptionalId<NodeId>(proto.FailedNodeId, "failed_node_id"),
        Loss = FieldReader.OrDefault<V1.VolumeLoss, VolumeLoss?>(proto.Loss, "loss", ToModel, null),
        Event = ToModel(proto.Event, "event.at_ticks"),
        ReplicaEvent = ToModel(proto.ReplicaEvent, "replica_event.at_ticks"),
    };

    public static V1.CopyPolicy? ToProto(this CopyPolicy model) =>
        model == default ? null : new() { Copies = model.Copies, EveryTicks = model.Every.Ticks };

    public static CopyPolicy ToModel(this V1.CopyPolicy? proto) =>
        proto is null ? default : new(proto.Copies, new TimeSpan(proto.EveryTicks));

    public static V1.VolumeAssignment ToProto(this VolumeAssignment model) => new()
    {
        Name = model.Name,
        Epoch = model.Epoch,
        Duty = (V1.VolumeDuty)model.Duty,
        EveryTicks = model.Every.Ticks,
        SourceNodeId = model.Source.ToString(),
        Snapshot = ToProto(model.Snapshot),
        KeepAs = model.KeepAs,
        MustExist = model.MustExist,
        Identity = model.Identity.ToProto(),
        NextGeneration = model.NextGeneration,
        Leased = model.IsLeased,
        Moving = model.IsMoving,
        GroupId = model.Group.ToString(),
        Images = { model.Images },
    };

    public static VolumeAssignment ToModel(this V1.VolumeAssignment proto, VolumeId id) =>
        new(id, proto.Name, proto.Epoch, Known((VolumeDuty)proto.Duty, "duty"))
        {
            Every = new TimeSpan(proto.EveryTicks),
            Source = FieldReader.OptionalId<NodeId>(proto.SourceNodeId, "source_node_id"),
            Snapshot = ToModel(proto.Snapshot),
            KeepAs = proto.KeepAs,
            MustExist = proto.MustExist,
            Identity = proto.Identity.ToModel(),
            NextGeneration = proto.NextGeneration,
            IsLeased = proto.Leased,
            IsMoving = proto.Moving,
            Group = FieldReader.OptionalId<VolumeId>(proto.GroupId, "group_id"),
            Images = FieldReader.Texts(proto.Images),
        };

    public static V1.VolumeStatus ToProto(this VolumeStatus model) => new()
    {
        VolumeId = model.Id.ToString(),
        Epoch = model.Epoch,
        Duty = (V1.VolumeDuty)model.Duty,
        Done = model.IsDone,
        Newest = ToProto(model.Newest),
        Copy = ToProto(model.Copy),
        Fetching = ToProto(model.Fetching),
        FetchedBytes = model.FetchedBytes,
        TotalBytes = model.TotalBytes,
        Error = model.Error,
        HasLease = model.HasLease,
        AcceptsLeaseTerms = model.AcceptsLeaseTerms,
        Promises = ToProto(model.Promises),
        FinalSnapshot = ToProto(model.FinalSnapshot),
        Missing = model.IsMissing,
        NeedsRestart = model.NeedsRestart,
    };

    public static VolumeStatus ToModel(this V1.VolumeStatus proto) => new(
        FieldReader.RequiredId<VolumeId>(proto.VolumeId, "volume_id"), proto.Epoch,
            Known((VolumeDuty)proto.Duty, "duty"))
    {
        IsDone = proto.Done,
        Newest = ToModel(proto.Newest),
        Copy = ToModel(proto.Copy),
        Fetching = ToModel(proto.Fetching),
        FetchedBytes = Math.Max(0, proto.FetchedBytes),
        TotalBytes = Math.Max(0, proto.TotalBytes),
        Error = proto.Error,
        HasLease = proto.HasLease,
        AcceptsLeaseTerms = proto.AcceptsLeaseTerms,
        Promises = ToModel(proto.Promises),
        FinalSnapshot = ToModel(proto.FinalSnapshot),
        IsMissing = proto.Missing,
        NeedsRestart = proto.NeedsRestart,
    };

    public static V1.VolumeAdvice ToProto(this VolumeAdvice model) => new()
    {
        VolumeId = model.Id.ToString(),
        Epoch = model.Epoch,
        RenewsLease = model.RenewsLease,
        Peers = { model.Peers.Select(ToProto) },
        FailoverTimeoutTicks = model.LeaseTerms.FailoverTimeout.Ticks,
        ReplicasDown = model.AreReplicasDown,
        Newest = ToProto(model.Newest),
        WantsSnapshot = model.WantsSnapshot,
        Urgent = model.IsUrgent,
        Needed = { (model.Needed ?? []).Select(ToProto).OfType<V1.CopyStamp>() },
        NeededComplete = model.Needed is not null,
    };

    public static VolumeAdvice ToModel(this V1.VolumeAdvice proto) =>
        new(FieldReader.RequiredId<VolumeId>(proto.VolumeId, "volume_id"), proto.Epoch)
        {
            RenewsLease = proto.RenewsLease,
            Peers = FieldReader.List(proto.Peers, "peers", ToModel),
            LeaseTerms = new(new TimeSpan(proto.FailoverTimeoutTicks)),
            AreReplicasDown = proto.ReplicasDown,
            Newest = ToModel(proto.Newest),
            WantsSnapshot = proto.WantsSnapshot,
            IsUrgent = proto.Urgent,
            Needed = proto.NeededComplete ? proto.Needed.Select(ToModel).ToValueList() : default(ValueList<CopyStamp>?),
        };

    private static V1.VolumePromiseStatus? ToProto(PromiseStatus? model) => model is null ? null : new()
    {
        WitnessNodeIds = { model.Witnesses.Select(static id => id.ToString()) },
        FailoverTimeoutTicks = model.Terms.FailoverTimeout.Ticks,
        QuietTicks = model.QuietFor.Ticks,
        PromisedAtTicks = model.PromisedAt.Ticks,
    };

    private static PromiseStatus? ToModel(V1.VolumePromiseStatus? proto) => proto is null ? null : new()
    {
        Witnesses = proto.WitnessNodeIds.Select(static id => FieldReader.RequiredId<NodeId>(id, "witness_node_ids")).ToValueList(),
        Terms = new(new TimeSpan(Math.Clamp(proto.FailoverTimeoutTicks, 0, VolumeLease.FailOverAfter.Ticks))),
        QuietFor = new TimeSpan(proto.QuietTicks),
        PromisedAt = FieldReader.Time(proto.PromisedAtTicks, "promised_at_ticks"),
    };

    private static V1.VolumePeer ToProto(VolumePeer model) => new()
    {
        NodeId = model.NodeId.ToString(),
        Address = model.Address.ToString(),
        UdpPort = model.UdpPort,
        Key = FieldReader.ToBytes(model.Key),
    };

    private static VolumePeer ToModel(V1.VolumePeer proto) => new(
        FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"), FieldReader.OptionalAddress(proto.Address, "address"),
        proto.UdpPort, FieldReader.Number128(proto.Key, "key"));

    private static V1.VolumeHolder ToProto(VolumeHolder model) => new()
    {
        NodeId = model.NodeId.ToString(),
        Copy = ToProto(model.Copy),
        AnsweredEpoch = model.Answered,
        RetireAs = model.RetireAs,
        Leaving = model.IsLeaving,
        Witness = model.IsWitness,
        Stale = model.IsStale,
        Error = model.Error,
    };

    private static VolumeHolder ToModel(V1.VolumeHolder proto) =>
        new(FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"))
    {
        Copy = ToModel(proto.Copy),
        Answered = proto.AnsweredEpoch,
        RetireAs = proto.RetireAs,
        IsLeaving = proto.Leaving,
        IsWitness = proto.Witness,
        IsStale = proto.Stale,
        Error = proto.Error,
    };

    private static VolumeMove ToModel(V1.VolumeMove proto) =>
        new(FieldReader.RequiredId<NodeId>(proto.TargetNodeId, "target_node_id"), proto.Reason)
        {
            Source = FieldReader.OptionalId<NodeId>(proto.SourceNodeId, "source_node_id"),
            Snapshot = ToModel(proto.Snapshot),
            IsFailover = proto.Failover,
        };

    private static VolumeLoss ToModel(V1.VolumeLoss proto) => new(
        FieldReader.RequiredId<NodeId>(proto.NodeId, "node_id"), proto.NodeName,
        FieldReader.Time(proto.FromTicks, "from_ticks"), FieldReader.Time(proto.UntilTicks, "until_ticks"),
            proto.Snapshot)
    {
        IsKept = proto.Kept,
        IsNothingLost = proto.NothingLost,
    };

    private static V1.VolumeEvent? ToProto(VolumeEvent? model) =>
        model is null ? null : new() { Action = model.Action, Message = model.Message, AtTicks = model.At.Ticks };

    private static VolumeEvent? ToModel(V1.VolumeEvent? proto, string timeField) =>
        proto is null ? null : new(proto.Action, proto.Message, FieldReader.Time(proto.AtTicks, timeField));

    private static V1.VolumeCopy? ToProto(VolumeCopy? model) =>
        model is null ? null : new() { Stamp = ToProto(model.Stamp), TakenAtTicks = model.TakenAt.Ticks };

    private static VolumeCopy? ToModel(V1.VolumeCopy? proto) =>
        proto is null ? null : new(ToModel(proto.Stamp), FieldReader.Time(proto.TakenAtTicks, "taken_at_ticks"));

    private static V1.CopyStamp? ToProto(CopyStamp model) =>
        model.IsNone ? null : new() { Epoch = model.Epoch, Number = model.Number, Draft = model.IsDraft };

    private static CopyStamp ToModel(V1.CopyStamp? proto) =>
        proto is null or { Epoch: 0 } ? default : new(proto.Epoch, proto.Number, proto.Draft);

    private static T Known<T>(T value, string field) where T : struct, Enum =>
        Enum.IsDefined(value) ? value : throw new CodecException(field, $"{value} is not known to this version");
}
