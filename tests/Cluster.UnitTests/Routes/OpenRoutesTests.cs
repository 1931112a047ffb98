using System.Text;
using Cluster.Control.Api;
using Cluster.Control.Releases;
using Cluster.Control.Routes;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Store;
using Cluster.Traefik;
using Cluster.UnitTests.Releases;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Routes;

/// <summary>A change after which a site that works would return 403 is refused.</summary>
public sealed class OpenRoutesTests
{
    private const string Rules = "http: {middlewares: {brand: {headers: {customResponseHeaders: {X-Brand: Cafe}}}}}";
    private const string ClosedRoute = "x-cluster-routes: ['a.test,forward-auth=http://auth']";

    private readonly ReleaseScene _scene = new();

    [Theory]
    [InlineData("Cafe", "Bar", null)]
    [InlineData("Cafe", "Café", null)]
    [InlineData("X-Brand", "Upgrade Now", ErrorReasons.ClosesRoute)]
    [InlineData("brand", "brnad", ErrorReasons.ClosesRoute)]
    public void A_site_stays_open_when_its_config_is_updated(string word, string replacement, string? refusal)
    {
        TraefikScene scene = new TraefikScene().WithFile("/a.yml", Rules);
        scene.Deploy(
            TraefikScene.Door(TraefikScene.Web + " --providers.file.filename=/a.yml"),
            TraefikCluster.Site(TraefikScene.Port, "http.routers.site.middlewares=brand@file")
        );
        SecretRecord file = Assert.Single(scene.Control.State.Secrets);
        byte[] content = Encoding.UTF8.GetBytes(Rules.Replace(word, replacement, StringComparison.Ordinal));

        scene.Control.Change(tx => Assert.Equal(refusal, OpenRoutes.Keep(tx, () => Update(tx)).Error?.Reason));

        Assert.Equal("site", scene.Cluster.Visit("http://a.org"));

        Result<SecretRecord> Update(WorkingTransaction tx) =>
            SecretCommands.Update(
                tx,
                file.Kind,
                file.Id,
                file.Meta.Version,
                file.Labels,
                [.. content],
                refresh: null,
                scene.Control.Ids
            );
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("--providers.file.directory=/rules", ErrorReasons.ClosesRoute)]
    public void Traefik_is_stopped_only_if_the_cluster_can_read_its_rules(string provider, string? refusal)
    {
        string middleware = provider.Length == 0 ? "" : "traefik.http.routers.site.middlewares=brand@file";
        DeployOrder running = _scene.Order(
            Entry(
                "traefik:v3",
                $"command: '{TraefikScene.Web} {provider}', ports: ['80:80'], volumes: ['./rules:/rules']"
            ),
            Entry(
                "site:1",
                $"deploy: {{labels: [traefik.{TraefikScene.Port}, 'traefik.http.routers.site.rule=Host(`a.test`)', {middleware}]}}"
            )
        );
        _scene.Apply(running);
        DeployOrder stopping = running with { Spec = TraefikService.WithStopped(running.Spec, ["app_traefik"]) };

        _scene.Control.Change(tx => Assert.Equal(refusal, stopping.Apply(tx, _scene.Control.Ids).Error?.Reason));

        Assert.Equal(refusal is null ? 0 : 1, _scene.Service("traefik").Spec.Replicas);
    }

    [Theory]
    [InlineData("'10.0.0.5:80:80'", true)]
    [InlineData("'10.0.0.5:80:80', '8080:8080'", true)]
    [InlineData("'10.0.0.5:80:80', '443:443'", false)]
    [InlineData("'127.0.0.1:80:80'", false)]
    public void A_traefik_with_only_private_ports_is_not_stopped(string ports, bool isRefused)
    {
        DeployOrder running = _scene.Order(Entry("traefik:v3", $"command: '{TraefikScene.Web}', ports: [{ports}]"));
        DeployOrder stopping = running with { Spec = TraefikService.WithStopped(running.Spec, ["app_traefik"]) };

        _scene.Control.Change(tx =>
            Assert.Equal(
                isRefused ? true : null,
                stopping.Apply(tx, _scene.Control.Ids).Error?.Message.Contains("are private", StringComparison.Ordinal)
            )
        );
    }

    [Theory]
    [InlineData("Host(`b.org`) && PathPrefix(`/`)", null, "403")]
    [InlineData("PathPrefix(`/`)", ErrorReasons.ClosesRoute, "all")]
    public void A_closed_router_keeps_its_host_from_a_catch_all_but_cannot_replace_it(
        string rule,
        string? refusal,
        string expected
    )
    {
        TraefikScene scene = new();
        scene.Deploy(
            TraefikScene.Door(TraefikScene.Web),
            TraefikCluster.Service(
                "all",
                TraefikScene.Port,
                "http.routers.a.rule=PathPrefix(`/`)",
                "http.routers.a.priority=1"
            )
        );
        ServiceSpec site = TraefikCluster.Service(
            "site",
            "http.services.b.loadbalancer.server.port=80",
            $"http.routers.b.rule={rule}",
            "http.routers.b.middlewares=missing"
        );

        scene.Control.Change(tx =>
            Assert.Equal(refusal, new ServiceOrders(tx, Labels.Empty, scene.Control.Ids).Create(site).Error?.Reason)
        );

        Assert.Equal(expected, scene.Cluster.Visit("http://b.org"));
        Assert.Equal("all", scene.Cluster.Visit("http://c.org"));
    }

    [Fact]
    public void No_client_closes_a_route_but_it_can_be_protected_or_removed()
    {
        _scene.Apply(_scene.Order(Entry("web:1", "x-cluster-routes: [a.test]")));
        DeployOrder closing = _scene.Order(Entry("web:1", ClosedRoute));
        ServiceRecord web = _scene.Service("web");

        AssertRefused(tx => closing.Apply(tx, _scene.Control.Ids));
        AssertRefused(tx =>
            new ServiceOrders(tx, Labels.Empty, _scene.Control.Ids).Update(
                web.Id,
                web.Meta.Version,
                closing.Spec.Services[0]
            )
        );

        _scene.Apply(_scene.Order(Entry("web:1", ClosedRoute), Entry("auth:1")));
        _scene.Apply(_scene.Order(Entry("web:1")));
    }

    private void AssertRefused<T>(Func<WorkingTransaction, Result<T>> command) =>
        Assert.Matches(
            "^route 'a.test.*' of service app_web would close.*auth",
            _scene.Control.Refuses(command).Message
        );
}
