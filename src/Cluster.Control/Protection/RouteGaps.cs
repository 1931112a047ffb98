using System.Net;
using Cluster.Control.Production;
using Cluster.Control.Routes;
using Cluster.Model.Audit;
using Cluster.Model.Routes;
using Cluster.Model.Routes.Middlewares;

namespace Cluster.Control.Protection;

/// <summary>Finds sites that visitors reach without TLS, or with a certificate warning.</summary>
/// <param name="services">Those that are checked.</param>
internal sealed class RouteGaps(StoreView view, RouteTable table, IEnumerable<ServiceRecord> services)
{
    private const string StagingServer = "https://acme-staging";

    /// <summary>No public CA issues certificates below these, so the cluster's own CA is the right one.</summary>
    private static readonly string[] PrivateSuffixes = [".internal", ".local", ".localhost", ".lan", ".home.arpa"];

    private readonly Dictionary<ServiceId, ServiceRecord> _services = services.ToDictionary(static one => one.Id);

    public IEnumerable<Gap> FindUntrusted(IEnumerable<SiteCertificate> sites)
    {
        ILookup<string, RouteSpec> routes = table
            .Services.SelectMany(static service => service.Routes)
            .Where(static route => route.EndsTls)
            .ToLookup(static route => route.Host, StringComparer.Ordinal);
        return from site in sites.OrderBy(static site => site.Host, StringComparer.Ordinal)
            where site.IsInternal || IsStaging(site.AcmeServer)
            where site.Service.IsNone || _services.ContainsKey(site.Service)
            where HasPublicName(site.Host) && !ArePrivate([.. routes[site.Host]])
            select OfSite(site);
    }

    /// <summary>The fix is not <c>--route-add</c>, which would have to repeat the route's credentials.</summary>
    public IEnumerable<Gap> FindPlain() =>
        from routed in table.Services.OrderBy(static routed => routed.Name, StringComparer.Ordinal)
        where _services.ContainsKey(routed.Id)
        from route in routed.Routes
        where ProductionDefaults.Redirects(route) && route.ReachesTasks()
        where !route.Middlewares.Any(static step => step is Redirect { From: "", To: RouteSpec.ToHttps })
        let gap = Gap.OfService(GapKind.PlainHttp, view, _services[routed.Id], ClusterGaps.ProductionCommand)
        select gap with
        {
            Subject = $"route {RouteSyntax.AddressOf(route)}",
        };

    private static bool IsStaging(string server) => server.StartsWith(StagingServer, StringComparison.Ordinal);

    private static bool HasPublicName(string host)
    {
        bool isDomain = host.Contains('.', StringComparison.Ordinal) && !IPAddress.TryParse(host, out _);
        return isDomain && !PrivateSuffixes.Any(suffix => host.EndsWith(suffix, StringComparison.Ordinal));
    }

    private static bool ArePrivate(RouteSpec[] routes) =>
        routes.Length > 0 && routes.All(static route => route.Address is not null);

    private Gap OfSite(SiteCertificate site)
    {
        ServiceRecord? service = _services.GetValueOrDefault(site.Service);
        string server = RouteCommands.SettingsOf(view).AcmeServer;

        // With ACME on, the order is under way or has failed, and the details say why.
        string fix =
            server.Length == 0 || IsStaging(server)
                ? "cluster route config --acme letsencrypt --acme-email EMAIL"
                : AuditText.OfCommand(["cluster", "route", "inspect", service?.Spec.Name ?? site.Host]);
        Gap gap = service is null
            ? Gap.OfCluster(GapKind.UntrustedCertificate, fix)
            : Gap.OfService(GapKind.UntrustedCertificate, view, service, fix);
        return gap with { Subject = $"site {site.Host}" };
    }
}
