using Cluster.Control.Routes;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Traefik;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikCluster;
using static Cluster.UnitTests.Routes.TraefikScene;

namespace Cluster.UnitTests.Routes;

/// <summary>What the extended translation takes from Traefik's providers, entry points and services.</summary>
public sealed class TraefikDefaultsTests
{
    private const string Redirect = Web + " --entrypoints.web.http.redirections.entrypoint.to=websecure";
    private const string Database = Web + " --entrypoints.db.address=:5000";

    private readonly TraefikScene _scene = new();

    [Theory]
    [InlineData(Web, "front", Port, "site")]
    [InlineData("--providers.docker.swarmMode --entryPoints.web.address=:80", "front", Port, "site")]
    [InlineData(Web, "back", Port, "404")]
    [InlineData(Web, "front", "swarm.network=front", "404")]
    [InlineData("--entrypoints.web.address=:80", "front", Port, "404")]
    [InlineData(Web + " --configfile=/unknown.yml", "front", Port, "404")]
    [InlineData(Web + " --providers.swarm.exposedByDefault=false", "front", Port, "404")]
    [InlineData(Web + " --providers.swarm.constraints=Label(`a`,`b`)", "front", Port, "404")]
    public void Exposes_by_default_only_what_traefik_serves(
        string arguments,
        string network,
        string label,
        string expected
    ) =>
        Assert.Equal(
            expected,
            _scene.Deploy(Door(arguments), On(network, WithoutEnable(Site(label)))).Visit("http://a.org")
        );

    [Theory]
    [InlineData("404", "needs the label", "enable=true")]
    [InlineData("403", "no provider docker", Port, "http.routers.site.middlewares=login@docker")]
    [InlineData("403", "no provider docker", Port, "http.routers.site.service=site@docker")]
    public void A_router_that_traefik_drops_is_not_served(string expected, string reason, params string[] labels)
    {
        TraefikCluster cluster = _scene.Deploy(Door(Web), Site(labels));
        Assert.Equal(expected, cluster.Visit("http://a.org"));
        Assert.Contains(reason, cluster.Notes, StringComparison.Ordinal);
    }

    [Fact]
    public void An_upgrade_opens_nothing_until_it_is_confirmed()
    {
        TraefikScene old = new(isExtended: false);
        ServiceSpec same = Service("same", "http.routers.same.rule=Host(`b.org`)", Port);
        Assert.Equal("404", old.Deploy(Door(Web), WithoutEnable(Site(Port)), same).Visit("http://a.org"));
        RouteNote note = Assert.Single(TraefikUpgrade.Preview(old.Control.State));
        Assert.StartsWith("route 'a.org' will open to everyone", note.Text, StringComparison.Ordinal);

        old.Control.Do(static t => RouteCommands.Configure(t, settings => TraefikUpgrade.Confirm(t, settings)));
        Assert.Equal("site", old.Cluster.Visit("http://a.org"));
        Assert.Empty(TraefikUpgrade.Preview(old.Control.State));
    }

    [Theory]
    [InlineData("Host(`{{ normalize .Name }}`)", "shop-web")]
    [InlineData("Host(`{{ .Name | trimPrefix \"shop-\" }}.org`)", "web.org")]
    [InlineData("Host(`{{ index .Labels \"none\" | default (splitList \"-\" .Name | first) }}.org`)", "shop.org")]
    [InlineData("Host(`{{ env \"HOST\" }}`)", null)]
    public void A_service_without_routers_gets_the_default_rule(string rule, string? host)
    {
        ServiceSpec door = Door(Web);
        door = door with
        {
            Container = door.Container with
            {
                Args = [.. door.Container.Args, $"--providers.swarm.defaultRule={rule}"],
            },
        };
        _scene.Deploy(door, Service("shop_web", Port));
        Assert.Equal(host, _scene.RoutesOf("shop_web").SingleOrDefault()?.Host);
    }

    [Theory]
    [InlineData("front", "enable=true", "other")]
    [InlineData("front", "enable=false", "403")]
    [InlineData("front", "http.services.site.middlewares=login", "403")]
    [InlineData("back", "enable=true", "403")]
    public void A_router_reaches_the_service_of_other_labels(string network, string label, string expected)
    {
        _scene.Deploy(
            Door(Web),
            Site("http.routers.site.service=site@swarm", "http.services.own.loadbalancer.server.port=1"),
            On(network, Service("other", Port, label))
        );
        Assert.Equal(expected, _scene.Cluster.Visit("http://a.org"));
    }

