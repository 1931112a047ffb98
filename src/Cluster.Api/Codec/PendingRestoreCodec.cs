using Cluster.Model.Backups;

namespace Cluster.Api.Codec;

/// <summary>Encodes the progress of a restore from a backup repository.</summary>
public static class PendingRestoreCodec
{
    public static V1.PendingRestore ToProto(this PendingRestore model) =>
        new()
        {
            Backup = model.Backup,
            HasData = model.HasData,
            CompletedAtTicks = model.CompletedAt.Ticks,
            Successors = { model.Successors.Items },
            Volumes = { model.Volumes.Items },
        };

    public static PendingRestore ToModel(this V1.PendingRestore proto) =>
        new(proto.Backup)
        {
            HasData = proto.HasData,
            CompletedAt = FieldReader.Time(proto.CompletedAtTicks, "completed_at_ticks"),
            Successors = FieldReader.Map(proto.Successors),
            Volumes = FieldReader.Map(proto.Volumes),
        };
}
