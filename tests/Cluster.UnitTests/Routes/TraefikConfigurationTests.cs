using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Traefik;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikCluster;

namespace Cluster.UnitTests.Routes;

/// <summary>Traefik's arguments, variables and ports decide who reaches a site.</summary>
public sealed class TraefikConfigurationTests
{
    private const string Ports = "80:80 443:443";
    private const string Web = " --entrypoints.web.";
    private const string Secure = " --entrypoints.websecure.";
    private const string Usual = Web + "address=:80" + Secure + "address=:443" + Secure + "http.tls";

    [Theory]
    [InlineData("site site", Ports, Usual)]
    [InlineData("site site", "8085:80", Web + "address=:80")]
    [InlineData("site site", Ports, Usual + Web + "http.middlewares=")]
    [InlineData("site 404", "80:8000", "--entryPoints.public.address :8000/tcp")]
    [InlineData("401 site", Ports, Usual + Web + "http.middlewares=login@swarm")]
    [InlineData("site 403", Ports, Usual + Secure + "http.middlewares[0]=sso@swarm")]
    [InlineData("site 403", Ports, Usual + Secure + "http.middlewares sso@file")]
    [InlineData("site 403", Ports, Usual + Secure + "http.tls.options=mutual@file")]
    [InlineData("403 site", Ports, Usual + Web + "http.middleware=login")]
    [InlineData("403 403", "8085:80", Web + "http.middlewares=sso")]
    [InlineData("30x site", Ports, Usual + Web + "http.redirections.entrypoint.to=websecure")]
    [InlineData("30x site", "80:80", Web + "http.redirections.entrypoint.to=websecure")]
    [InlineData("30x site", "443:443", Usual)]
    [InlineData("30x site", "127.0.0.1:80:80 443:443", Usual)]
    [InlineData("404 404", "", Usual)]
    [InlineData("404 404", "127.0.0.1:80:80", Usual)]
    [InlineData("404 404", "80:80", Web + "address=127.0.0.1:80")]
    [InlineData("404 404", Ports, Usual + " --entrypoints.inner.address=:81 --entrypoints.inner.asDefault")]
    [InlineData("404 404", Ports, Usual + " --providers.docker")]
    [InlineData("site site", Ports, Usual + " --providers.docker.swarmMode=true")]
    public void Entry_points_apply_to_their_routers(string expected, string ports, string arguments)
    {
        ServiceSpec traefik = TraefikCluster.Traefik(ports, arguments);
        Assert.Equal(expected, new TraefikCluster(Site(), traefik).VisitBoth("a.org"));
        Assert.Equal(expected, new TraefikCluster(Site(), TraefikService.Stop(traefik)).VisitBoth("a.org"));
    }

    [Theory]
    [InlineData("site site", Usual)]
    [InlineData("401 401", Usual + Web + "http.middlewares=login")]
    [InlineData("30x site", Usual + Web + "http.redirections.entrypoint.to=websecure")]
    [InlineData("404 404", Usual + " --entrypoints.inner.address=:81 --entrypoints.inner.asDefault")]
    public void A_traefik_that_an_earlier_release_stopped_keeps_its_guards(string expected, string arguments) =>
        Assert.Equal(
            expected,
            new TraefikCluster(Site(), TraefikCluster.Traefik("", arguments) with { Replicas = 0 }).VisitBoth("a.org")
        );

    [Fact]
    public void The_published_port_counts_and_not_the_name()
    {
        ServiceSpec traefik = TraefikCluster.Traefik("80:81", Usual + " --entrypoints.public.address=:81");
        Assert.Equal(
            "404",
            new TraefikCluster(Site("http.routers.site.entrypoints=web"), traefik).Visit("http://a.org")
        );
        Assert.Equal(
            "site",
            new TraefikCluster(Site("http.routers.site.entrypoints=public"), traefik).Visit("http://a.org")
        );
    }

