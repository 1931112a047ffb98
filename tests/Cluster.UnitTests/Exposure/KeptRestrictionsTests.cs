using Cluster.Model.Objects;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.UnitTests.Releases;
using Xunit;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Exposure;

/// <summary>What an automatic rollback leaves closed in a production cluster.</summary>
public sealed class KeptRestrictionsTests
{
    private const string Login = "auth=ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=";
    private const string OtherLogin = "auth=bob:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=";
    private const string RollsBack = "deploy: {update_config: {failure_action: rollback}}";

    [Fact]
    public void The_earlier_version_returns_behind_the_narrowed_port()
    {
        ServiceRecord web = RollBack(
            "ports: ['81:80']",
            "ports: [{target: 8080, published: 81, x-cluster-allow: [10.0.0.2]}]"
        );

        PortSpec port = Assert.Single(web.Spec.Ports);
        Assert.Equal((80, "on all addresses for 10.0.0.2"), (port.TargetPort, port.Restriction?.ToString()));
        Assert.DoesNotContain("becomes public", web.Update!.Message, StringComparison.Ordinal);
        Assert.EndsWith(
            "service app_web: port 81:80/tcp kept the limits of the failed update",
            web.Update.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_port_that_the_update_has_opened_closes_again() =>
        Assert.True(
            Assert.Single(RollBack("ports: ['127.0.0.1:81:80']", "ports: ['81:80']").Spec.Ports).IsLoopbackOnly
        );

    [Theory]
    [InlineData("a.test,port=80", "a.test,port=81,timeout=5s," + Login, "a.test,port=80," + Login)]
    [InlineData("a.test,allow=10.0.0.0/8", "a.test,allow=10.0.0.2", "a.test,allow=10.0.0.2")]
    [InlineData("a.test,allow=10.0.0.2", "a.test," + Login, "a.test," + Login + ",allow=10.0.0.2")]
    [InlineData("a.test,allow=10.0.0.2", "a.test,allow=10.0.0.0/8", "a.test,allow=10.0.0.2")]
    [InlineData("a.test,allow=10.0.0.2", "a.test,allow=10.0.0.3", "a.test,allow=10.0.0.3")]
    [InlineData("a.test," + Login + "," + OtherLogin, "a.test," + Login, "a.test," + Login)]
    [InlineData("a.test," + OtherLogin, "a.test," + Login, "a.test," + Login)]
    [InlineData("a.test," + Login, "a.test," + Login + "," + OtherLogin, "a.test," + Login)]
    [InlineData("a.test,tls=optional", "a.test,tls=required", "a.test,tls=required")]
    [InlineData("a.test", "a.test,if=ClientIP(`10.0.0.1`)", "a.test,if=ClientIP(`10.0.0.1`)")]
    [InlineData("a.test,cache", "a.test," + Login, "a.test," + Login)]
    [InlineData("a.test", "a.test a.test/admin," + Login, "a.test a.test/admin," + Login)]
    [InlineData("a.test", "a.test b.test," + Login, "a.test")]
    [InlineData("a.test", "a.test,redirect=https://b.test", "a.test")]
    public void Routes_return_with_the_guards_of_the_update(string before, string update, string expected)
    {
        ServiceRecord web = RollBack(KeyOf(before), KeyOf(update));

        Assert.Equal(expected, string.Join(' ', web.Spec.Routes.Select(RouteSyntax.Format)));
        Assert.Equal(expected != before, web.Update!.Message.Contains("kept the limits", StringComparison.Ordinal));

        static string KeyOf(string routes) => $"x-cluster-routes: ['{string.Join("', '", routes.Split(' '))}']";
    }

    private static ServiceRecord RollBack(string before, string update)
    {
        ReleaseScene scene = new();
        scene.Control.Change(static tx =>
            tx.Put(tx.Cluster! with { Spec = tx.Cluster!.Spec with { Production = true } })
        );
        scene.Deploy(Entry("web:1", $"{before}, {RollsBack}"));

        scene.Deploy(Entry("web:bad", $"{update}, {RollsBack}"));

        ServiceRecord web = scene.Service("web");
        Assert.Equal(
            ("web:1", true),
            (web.Spec.Container.Image, web.Update!.Message.StartsWith("rolled back", StringComparison.Ordinal))
        );
        Assert.Equal(ReleaseState.Failed, scene.Release.State);
        return web;
    }
}
