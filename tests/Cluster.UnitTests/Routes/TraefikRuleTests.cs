using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikCluster;

namespace Cluster.UnitTests.Routes;

public sealed class TraefikRuleTests
{
    [Theory]
    [InlineData(@"HostRegexp(`^.+\.a\.org$`)", "x.y.a.org.:8080/", "x.a.org.b.org/")]
    [InlineData("HostRegexp(`{sub:[a-z]{2,3}}.A.org`, `{any}.b.org`)", "www.a.org/", "x.y.b.org/")]
    [InlineData("PathRegexp(`^/v[0-9]{1,2}/`)", "a.org/v12/x", "a.org/v123/x")]
    [InlineData("Path(`/users/{id:[0-9]+}`)", "a.org/users/7", "a.org/users/7/x")]
    [InlineData("PathPrefix(`/{kind:(a|b)}/{name}/`)", "a.org/b/c/d", "a.org/c/c/d")]
    [InlineData("Host(`a.org`) && !PathPrefix(`/api`, `/ws`)", "a.org/", "a.org/ws")]
    [InlineData("!(Host(`a.org`) || Path(`/x`)) && !!Path(`/y`)", "b.org/y", "a.org/y")]
    [InlineData("PathPrefix(`/a`) && PathPrefix(`/a/b`)", "a.org/a/b", "a.org/a/c")]
    [InlineData("Path(`/a b`)", "a.org/a%20b", "a.org/a")]
    [InlineData("Query(`q`, `a b`)", "a.org/?q=x&%71=a+b", "a.org/?Q=a+b")]
    [InlineData("Query(`debug`)", "a.org/?x;debug", "a.org/?debug=1")]
    [InlineData("Query(`a=1`, `b={id:[0-9]+}`)", "a.org/?b=2&a=1", "a.org/?a=1&b=x")]
    [InlineData("QueryRegexp(`v`, `^(1|2)$`)", "a.org/?v=2", "a.org/?v=2%0A")]
    [InlineData("ClientIP(`192.0.2.0/24`) && Path(`/x`) || ClientIP(`::1`)", "a.org/x", "a.org/")]
    public void Serves_what_a_rule_matches_only_when_extended(string rule, string matching, string other)
    {
        TraefikCluster cluster = new(isExtended: true, Router(rule));
        Assert.Equal(
            ("app app", "404 404", ""),
            (cluster.VisitBoth(matching), cluster.VisitBoth(other), cluster.Notes)
        );
        Assert.Equal("404 404", new TraefikCluster(Router(rule)).VisitBoth(matching));
    }

    [Theory]
    [InlineData("Method(`PUT`, `POST`)", "post", "A:b")]
    [InlineData("Header(`x-role`, `a`)", "GET", "X-Role:a")]
    [InlineData("Headers(`X-Role`, `a`)", "GET", "X-Role:a")]
    [InlineData("HeadersRegexp(`Accept`, `(?i)JSON`)", "GET", "Accept:application/json")]
    [InlineData("Method(`GET`) && HeaderRegexp(`Upgrade`, `socket`)", "CONNECT", "A:b")]
    public void Matches_methods_and_headers(string rule, string method, string header)
    {
        TraefikCluster cluster = new(isExtended: true, Site(), Router(rule));
        Assert.Equal(("app", "site"), (cluster.Visit("http://a.org/", method, header), cluster.Visit("http://a.org/")));
    }