    [Theory]
    [InlineData("site", "Label(`traefik.zone`,`inner`)")]
    [InlineData("site", "!Label(`a`,`b`)&&(Label(`c`,`d`)||LabelRegex(`traefik.zone`,`^in`))")]
    [InlineData("404", "Label(`traefik.zone`,`outer`)")]
    [InlineData("404", "!LabelRegex(`traefik.zone`,`.+`)")]
    [InlineData("403", "!Tag(`inner`)")]
    [InlineData("403", "Label(`traefik.zone`,`inner`")]
    public void Constraints_select_services(string expected, string constraints)
    {
        TraefikCluster cluster = new(
            Site("zone=inner"),
            TraefikCluster.Traefik(Ports, $"{Usual} --providers.swarm.constraints={constraints}")
        );
        Assert.Equal(expected, cluster.Visit("http://a.org"));
    }

    [Fact]
    public void The_sites_of_an_internal_traefik_stay_off_the_public_ports()
    {
        const string Zone = Usual + " --providers.swarm.constraints=Label(`traefik.zone`,";
        TraefikCluster cluster = new(
            Site("zone=inner"),
            TraefikCluster.Traefik(Ports, Zone + "`outer`)"),
            TraefikCluster.Traefik("8085:80", Zone + "`inner`)")
        );
        Assert.Equal("404 404", cluster.VisitBoth("a.org"));
    }

    [Fact]
    public void Variables_configure_a_traefik_in_any_image()
    {
        ContainerSpec container = new()
        {
            Image = "example/edge",
            Env =
            [
                "TRAEFIK_PROVIDERS_SWARM=true",
                "TRAEFIK_ENTRYPOINTS_WEB_ADDRESS=:80",
                "TRAEFIK_ENTRYPOINTS_WEB_HTTP_MIDDLEWARES=login",
            ],
        };
        Assert.Equal(
            "401 404",
            new TraefikCluster(Site(), TraefikCluster.Traefik(Ports, "") with { Container = container }).VisitBoth(
                "a.org"
            )
        );
    }

    [Theory]
    [InlineData("traefik", "--configFile=/config/static.yml", "/data")]
    [InlineData("traefik", Usual + " --providers.swarm --providers.file.directory=/rules", "/data")]
    [InlineData("traefik", "sh -c /start", "/data")]
    [InlineData("traefik", Usual, "/etc/traefik/")]
    [InlineData("traefik", Usual, "/traefik.toml")]
    [InlineData("example/edge", "", "/etc/traefik/traefik.yml")]
    [InlineData("example/traefik", "", "/data")]
    public void Configuration_that_cannot_be_read_closes_sites_until_it_is_declared_harmless(
        string image,
        string arguments,
        string mounted
    )
    {
        ServiceSpec traefik = TraefikCluster.Traefik(Ports, arguments);
        Mount mount = new()
        {
            Type = MountType.Bind,
            Source = "/srv/traefik",
            Target = mounted,
        };
        traefik = traefik with { Container = traefik.Container with { Image = image, Mounts = [mount] } };
        TraefikCluster cluster = new(Site(), traefik);
        Assert.Equal("403 403", cluster.VisitBoth("a.org"));
        Assert.Contains("cluster.traefik.ignore=files", cluster.Notes, StringComparison.Ordinal);

        traefik = traefik with { Labels = traefik.Labels.With("cluster.traefik.ignore", "files") };
        Assert.Equal("site site", new TraefikCluster(Site(), traefik).VisitBoth("a.org"));
    }

    [Fact]
    public void Routers_that_share_a_name_are_closed()
    {
        TraefikCluster cluster = new(
            Site(),
            Service("copy", "http.routers.site.rule=Host(`b.org`)"),
            TraefikCluster.Traefik(Ports, Usual)
        );
        Assert.Equal("403 403", cluster.VisitBoth("a.org"));
        Assert.Equal("403 403", cluster.VisitBoth("b.org"));
    }

    [Fact]
    public void A_guard_with_the_default_rule_closes_its_host()
    {
        TraefikCluster cluster = new(
            Site("http.routers.site.rule=PathPrefix(`/`)"),
            Service("admin", "http.routers.admin.middlewares=login"),
            TraefikCluster.Traefik(Ports, Usual + " --providers.swarm.defaultRule=Host(`{{.Name}}.a.org`)")
        );
        Assert.Equal("403 403", cluster.VisitBoth("admin.a.org"));
        Assert.Equal("site site", cluster.VisitBoth("a.org"));
    }
}
