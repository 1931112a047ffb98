using Cluster.Model.Routes;
using Cluster.Model.Routes.Edge;

namespace Cluster.Api.Codec;

/// <summary>Encodes the settings that every proxy gets.</summary>
public static class ProxySettingsCodec
{
    /// <summary>Sets only what differs from the default, because feature level 2 has none of these fields.</summary>
    public static void WriteTo(this ProxySettings model, V1.RouteConfig proto)
    {
        proto.TrustedProxies = ToProto(model.TrustedProxies);
        proto.ProxyProtocolPeers = ToProto(model.ProxyProtocolPeers);
        if (model.HealthPort != 0)
        {
            proto.HealthPort = model.HealthPort;
        }

        if (model.AccessLog != AccessLogMode.On)
        {
            proto.AccessLog = (V1.RouteLogMode)model.AccessLog;
        }
    }

    /// <summary>Returns the settings with those that the message contains.</summary>
    public static ProxySettings With(this ProxySettings model, V1.RouteConfig proto) =>
        model with
        {
            TrustedProxies = proto.TrustedProxies is { } trusted ? [.. trusted.Subnets] : model.TrustedProxies,
            ProxyProtocolPeers = proto.ProxyProtocolPeers is { } peers ? [.. peers.Subnets] : model.ProxyProtocolPeers,
            HealthPort = proto.HasHealthPort ? proto.HealthPort : model.HealthPort,
            AccessLog = proto.HasAccessLog ? (AccessLogMode)proto.AccessLog : model.AccessLog,
        };

    public static V1.AssignedProxyConfig ToProto(this ProxyAssignment model)
    {
        V1.AssignedProxyConfig proto = new()
        {
            Config = new(),
            EntryPoints = { model.EntryPoints.Select(ToProto) },
            DrainedNodeIds = { model.DrainedNodes.Select(static node => node.ToString()) },
        };
        model.Settings.WriteTo(proto.Config);
        return proto;
    }

    public static ProxyAssignment ToModel(this V1.AssignedProxyConfig proto) =>
        new(ProxySettings.Default.With(proto.Config ?? new()))
        {
            EntryPoints = [.. proto.EntryPoints.Select(ToModel)],
            DrainedNodes =
            [
                .. proto.DrainedNodeIds.Select(static id => FieldReader.RequiredId<NodeId>(id, "drained_node_ids")),
            ],
        };

    private static V1.RouteSubnets? ToProto(ValueList<string> subnets) =>
        subnets.IsEmpty ? null : new() { Subnets = { subnets } };

    private static V1.RouteEntryPoint ToProto(EntryPointTrust model) =>
        new()
        {
            Port = model.Port,
            TrustedProxies = { model.TrustedProxies },
            ProxyProtocolPeers = { model.ProxyProtocolPeers },
        };

    private static EntryPointTrust ToModel(V1.RouteEntryPoint proto) =>
        new(proto.Port, [.. proto.TrustedProxies], [.. proto.ProxyProtocolPeers]);
}
