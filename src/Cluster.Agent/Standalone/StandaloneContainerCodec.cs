using Cluster.Api.Codec;

namespace Cluster.Agent.Standalone;

/// <summary>Encodes standalone containers for storage and for the API.</summary>
internal static class StandaloneContainerCodec
{
    public static Api.V1.LocalContainer ToProto(this StandaloneContainer model) => new()
    {
        Id = model.Id.ToString(),
        Spec = model.Spec.ToProto(),
        ImageDigest = model.ImageDigest,
        CreatedAtTicks = model.CreatedAt.Ticks,
        Status = new Api.V1.LocalContainerStatus
        {
            State = ToProto(model.Status.State),
            StartedAtTicks = model.Status.StartedAt.Ticks,
            FinishedAtTicks = model.Status.FinishedAt.Ticks,
            ExitCode = model.Status.ExitCode,
            OutOfMemory = model.Status.WasOutOfMemory,
            Error = model.Status.Error,
            Restarts = model.Status.Restarts,
            Stopped = model.Status.IsStopped,
            Paused = model.Status.IsPaused,
            RemovesVolumes = model.Status.RemovesVolumes,
            Pid = model.Status.Pid,
            Addresses = { model.Status.Addresses },
            NextStartTicks = model.Status.NextStartAt.Ticks,
            RestartDelayTicks = model.Status.RestartDelay.Ticks,
            Health = model.Status.Health?.ToProto(),
        },
        NetworkAddresses = { model.Addresses.Select(static address => address.ToProto()) },
        SharedMounts = { model.SharedMounts.Select(static mount => mount.ToProto()) },
        Process = { model.Process },
        Task = model.IsTask,
    };

    public static StandaloneContainer ToModel(this Api.V1.LocalContainer proto) => new(
        TaskId.TryParse(proto.Id, out TaskId id) ? id : throw new CodecException("id", $"'{proto.Id}' is not an id"),
        proto.Spec.ToModel(),
        proto.ImageDigest,
        new ClusterTime(proto.CreatedAtTicks),
        new LocalStatus
        {
            State = ToModel(proto.Status.State),
            StartedAt = new ClusterTime(proto.Status.StartedAtTicks),
            FinishedAt = new ClusterTime(proto.Status.FinishedAtTicks),
            ExitCode = proto.Status.ExitCode,
            WasOutOfMemory = proto.Status.OutOfMemory,
            Error = proto.Status.Error,
            Restarts = proto.Status.Restarts,
            IsStopped = proto.Status.Stopped,
            IsPaused = proto.Status.Paused,
            RemovesVolumes = proto.Status.RemovesVolumes,
            Pid = proto.Status.Pid,
            Addresses = proto.Status.Addresses.ToValueList(),
            NextStartAt = new ClusterTime(proto.Status.NextStartTicks),
            RestartDelay = TimeSpan.FromTicks(proto.Status.RestartDelayTicks),
            Health = proto.Status.Health?.ToModel(),
        })
    {
        Addresses = proto.NetworkAddresses.Select(NetworkCodec.ToModel).ToValueList(),
        SharedMounts = proto.SharedMounts.Select(ContainerCodec.ToModel).ToValueList(),
        Process = proto.Process.ToValueList(),
    };

    public static Api.V1.ContainerEvent ToProto(this LocalEvent model) => model.Other is { } other ? new()
    {
        AtTicks = model.At.Ticks,
        Other = new Api.V1.LocalObjectEvent { Type = other.Type, Action = other.Action, Id = other.Id, Attributes = { other.Attributes.Items } },
    } : new()
    {
        AtTicks = model.At.Ticks,
        Container = model.Container?.ToProto(),
        Action = model.Action switch
        {
            LocalAction.Create => Api.V1.ContainerAction.Create,
            LocalAction.Start => Api.V1.ContainerAction.Start,
            LocalAction.Die => Api.V1.ContainerAction.Die,
            LocalAction.Stop => Api.V1.ContainerAction.Stop,
            LocalAction.Rename => Api.V1.ContainerAction.Rename,
            LocalAction.Pause => Api.V1.ContainerAction.Pause,
            LocalAction.Unpause => Api.V1.ContainerAction.Unpause,
            LocalAction.Update => Api.V1.ContainerAction.Update,
            LocalAction.Health => Api.V1.ContainerAction.Health,
            _ => Api.V1.ContainerAction.Destroy,
        },
    };

    private static Api.V1.LocalContainerState ToProto(LocalState state) => state switch
    {
        LocalState.Created => Api.V1.LocalContainerState.Created,
        LocalState.Starting => Api.V1.LocalContainerState.Starting,
        LocalState.Running => Api.V1.LocalContainerState.Running,
        LocalState.Restarting => Api.V1.LocalContainerState.Restarting,
        LocalState.Exited => Api.V1.LocalContainerState.Exited,
        _ => Api.V1.LocalContainerState.Removing,
    };

    private static LocalState ToModel(Api.V1.LocalContainerState state) => state switch
    {
        Api.V1.LocalContainerState.Created => LocalState.Created,
        Api.V1.LocalContainerState.Starting => LocalState.Starting,
        Api.V1.LocalContainerState.Running => LocalState.Running,
        Api.V1.LocalContainerState.Restarting => LocalState.Restarting,
        Api.V1.LocalContainerState.Exited => LocalState.Exited,
        Api.V1.LocalContainerState.Removing => LocalState.Removing,
        _ => throw new CodecException("state", $"{(int)state} is not a known value"),
    };
}