    [Theory]
    [InlineData("traefik:v2.11", "", "HostRegexp(`{name}.org`)", "app")]
    [InlineData("traefik:v2.11", "", "HostRegexp(`org`)", "404")]
    [InlineData("traefik:v2.11", "", "PathRegexp(`/`)", "404")]
    [InlineData("traefik:3.1", "", "HostRegexp(`org`)", "app")]
    [InlineData("traefik:3.1", "", "HostRegexp(`{host:.+}`)", "404")]
    [InlineData("traefik:3.1", "", "Host(`a.org`, `b.org`)", "404")]
    [InlineData("traefik:3.1", "--core.defaultRuleSyntax=v2", "HostRegexp(`{name}.org`)", "app")]
    [InlineData("traefik:latest", "", "HostRegexp(`{name}.org`)", "app")]
    public void Reads_the_syntax_of_the_traefik_service(string image, string argument, string rule, string expected)
    {
        ServiceSpec traefik = TraefikCluster.Traefik("80:80", $"--entrypoints.web.address=:80 {argument}");
        traefik = traefik with { Container = traefik.Container with { Image = image } };
        Assert.Equal(expected, new TraefikCluster(isExtended: true, traefik, Router(rule)).Visit("http://a.org/"));
    }

    [Theory]
    [InlineData("/users/ann/keys", "401")]
    [InlineData("//users/./ann/%6beys", "401")]
    [InlineData("/x/..%2Fusers/ann/keys;x", "401")]
    [InlineData("/users%5Cann%2Fkeys", "401")]
    [InlineData("//%75sers/a%2fb/keys", "404")]
    [InlineData("/users/a%2Fb", "site")]
    public void A_guard_holds_for_every_spelling_of_a_path(string path, string expected)
    {
        TraefikCluster cluster = new(isExtended: true, Site(), Router("PathRegexp(`^/users/[^/]+/keys$`)", "login"));
        Assert.Equal(expected, cluster.Visit("http://a.org" + path));
    }

    [Theory]
    [InlineData("!PathRegexp(`(?=x)`)")]
    [InlineData("!Cookie(`a`, `b`)")]
    [InlineData("ClientIP(`office`)")]
    [InlineData("Header(`X-Only-Name`)")]
    [InlineData("Path(`/{id:{{{}`)")]
    [InlineData("Method(\"A`) || Method(`B\")")]
    public void A_guard_with_a_rule_that_is_not_understood_closes_all_that_it_may_match(string rule)
    {
        TraefikCluster cluster = new(isExtended: true, Site(), Router(rule, "login"));
        Assert.Equal("403 403", cluster.VisitBoth("a.org/"));
        Assert.Contains("is not supported", cluster.Notes, StringComparison.Ordinal);
    }

    [Fact]
    public void A_pattern_that_backtracks_badly_still_gets_a_verdict()
    {
        TraefikCluster cluster = new(isExtended: true, Site(), Router("PathRegexp(`^/(a|aa)+$`)"));
        Assert.Equal("site", cluster.Visit($"http://a.org/{new string('a', 4000)}b"));
    }

    [Fact]
    public void A_pattern_for_all_hosts_leaves_the_routes_of_specs_alone()
    {
        ServiceSpec own = Service("own") with
        {
            Labels = Labels.Empty,
            Routes = [RouteSyntax.Parse("a.org/own").Value],
        };
        TraefikCluster cluster = new(isExtended: true, own, Router("HostRegexp(`org$`)"));
        Assert.Equal(("own own", "app app"), (cluster.VisitBoth("a.org/own"), cluster.VisitBoth("a.org/")));
    }

    [Theory]
    [InlineData("HostRegexp(`org$`)", "", "site site")]
    [InlineData("Host(`a.org`) && Method(`PUT`)", "", "site site")]
    [InlineData("HostRegexp(`^admin`)", "login", "site site")]
    [InlineData("HostRegexp(`org$`)", "login", "403 403")]
    [InlineData("HostRegexp(`org$`)", "up", "30x site")]
    public void Older_workers_close_only_what_a_conditional_route_may_protect(
        string rule,
        string middlewares,
        string expected
    )
    {
        TraefikCluster cluster = new(isExtended: true, Site(), Router(rule, middlewares));
        Assert.Equal(expected, cluster.OnOlderWorker().VisitBoth("a.org/"));
    }

    private static ServiceSpec Router(string rule, string middlewares = "") =>
        Service(
            "app",
            TraefikCluster.Login,
            ToHttps,
            $"http.routers.app.rule={rule}",
            $"http.routers.app.middlewares={middlewares}",
            "http.routers.app.priority=1000"
        );
}
