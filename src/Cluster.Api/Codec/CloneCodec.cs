using Cluster.Model.Clones;
using Cluster.Model.Identities;

namespace Cluster.Api.Codec;

/// <summary>Encodes the part of a stack's record that makes it a clone.</summary>
public static class CloneCodec
{
    public static V1.CloneInfo ToProto(this CloneInfo model) =>
        new()
        {
            Source = model.Source,
            FromBackup = model.IsFromBackup,
            ExpiresAtTicks = model.ExpiresAt.Ticks,
            Allowances = new()
            {
                Outbound = model.Allowances.Outbound,
                Networks = { model.Allowances.Networks },
                Binds = { model.Allowances.Binds },
            },
            Routes = { model.Routes.Select(ToProto) },
            ExternalData = { model.ExternalData.Select(static grant => grant.ToString()) },
            Started = model.IsStarted,
            VolumesDeleted = model.AreVolumesDeleted,
        };

    public static CloneInfo ToModel(this V1.CloneInfo proto) =>
        new()
        {
            Source = proto.Source,
            IsFromBackup = proto.FromBackup,
            ExpiresAt = new(proto.ExpiresAtTicks),
            Allowances = proto.Allowances?.ToModel() ?? new(),
            Routes = [.. proto.Routes.Select(ToModel)],
            ExternalData = [.. proto.ExternalData.Select(Grant.Split).OfType<Grant>()],
            IsStarted = proto.Started,
            AreVolumesDeleted = proto.VolumesDeleted,
        };

    public static CloneAllowances ToModel(this V1.CloneAllowances proto) =>
        new()
        {
            Outbound = proto.Outbound,
            Networks = [.. proto.Networks],
            Binds = [.. proto.Binds],
        };

    private static V1.CloneRoute ToProto(CloneRoute model) =>
        new()
        {
            Route = model.Route.ToProto(),
            ReplacedHost = model.ReplacedHost,
            Service = model.Service,
        };

    private static CloneRoute ToModel(V1.CloneRoute proto) =>
        new(proto.Route?.ToModel() ?? new()) { ReplacedHost = proto.ReplacedHost, Service = proto.Service };
}
