using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikCluster;

namespace Cluster.UnitTests.Routes;

/// <summary>The guard of a router holds against every other router, whether or not the cluster serves it.</summary>
public sealed class TraefikGuardTests
{
    private const string Guard = "http.routers.guard.";

    [Theory]
    [InlineData("401 401")]
    [InlineData("403 403", Guard + "middlewares=sso")]
    [InlineData("403 403", Guard + "service=noop@internal")]
    [InlineData("403 403", Guard + "service=api@internal")]
    [InlineData("403 403", Guard + "entrypoints=public")]
    [InlineData("403 403", Guard + "entrypoints=web,public")]
    [InlineData("401 404", Guard + "entrypoints=web")]
    [InlineData("401 401", Guard + "priority=9223372036854774807")]
    [InlineData("401 401", Guard + "priority=13")]
    [InlineData("403 403", Guard + "rule=PathPrefix(`/admin`) && Method(`GET`)")]
    [InlineData("30x site", Guard + "rule=PathPrefix(`/admin`) && Method(`GET`)", Guard + "middlewares=up")]
    [InlineData("30x 401", Guard + "tls=")]
    public void A_guard_for_all_hosts_covers_the_sites_of_other_services(string expected, params string[] labels)
    {
        TraefikCluster cluster = new(Site(), Guardian(labels));
        Assert.Equal(expected, cluster.VisitBoth("a.org/admin"));
        Assert.Equal("site site", cluster.VisitBoth("a.org/"));
    }

    [Fact]
    public void A_guard_holds_when_its_service_is_not_served()
    {
        ServiceSpec guard = Guardian();
        ServiceSpec[] unserved =
        [
            guard with
            {
                Labels = guard.Labels.Without("traefik.enable"),
            },
            guard with
            {
                Network = NetworkMode.Host,
            },
            Service("guard") with
            {
                Container = guard.Container with { Labels = guard.Labels },
            },
        ];
        Assert.All(unserved, static service =>
            Assert.Equal("403 403", new TraefikCluster(Site(), service).VisitBoth("a.org/admin"))
        );
    }

    [Theory]
    [InlineData(@"^admin\..+$")]
    [InlineData("admin.{domain:.+}")]
    public void A_guard_with_a_host_pattern_closes_only_matching_hosts(string pattern)
    {
        TraefikCluster cluster = new(
            Site("http.routers.other.rule=Host(`admin.a.org`)"),
            Guardian($"{Guard}rule=HostRegexp(`{pattern}`)")
        );
        Assert.Equal("403 403", cluster.VisitBoth("admin.a.org"));
        Assert.Equal("site site", cluster.VisitBoth("a.org"));
    }

    [Fact]
    public void A_router_that_is_left_out_makes_no_route_where_nothing_could_bypass_it()
    {
        TraefikCluster cluster = new(
            Site(),
            Guardian(Guard + "rule=Host(`dashboard.org`)", Guard + "service=api@internal")
        );
        Assert.Equal(["a.org"], cluster.Table.CertifiedHosts);
    }

    [Theory]
    [InlineData("http.router.site.middlewares=login")]
    [InlineData("https.routers.site.middlewares=login")]
    [InlineData("http.routers.middlewares=login")]
    [InlineData("http.routers.admin.middleware=login")]
    [InlineData("http.routers.admin.rules=Path(`/admin`)")]
    [InlineData("http.routers.admin.priority=high")]
    [InlineData("http.middlewares.m.headers.sslredirects=true")]
    [InlineData("http.services.site.loadbalancer.port=8080")]
    [InlineData("swarm.netwrk=edge")]
    public void A_label_that_traefik_rejects_closes_its_service(string label)
    {
        TraefikCluster cluster = new(Site(label));
        Assert.Equal("403 403", cluster.VisitBoth("a.org"));
        Assert.Contains($"traefik.{label.Split('=')[0]} is not valid", cluster.Notes, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("30x site", "headers.ssltemporaryredirect=true")]
    [InlineData("403 403", "redirectscheme.permanent=true")]
    [InlineData("403 403", "redirectregex.replacement=https://a.org")]
    [InlineData("403 403", "redirectregex.replacement=https://a.org", "redirectregex.regex=^http://[[:alpha:]]")]
    [InlineData("403 403", "compress=true", "addprefix.prefix=/a")]
    public void A_middleware_that_redirects_or_is_invalid_is_not_skipped(string expected, params string[] options)
    {
        ServiceSpec site = Site([
            "http.routers.site.middlewares=m",
            .. options.Select(static option => "http.middlewares.m." + option),
        ]);
        Assert.Equal(expected, new TraefikCluster(site).VisitBoth("a.org"));
    }

    [Theory]
    [InlineData("401", TraefikCluster.Login, "http.routers.Site.middlewares=login")]
    [InlineData("403", "http.services.site.loadbalancer.server.weight=0")]
    [InlineData("403", "tcp.routers.all.rule=HostSNI(`*`)", "tcp.routers.all.middlewares=office")]
    [InlineData(
        "site",
        "tcp.routers.db.rule=HostSNI(`*`)",
        "tcp.routers.db.middlewares=office",
        "tcp.routers.db.entrypoints=postgres"
    )]
    [InlineData(
        "403",
        "http.routers.site.middlewares=strip,move",
        "http.middlewares.strip.stripprefix.prefixes=/a",
        "http.middlewares.move.redirectregex.regex=^http://a.org/x",
        "http.middlewares.move.redirectregex.replacement=https://a.org/a/x"
    )]
    public void Labels_that_stop_a_request_indirectly_count_too(string expected, params string[] labels) =>
        Assert.Equal(expected, new TraefikCluster(Site(labels)).Visit("http://a.org/a/x"));

    [Fact]
    public void A_guarded_router_is_not_dropped_for_an_open_one_with_the_same_rule()
    {
        TraefikCluster cluster = new(
            Site(TraefikCluster.Login, "http.routers.z.rule=Host(`a.org`)", "http.routers.z.middlewares=login")
        );
        Assert.Equal("403 403", cluster.VisitBoth("a.org"));
    }

    [Fact]
    public void A_router_without_tls_does_not_bypass_the_guard_of_https()
    {
        TraefikCluster cluster = new(Site(), Guardian(Guard + "priority=1", Guard + "tls=true"));
        Assert.Equal("site 401", cluster.VisitBoth("a.org/admin"));
    }

    [Fact]
    public void A_guarded_tcp_router_is_not_left_to_a_wildcard()
    {
        TraefikCluster cluster = new(
            Service(
                "db",
                "tcp.routers.all.rule=HostSNI(`*`)",
                "tcp.routers.all.tls.passthrough=true",
                "tcp.routers.own.rule=HostSNI(`a.org`)",
                "tcp.routers.own.tls.passthrough=true",
                "tcp.routers.own.middlewares=office"
            )
        );
        Assert.Contains(cluster.Table.Services[0].Routes, static route =>
            route is { Host: "a.org", IsClosed: true, Tls: RouteTls.Passthrough }
        );
    }

    private static ServiceSpec Guardian(params string[] labels) =>
        Service(
            "guard",
            [
                TraefikCluster.Login,
                Sso,
                ToHttps,
                Guard + "rule=PathPrefix(`/admin`)",
                Guard + "priority=1000",
                Guard + "middlewares=login",
                .. labels,
            ]
        );
}
