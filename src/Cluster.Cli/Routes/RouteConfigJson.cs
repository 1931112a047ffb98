using Cluster.Api.V1;
using Cluster.Model.Routes;

namespace Cluster.Cli.Routes;

/// <summary>The output of <c>route config --format</c>. Like the text, it has no key.</summary>
internal static class RouteConfigJson
{
    public static JsonObject Of(RouteConfig config)
    {
        AcmeOptions acme = AcmeOptions.None.With(config.Acme);
        return new JsonObject
        {
            ["ACME"] = new JsonObject
            {
                ["Server"] = config.AcmeServer,
                ["Email"] = config.AcmeEmail,
                ["Challenge"] = RouteConfigCommand.NameOf(config.Challenge),
                ["EABKeyID"] = acme.EabKeyId,
                ["Profile"] = acme.Profile,
                ["DNSProvider"] = acme.DnsProvider,
                ["DNSSecret"] = acme.DnsSecret,
                ["DNSResolvers"] = JsonText.Of(acme.DnsResolvers.Split(',', StringSplitOptions.RemoveEmptyEntries)),
                ["DNSWaitSeconds"] = acme.DnsWait.TotalSeconds,
            },
            ["TraefikLabels"] = config.TraefikLabels,
            ["AccessLog"] = RouteConfigCommand.NameOf(config.AccessLog),
            ["DashboardHost"] = config.DashboardHost,
            ["TrustedProxies"] = JsonText.Of(config.TrustedProxies?.Subnets ?? []),
            ["ProxyProtocolFrom"] = JsonText.Of(config.ProxyProtocolPeers?.Subnets ?? []),
            ["HealthPort"] = config.HealthPort > 0 ? config.HealthPort : null,
            ["RootCertificate"] = config.SiteRoot,
        };
    }
}
