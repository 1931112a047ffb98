using Cluster.Control.Teams;
using Cluster.Manager.Scopes;
using Cluster.Model.Identities;
using Cluster.Model.Specs;
using Xunit;
using static Cluster.UnitTests.Teams.TeamScene;

namespace Cluster.UnitTests.Teams;

public sealed class TraefikRightsTests
{
    private const string Rule = "routers.shop.rule=Host(`shop.test`)";

    private readonly TeamScene _scene = new();

    public TraefikRightsTests()
    {
        ServiceSpec proxy = Labelled("proxy", "middlewares.to-https.redirectscheme.scheme=https");
        _scene.Do(_scene.Create(proxy with { Container = new() { Image = "traefik:v3.1" } }));
        _scene.Do(_scene.Create(Labelled("blog", "middlewares.blog-token.headers.customrequestheaders.Token=secret")));
        _scene.Do(_scene.Create(SpecOf("shop", "db")));
        _scene.Do(_scene.Create(SpecOf("shop-admin", "web")));
        _scene.Do(static t => TeamCommands.Create(t, "next", new() { AddedStacks = ["shop-next"] }, []));
    }

    [Theory]
    [InlineData(Rule)]
    [InlineData("routers.shop-api.rule=Host(`shop.test`) && (PathPrefix(`/api`) || Method(`POST`))")]
    [InlineData(
        $"{Rule};routers.shop.middlewares=to-https@swarm,office@file,shop-zip;middlewares.shop-zip.compress=true"
    )]
    [InlineData($"{Rule};routers.shop.service=shop_web;services.shop_web.loadbalancer.server.port=80")]
    [InlineData("middlewares.shop-login.forwardauth.address=http://shop_db:4181/")]
    public void Labels_for_the_teams_own_host_need_no_further_grant(string labels) => Assert.Null(Check(labels));

    [Theory]
    [InlineData("routers.shop.rule=Host(`blog.test`) && PathPrefix(`/x`)", "--grant hostname:blog.test")]
    [InlineData("routers.shop.rule=Host(`shop.test`) || Host(`BLOG.test.`)", "--grant hostname:blog.test")]
    [InlineData("routers.shop.rule=Host(`shop.test`) || PathPrefix(`/x`)", "--grant hostname:*")]
    [InlineData("routers.shop.rule=!Host(`shop.test`)", "--grant hostname:*")]
    [InlineData("routers.shop.rule=HostRegexp(`.+`)", "--grant hostname:*")]
    [InlineData("routers.shop.rule=Host(`shop.test`", "--grant hostname:*")]
    [InlineData("routers.shop.tls=true", "--grant hostname:*")]
    [InlineData("services.shop.loadbalancer.server.port=80", "without a router")]
    [InlineData($"{Rule};routers.shop.tls.domains[0].sans=*.test", "--grant hostname:*.test")]
    [InlineData("routers.web.rule=Host(`shop.test`)", "begin it with shop-")]
    [InlineData("routers.shop-admin.rule=Host(`shop.test`)", "the name shop-admin")]
    [InlineData("routers.shop-next-api.rule=Host(`shop.test`)", "the name shop-next-api")]
    [InlineData("middlewares.to-https.compress=true", "the name to-https")]
    [InlineData($"{Rule};routers.shop.service=blog", "the name blog")]
    [InlineData($"{Rule};routers.shop.service=shop@file", "the name shop@file")]
    [InlineData("middlewares.shop-page.errors.service=blog", "the name blog")]
    [InlineData($"{Rule};routers.shop.middlewares=blog-token", "middleware blog-token is neither")]
    [InlineData("middlewares.shop-all.chain.middlewares=blog-token", "middleware blog-token is neither")]
    [InlineData("middlewares.shop-login.forwardauth.address=http://10.0.0.1:2379/", "--grant host")]
    [InlineData("middlewares.shop-login.basicauth.usersfile=/run/secrets/users", "basicauth.usersfile")]
    [InlineData($"{Rule};services.shop.loadbalancer.server.url=http://blog_web", "loadbalancer.server.url")]
    public void Labels_that_reach_beyond_the_team_are_denied(string labels, string words)
    {
        Assert.Contains(words, Check(labels), StringComparison.Ordinal);
        Assert.Contains(words, Check(labels, isOfContainer: true), StringComparison.Ordinal);
    }

    private static ServiceSpec Labelled(string stack, string labels, bool isOfContainer = false)
    {
        ServiceSpec spec = SpecOf(stack, "web");
        Labels all = labels
            .Split(';')
            .Select(static label => label.Split('=', 2))
            .Aggregate(spec.Labels, static (known, label) => known.With($"traefik.http.{label[0]}", label[1]));
        return isOfContainer
            ? spec with
            {
                Container = spec.Container with { Labels = all },
            }
            : spec with
            {
                Labels = all,
            };
    }

    private string? Check(string labels, bool isOfContainer = false) =>
        new ScopedView(_scene.State, AccessScope.Parse(["shop"], ["hostname:shop.test"]).Value)
            .Check(Labelled("shop", labels, isOfContainer), present: null)
            ?.Message;
}