    [Theory]
    [InlineData("traefik", "", true)]
    [InlineData("traefik:v3.3", "", true)]
    [InlineData("traefik:2.11.24", "", true)]
    [InlineData("traefik:v3.3.5", "", false)]
    [InlineData("traefik:v2.10", "", false)]
    [InlineData("example/door:9", "", false)]
    [InlineData("traefik:v3", " --entrypoints.web.http.sanitizePath=false", false)]
    public void Slashes_are_merged_if_that_traefik_merges_them(string image, string arguments, bool expected)
    {
        _scene.Deploy(Door(Web + arguments).WithImage(image), Site(Port));
        Assert.Equal(expected, _scene.RoutesOf("site").Single().MergesSlashes);
    }

    [Fact]
    public void Routes_get_the_port_host_header_timeout_and_wildcards()
    {
        ServiceSpec site = Site(
            "http.services.site.loadbalancer.passHostHeader=false",
            "http.routers.site.tls.domains[0].sans=a.org,*.A.org"
        );
        _scene.Deploy(
            Door(Web + " --entrypoints.websecure.http.tls.domains[0].main=*.b.org"),
            TraefikContainerPort.WithExposed(site, ["53/udp", "9000", "3000-3005"])
        );
        RouteSpec route = _scene.RoutesOf("site").Single();
        Assert.Equal((3000, TimeSpan.FromDays(1)), (route.Port, route.Timeout));
        Assert.Equal("Host:", Assert.Single(route.RequestHeaders));
        Assert.Equal("*.a.org *.b.org", string.Join(' ', route.CertificateDomains));
    }

    [Fact]
    public void An_entry_point_redirects_all_hosts_and_can_do_so_temporarily()
    {
        TraefikCluster cluster = _scene.Deploy(
            Door(Redirect + " --entrypoints.web.http.redirections.entrypoint.permanent=false"),
            Site(Port, "http.routers.site.tls=true")
        );
        Assert.Equal("30x site", cluster.VisitBoth("a.org"));
        Assert.Equal("30x 404", cluster.VisitBoth("b.org"));
        Assert.False(_scene.RoutesOf("site").Single(static route => route.Tls == RouteTls.Off).IsPermanent);
    }

    [Fact]
    public void A_router_without_a_service_redirects_and_refuses_the_rest()
    {
        ServiceSpec site = Site(
            Port,
            "http.routers.site.service=noop@internal",
            "http.routers.site.middlewares=move",
            "http.middlewares.move.redirectregex.regex=^http://a.org/old",
            "http.middlewares.move.redirectregex.replacement=http://b.org/"
        );
        Assert.Equal("403", _scene.Deploy(Door(Web), site).Visit("http://a.org/new"));
        Assert.Contains(
            "redirect=http://b.org/",
            RouteSyntax.Format(_scene.RoutesOf("site").Single()),
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("enable=true", 5432)]
    [InlineData("tcp.routers.db.middlewares=office", null)]
    [InlineData("tcp.routers.db.tls=true", null)]
    [InlineData("tcp.routers.db.entrypoints=web", null)]
    [InlineData("tcp.routers.other.rule=ClientIP(`10.0.0.1`)", null)]
    [InlineData("tcp.services.db.loadbalancer.proxyprotocol.version=1", null)]
    public void A_plain_tcp_router_gets_the_published_port(string label, int? port)
    {
        _scene.Deploy(Door(Database), TcpService(label));
        Assert.Equal(port, _scene.RoutesOf("db").SingleOrDefault()?.TcpPort);
    }

    [Fact]
    public void A_tcp_router_takes_no_port_that_is_in_use()
    {
        ServiceSpec publisher = Service("old") with { Ports = TraefikCluster.Traefik("5432:1", "").Ports };
        Assert.Contains(
            "service old publishes",
            _scene.Deploy(Door(Database), publisher, TcpService("enable=true")).Notes,
            StringComparison.Ordinal
        );
        Assert.Empty(_scene.RoutesOf("db"));
    }

    [Fact]
    public void Trusts_the_listed_proxies_but_never_everyone()
    {
        TraefikCluster cluster = _scene.Deploy(
            Door(Web + " --entrypoints.web.forwardedHeaders.trustedIPs=10.0.0.0/8,0.0.0.0/0"),
            Site()
        );
        Assert.Equal(new(80, ["10.0.0.0/8"], []), Assert.Single(cluster.Table.EntryPoints));
        Assert.Contains("0.0.0.0/0", cluster.Notes, StringComparison.Ordinal);
    }

    private static ServiceSpec TcpService(string label) =>
        Service(
            "db",
            "tcp.routers.db.rule=HostSNI(`*`)",
            "tcp.routers.db.entrypoints=db",
            "tcp.services.db.loadbalancer.server.port=5432",
            label
        );
}
