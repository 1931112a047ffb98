using Cluster.Model.Routes;
using Xunit;
using static Cluster.UnitTests.Clones.CloneScene;

namespace Cluster.UnitTests.Clones;

/// <summary>The routes of a clone keep their protection, and never have a host name of production.</summary>
public sealed class CloneRouteTests
{
    private const string Router =
        """deploy: { labels: { traefik.enable: "true", traefik.http.routers.web.rule: "Host(`shop.test`)", """;
    private const string Traefik = Router + """traefik.http.services.web.loadbalancer.server.port: "81" } }""";
    private const string GuardedTraefik = Router + "traefik.http.routers.web.middlewares: sso@file } }";

    [Theory]
    [InlineData("x-cluster-routes: ['shop.test,allow=10.0.0.0/8']", "try.test", "try.test,port=3000,allow=10.0.0.0/8")]
    [InlineData("x-cluster-routes: [a.test, b.test/api]", "b.test=try.test", "try.test/api,port=3000")]
    [InlineData("x-cluster-routes: ['shop.test,cert=smtp']", "web=try.test", "try.test,port=3000")]
    [InlineData(
        "x-cluster-routes: ['shop.test,forward-auth=http://prod_xauth/ok']",
        "try.test",
        "try.test,port=3000,forward-auth=http://try_xauth/ok"
    )]
    [InlineData(
        "x-cluster-routes: ['shop.test,forward-auth=http://xauth:9/']",
        "try.test",
        "try.test,port=3000,forward-auth=http://try_xauth:9/"
    )]
    [InlineData("", "try.test", "try.test,port=3000")]
    [InlineData(Traefik, "try.test", "try.test,port=81")]
    [InlineData(GuardedTraefik, "web=try.test,allow=10.0.0.1", "try.test,port=3000,allow=10.0.0.1")]
    public void Serves_under_the_new_name(string setting, string route, string expected)
    {
        CloneScene scene = new(FileWith(setting));

        scene.CreateAndStart(Plain with { Routes = [route] });

        Assert.Equal(expected, RouteSyntax.Format(Assert.Single(scene["try_web"].Spec.Routes)));
        Assert.Empty(scene.Deploy(FileWith(setting), "try").Changes);
    }

    [Theory]
    [InlineData("x-cluster-routes: [shop.test]", "shop.test/preview", "has this host name")]
    [InlineData("x-cluster-routes: ['*.shop.test']", "tenant.shop.test", "has this host name")]
    [InlineData(Traefik, "shop.test", "has this host name")]
    [InlineData("", "*.test", "a host name of its own")]
    [InlineData("", "tcp:5432", "a host name of its own")]
    [InlineData("", "wbe=try.test", "the services are web, xauth")]
    [InlineData("x-cluster-routes: [a.test, b.test]", "try.test", "say which of a.test, b.test")]
    [InlineData("x-cluster-routes: ['shop.test,allow=10.0.0.0/8']", "try.test,port=80", "production has protection")]
    [InlineData(GuardedTraefik, "try.test", "production has protection")]
    [InlineData("x-cluster-routes: ['shop.test,forward-auth=http://sso_auth/']", "try.test", "outside the clone")]
    public void Fails_closed(string setting, string route, string words) =>
        AssertSays(words, new CloneScene(FileWith(setting)).Refuses(Plain with { Routes = [route] }));

    private static string FileWith(string setting) =>
        $"""
            services:
              xauth:
                image: auth:1
              web:
                image: web:1
                ports: ["8080:3000"]
                {setting}
            """;
}
