using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Traefik;
using Xunit;

namespace Cluster.UnitTests.Routes;

public sealed class TraefikRoutesTests
{
    private const string User = "ann:$apr1$abcdefgh$0123456789012345678901";

    [Fact]
    public void Reads_a_pair_of_routers_with_middlewares_of_another_service()
    {
        RouteTable table = TableOf(
            Service("shared", "middlewares.up.redirectScheme.scheme=https",
                $"middlewares.staff.basicauth.users={User}"),
            Service(
                "web", "routers.plain.rule=Host(`a.org`)", "routers.plain.entrypoints=web",
                "routers.plain.middlewares=up@swarm",
                "routers.tls.rule=Host(`a.org`)", "routers.tls.tls.certResolver=le", "routers.tls.middlewares=staff",
                "services.web.loadbalancer.server.port=8080"));
        Assert.Equal(
            ["a.org,port=80,tls=off,redirect=https", $"a.org,port=8080,tls=required,auth={User}"], Texts(table));
        Assert.Empty(table.Notes);
    }

    [Theory]
    [InlineData("routers.plain.service=noop@internal")]
    [InlineData("routers.tls.rule=Host(`a.org`)", "routers.tls.tls=true", "routers.tls.middlewares=staff")]
    public void A_router_that_only_redirects_to_https_leads_to_no_task(params string[] labels)
    {
        RouteTable table = TableOf(Service(
            "web", ["routers.plain.rule=Host(`a.org`) || Host(`www.a.org`)", "routers.plain.middlewares=up",
                "middlewares.up.redirectscheme.scheme=https", $"middlewares.staff.basicauth.users={User}", .. labels]));
        Assert.Equal(
            ["a.org,port=80,tls=off,redirect=https", "www.a.org,port=80,tls=off,redirect=https"],
            Texts(table).Where(static text => !text.Contains("auth=", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("Host(`a.org`,`B.org`)", "a.org b.org")]
    [InlineData("(Host(`a.org`) || Host(\"b.org\")) && PathPrefix(`/api`)", "a.org/api* b.org/api*")]
    [InlineData("Host(`a.org`) && PathPrefix(`/`) || Path(`/x`)", "a.org */x")]
    [InlineData("hostregexp(`{host:.+}`)", "*")]
    public void Reads_rules(string rule, string addresses) => Assert.Equal(
        addresses, string.Join(
            ' ', TableOf(Service("web", $"routers.r.rule={rule}")).Services[0].Routes.Select(RouteSyntax.AddressOf)));

    [Theory]
    [InlineData("routers.admin.middlewares=sso", "middlewares.sso.forwardauth.address=http://sso")]
    [InlineData("routers.admin.middlewares=sso@file")]
    [InlineData("routers.admin.middlewares=missing")]
    [InlineData("routers.admin.service=noop@internal")]
    [InlineData("routers.admin.service=noop@internal", "routers.admin.tls=true", "routers.admin.middlewares=m",
        "middlewares.m.redirectscheme.scheme=https")]
    [InlineData("routers.admin.service=noop@internal", "routers.admin.middlewares=m",
        "middlewares.m.redirectregex.regex=/old", "middlewares.m.redirectregex.replacement=https://b.org")]
    [InlineData("routers.admin.tls.options=mutual@file")]
    [InlineData("routers.admin.middlewares=m", "middlewares.m.basicauth.usersfile=/users")]
    [InlineData("routers.admin.middlewares=m", "middlewares.m.basicauth.users=")]
    [InlineData("routers.admin.middlewares=m", "middlewares.m.basicauth.realm=only")]
    [InlineData("routers.admin.middlewares=m", "middlewares.m.basicauth.users=ann:plain")]
    [InlineData("routers.admin.middlewares=m", "middlewares.m.ipallowlist.sourcerange=office")]
    [InlineData("routers.admin.middlewares=m", "middlewares.m.chain.middlewares=m")]
    [InlineData("routers.admin.middlewares=m", "middlewares.m.plugin.guard.on=true")]
    [InlineData("routers.admin.middlewares=m,n", "middlewares.m.ipallowlist.sourcerange=10.0.0.1",
        "middlewares.n.ipallowlist.sourcerange=::1")]
    [InlineData("routers.admin.middlewares=m", $"middlewares.m.basicauth.users={User}",
        "routers.admin.rule=PathRegexp(`^/admin.*$`)")]
    [InlineData("routers.admin.middlewares=m", $"middlewares.m.basicauth.users={User}",
        "routers.admin.rule=Host(`a.org`) && (")]
    public void Closes_a_router_whose_guard_is_not_understood(params string[] labels)
    {
        RouteTable table = TableOf(Service(
            "web", ["routers.all.rule=Host(`a.org`)", "routers.admin.rule=Host(`a.org`) && PathPrefix(`/admin`)",
                .. labels]));
        RouteSpec first = table.Services[0].Routes.MaxBy(static route => route.Priority)!;
        Assert.Equal(("a.org", true), (first.Host, first.IsClosed));
        Assert.StartsWith("router admin is closed", Assert.Single(table.Notes).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("routers.r.entrypoints=intranet", "entry point intranet")]
    [InlineData("routers.r.service=api@internal", "a part of Traefik")]
    [InlineData("routers.r.rule=Host(`a.org`) && ClientIP(`10.0.0.0/8`)", "ClientIP")]
    public void Leaves_out_a_router_that_would_be_wider_here(string label, string note)
    {
        RouteTable table = TableOf(Service("web", "routers.r.rule=Host(`a.org`)", label));
        Assert.Empty(table.Services);
        Assert.Contains(note, Assert.Single(table.Notes).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Serves_without_a_middleware_that_keeps_nobody_out_and_says_so()
    {
        RouteTable table = TableOf(
            Service("web", "routers.r.rule=Host(`a.org`)", "routers.r.middlewares=z", "middlewares.z.compress=true"));
        Assert.Equal(["a.org,port=80"], Texts(table));
        Assert.Equal("compress of middleware z has no effect", Assert.Single(table.Notes).Text);
    }

    [Fact]
    public void Needs_the_setting_and_the_label_that_enables()
    {
        ServiceSpec web = Service("web", "routers.r.rule=Host(`a.org`)");
        Assert.Equal(new RouteTable([], []), TraefikRouteTable.Of([(default, web)], readsLabels: false));
        Assert.Empty(TableOf(web with { Labels = web.Labels.Without("traefik.enable") }).Services);
    }

    private static ServiceSpec Service(string name, params string[] labels) => new()
    {
        Name = name,
        Container = new ContainerSpec { Image = "web" },
        Labels = labels.Select(static label => label.Split('=', 2))
            .Aggregate(Labels.Empty.With("traefik.enable", "true"), static (all, pair) =>
                all.With("traefik.http." + pair[0], pair[1])),
    };

    private static RouteTable TableOf(params ServiceSpec[] services) =>
        TraefikRouteTable.Of(
            [.. services.Select(static spec => (default(Cluster.Model.Ids.ServiceId), spec))], readsLabels: true);

    private static IEnumerable<string> Texts(RouteTable table) =>
        table.Services.SelectMany(static service => service.Routes).Select(RouteSyntax.Format);
}
