using Cluster.Model.Identities;

namespace Cluster.Api.Codec;

/// <summary>Encodes teams and their quotas.</summary>
public static class TeamCodec
{
    public static V1.Team ToProto(this TeamRecord model) =>
        new()
        {
            Name = model.Name,
            Meta = model.Meta.ToProto(),
            Scope = model.Scope.ToProto(),
            Quota = model.Quota.ToProto(),
            PersonalTo = model.PersonalTo,
        };

    public static TeamRecord ToModel(this V1.Team proto) =>
        new()
        {
            Name = proto.Name,
            Meta = proto.Meta?.ToModel() ?? default,
            Scope = proto.Scope?.ToModel() ?? AccessScope.Nothing,
            Quota = proto.Quota?.ToModel() ?? default,
            PersonalTo = proto.PersonalTo,
        };

    public static V1.TeamResources ToProto(this TeamResources model) =>
        new()
        {
            NanoCpus = model.NanoCpus,
            MemoryBytes = model.MemoryBytes,
            Tasks = model.Tasks,
            VolumeBytes = model.VolumeBytes,
        };

    public static TeamResources ToModel(this V1.TeamResources proto) =>
        new(proto.NanoCpus, proto.MemoryBytes, proto.Tasks, proto.VolumeBytes);
}
