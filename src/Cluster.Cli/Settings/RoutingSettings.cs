using System.Globalization;
using Cluster.Api.V1;
using Cluster.Model.Routes.Edge;
using Cluster.Model.Specs;

namespace Cluster.Cli.Settings;

/// <summary>The settings of <c>route config</c>, except for the external account binding, which has a key.</summary>
internal static class RoutingSettings
{
    private const string Off = Spelling.Off;

    private static readonly (string Name, string Url)[] AcmeServers =
    [
        (Off, ""),
        ("letsencrypt", "https://acme-v02.api.letsencrypt.org/directory"),
        ("letsencrypt-staging", "https://acme-staging-v02.api.letsencrypt.org/directory"),
    ];

    /// <summary>In the order of <see cref="RouteChallenge"/>.</summary>
    public static string[] Challenges { get; } = ["auto", "http", "tls-alpn", "dns"];

    /// <summary>In the order of <see cref="RouteLogMode"/>.</summary>
    public static string[] LogModes { get; } = ["on", "errors", "off"];

    public static SettingTable<RouteConfig> Table { get; } =
        new SettingTable<RouteConfig>()
            .Text(
                "acme",
                "Order certificates from this ACME server, and accept its terms: letsencrypt, letsencrypt-staging, the URL of a directory, or off",
                static config =>
                    Array.Find(AcmeServers, server => server.Url == config.AcmeServer).Name ?? config.AcmeServer,
                static (config, text) =>
                    config.AcmeServer = Array.Find(AcmeServers, server => server.Name == text).Url ?? text
            )
            .Text(
                "acme-email",
                "Contact email address for a new ACME account",
                static config => config.AcmeEmail,
                static (config, text) => config.AcmeEmail = text
            )
            .Text(
                "acme-ca-cert",
                help: null,
                static config => SettingText.OfCertificates(config.AcmeRoots),
                static (config, pem) => config.AcmeRoots = SettingText.CheckCertificates(pem)
            )
            .Choice(
                "acme-challenge",
                "ACME challenge type: auto (default), http, tls-alpn, or dns with --acme-dns-provider or 'clusterd --acme-dns-hook'",
                Challenges,
                static config => (int)config.Challenge,
                static (config, index) => config.Challenge = (RouteChallenge)index
            )
            .Text(
                "acme-profile",
                "Certificate profile for new orders, such as shortlived; or off",
                static config => OrOff(config.Acme?.Profile),
                static (config, text) => AcmeOf(config).Profile = UnlessOff(text)
            )
            .Text(
                "acme-dns-provider",
                "DNS provider for DNS-01, as named by 'lego dnshelp'; or off. Needs lego on every manager",
                static config => OrOff(config.Acme?.DnsProvider),
                static (config, text) => SetProvider(AcmeOf(config), UnlessOff(text))
            )
            .Text(
                "acme-dns-secret",
                "Secret with the DNS provider's credentials, as lines of NAME=VALUE",
                static config => config.Acme?.DnsSecret ?? "",
                static (config, text) => AcmeOf(config).DnsSecret = text
            )
            .Text(
                "acme-dns-resolvers",
                "Resolvers that lego uses, as HOST[:PORT] separated by commas; or off",
                static config => OrOff(config.Acme?.DnsResolvers),
                static (config, text) =>
                    AcmeOf(config).DnsResolvers = string.Join(
                        ',',
                        UnlessOff(text).Split(',', StringSplitOptions.TrimEntries)
                    )
            )
            .Duration(
                "acme-dns-wait",
                "Wait this long for a DNS record, up to 5m, instead of querying the authoritative name servers; 0s queries them",
                static config => TimeSpan.FromTicks(config.Acme?.DnsWaitTicks ?? 0),
                static (config, wait) => AcmeOf(config).DnsWaitTicks = wait.Ticks
            )
            .Choice(
                "access-log",
                "What the nodes record for 'route logs': on (default), errors, or off",
                LogModes,
                static config => (int)config.AccessLog,
                static (config, index) => config.AccessLog = (RouteLogMode)index
            )
            .Switch(
                "traefik-labels",
                "Create routes from the traefik.* labels of services; --traefik-labels=false disables this",
                static config => config.TraefikLabels,
                static (config, isOn) => config.TraefikLabels = isOn
            )
            .Text(
                "dashboard",
                "Serve the dashboard at this host name, such as cluster.example.com, on port 443 of every node; or off",
                static config => OrOff(config.DashboardHost),
                static (config, host) => config.DashboardHost = UnlessOff(host).ToLowerInvariant()
            )
            .List(
                "trusted-proxies",
                help: null,
                static config => config.TrustedProxies?.Subnets ?? [],
                static (config, entries) => config.TrustedProxies = ParsePeers(entries)
            )
            .List(
                "proxy-protocol-from",
                help: null,
                static config => config.ProxyProtocolPeers?.Subnets ?? [],
                static (config, entries) => config.ProxyProtocolPeers = ParsePeers(entries)
            )
            .Text(
                "health-port",
                "Serve a health check for load balancers on this port of every node, which fails while the node is drained; or off",
                static config => config.HealthPort > 0 ? SettingText.Of(config.HealthPort) : Off,
                static (config, text) => config.HealthPort = text == Off ? 0 : ParsePort(text)
            );

    private static string OrOff(string? text) => string.IsNullOrEmpty(text) ? Off : text;

    private static string UnlessOff(string text) => text == Off ? "" : text;

    private static AcmeConfig AcmeOf(RouteConfig config) => config.Acme ??= new();

    /// <summary>The other DNS settings go with their provider.</summary>
    private static void SetProvider(AcmeConfig acme, string provider)
    {
        acme.DnsProvider = provider;
        if (provider.Length == 0)
        {
            acme.DnsSecret = "";
            acme.DnsResolvers = "";
            acme.DnsWaitTicks = 0;
        }
    }

    private static RouteSubnets ParsePeers(ValueList<string> texts)
    {
        if (texts is [Off])
        {
            return new();
        }

        string[] entries =
        [
            .. texts
                .SelectMany(static text => text.Split(',', StringSplitOptions.TrimEntries))
                .Distinct(StringComparer.Ordinal),
        ];
        string? problem = entries.Select(PeerList.FindProblem).OfType<string>().FirstOrDefault();
        return problem is null ? new() { Subnets = { entries } } : throw new CliException(problem);
    }

    private static int ParsePort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
            ? port
            : throw new CliException($"'{text}' is not a port from 1 to 65535, or off");
}
