using Cluster.Model.Routes;

namespace Cluster.Api.Codec;

/// <summary>Encodes the ACME settings of feature level 3.</summary>
public static class AcmeOptionsCodec
{
    /// <summary>Leaves out the key. Returns null for the defaults, which lower feature levels can store.</summary>
    public static V1.AcmeConfig? ToPublicProto(this AcmeOptions model) =>
        model == AcmeOptions.None
            ? null
            : new()
            {
                EabKeyId = model.EabKeyId,
                Profile = model.Profile,
                DnsProvider = model.DnsProvider,
                DnsSecret = model.DnsSecret,
                DnsResolvers = model.DnsResolvers,
                DnsWaitTicks = model.DnsWait.Ticks,
            };

    /// <summary>Returns the settings with those that the message contains.</summary>
    public static AcmeOptions With(this AcmeOptions model, V1.AcmeConfig? proto)
    {
        if (proto is null)
        {
            return model;
        }

        return new()
        {
            EabKeyId = proto.HasEabKeyId ? proto.EabKeyId : model.EabKeyId,
            EabKey = proto.HasEabKeyId || proto.HasEabKey ? proto.EabKey : model.EabKey,
            Profile = proto.HasProfile ? proto.Profile : model.Profile,
            DnsProvider = proto.HasDnsProvider ? proto.DnsProvider : model.DnsProvider,
            DnsSecret = proto.HasDnsSecret ? proto.DnsSecret : model.DnsSecret,
            DnsResolvers = proto.HasDnsResolvers ? proto.DnsResolvers : model.DnsResolvers,
            DnsWait = proto.HasDnsWaitTicks ? TimeSpan.FromTicks(proto.DnsWaitTicks) : model.DnsWait,
        };
    }

    /// <summary>Adds the key, for storage only.</summary>
    internal static V1.RouteConfig WithKeyOf(this V1.RouteConfig proto, AcmeOptions model)
    {
        if (proto.Acme is { } acme)
        {
            acme.EabKey = model.EabKey;
        }

        return proto;
    }
}
