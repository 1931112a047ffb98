using Cluster.Control.Api;
using Cluster.Control.Exposure;
using Cluster.Control.Releases;
using Cluster.Control.Routes;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Store;
using Cluster.UnitTests.Releases;
using Xunit;
using static Cluster.UnitTests.Exposure.PrivatePortTests;
using static Cluster.UnitTests.Releases.ReleaseScene;

namespace Cluster.UnitTests.Exposure;

/// <summary>What a change opens. In the expected texts, "+" marks what is only new, and "|" separates the lines.</summary>
public sealed class OpeningTests
{
    private const string Private = "ports: [{target: 80, published: 81, x-cluster-allow: [10.0.0.2]}]";
    private const string Public = "ports: ['81:80']";
    private const string Reopened =
        "service app_web: port 81:80/tcp becomes public (it was on all addresses for 10.0.0.2)";
    private const string Login = "auth=ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=";

    [Theory]
    [InlineData("eth1:80:80", "80:80", "port 80:80/tcp becomes public (it was on eth1)")]
    [InlineData("127.0.0.1:80:80", "80:80", "port 80:80/tcp becomes public (it was on 127.0.0.1)")]
    [InlineData("10.0.0.5:80:80", "10.0.0.0/24:80:80", "port 80:80/tcp opens on 10.0.0.0/24 (it was on 10.0.0.5)")]
    [InlineData(
        "target=80,allow=10.0.0.1",
        "target=80,allow=10.0.0.0/8",
        "port 80/tcp opens on all addresses for 10.0.0.0/8 (it was on all addresses for 10.0.0.1)"
    )]
    [InlineData(
        "81:80 published=82,target=80,allow=10.0.0.2",
        "81:80 eth1:82:80",
        "port 82:80/tcp opens on eth1 (it was on all addresses for 10.0.0.2)"
    )]
    [InlineData(
        "eth1:81:80 eth2:82:80 eth2:83:80",
        "81-84:80",
        "port 81:80/tcp becomes public (it was on eth1)|port 82-83:80/tcp becomes public (it was on eth2)"
            + "|port 84:80/tcp becomes public (its target was private)"
    )]
    [InlineData("eth1:80:80", "81:80", "port 81:80/tcp becomes public (its target was on eth1)")]
    [InlineData("80:80 eth1:81:81", "80:81", "port 80:81/tcp becomes public (its target was on eth1)")]
    [InlineData(
        "eth1:80:80",
        "0.0.0.0/0:80:80",
        "port 80:80/tcp becomes public over IPv4, on 0.0.0.0/0 (it was on eth1)"
    )]
    [InlineData(
        "eth1::80",
        "target=80,allow=::/0",
        "port 80/tcp becomes public over IPv6, on all addresses for ::/0 (it was on eth1)"
    )]
    [InlineData("", "1000-4999:2000-5999/udp", "+port 1000-4999:2000-5999/udp becomes public")]
    [InlineData("10.0.0.0/24:80:80", "10.0.0.5:81:80", "+port 81:80/tcp opens on 10.0.0.5")]
    [InlineData("target=80,allow=10.0.0.0/8", "target=80,address=eth1,allow=10.0.0.1", "")]
    [InlineData("80:80", "eth1:80:80", "")]
    [InlineData("eth1:80:80", "127.0.0.1:80:80 127.0.0.1:81:81", "")]
    public void Names_the_ports_that_open(string before, string after, string expected) =>
        Assert.Equal(expected, Describe(Opening.Find(StoreSnapshot.Empty, [SpecOf(before)], [SpecOf(after)])));

    [Fact]
    public void Leaves_out_none_of_many_ports()
    {
        string ports = string.Join(' ', Enumerable.Range(1, 50).Select(static number => $"{2 * number}:80"));

        Assert.Equal(51, Opening.Find(StoreSnapshot.Empty, [], [SpecOf(ports, "a.test")]).Count);
    }

    [Theory]
    [InlineData("a.test,address=eth1", "a.test", "route a.test becomes public (it was on eth1)")]
    [InlineData("tcp:5432,address=eth1", "tcp:5432", "route tcp:5432 becomes public (it was on eth1)")]
    [InlineData("a.test,deny=10.0.0.1", "a.test", "route a.test becomes public (it was public, except for 10.0.0.1)")]
    [InlineData("a.test," + Login, "a.test", "route a.test becomes public (it was public, behind a login)")]
    [InlineData(
        "a.test,address=eth1 a.test/admin,address=eth1,allow=10.0.0.2",
        "a.test,address=eth1",
        "route a.test/admin opens on eth1 through route a.test (it was on eth1 for 10.0.0.2)"
    )]
    [InlineData(
        "*.a.test admin.a.test," + Login,
        "*.a.test",
        "route admin.a.test becomes public through route *.a.test (it was public, behind a login)"
    )]
    [InlineData(
        "a.test,allow=10.0.0.2",
        "a.test,allow=10.0.0.2 a.test/api",
        "route a.test/api becomes public (it was on all addresses for 10.0.0.2)"
    )]
    [InlineData(
        "a.test a.test/admin,address=eth1",
        "a.test a.test/admin",
        "route a.test/admin becomes public (it was on eth1)"
    )]
    [InlineData(
        "a.test",
        "a.test a.test/api b.test,address=eth1",
        "+route a.test/api becomes public|+route b.test opens on eth1"
    )]
    [InlineData(
        "a.test,if=ClientIP(`10.0.0.1`)",
        "a.test",
        "route a.test becomes public (it was public, if ClientIP(`10.0.0.1`))"
    )]
    [InlineData(
        "a.test,if=Method(`GET`)",
        "a.test,if=Method(`PUT`)",
        "route a.test becomes public, if Method(`PUT`) (it was public, if Method(`GET`))"
    )]
    [InlineData("a.test", "a.test,if=Method(`GET`)", "")]
    [InlineData("a.test a.test/a,if=Method(`GET`)", "a.test", "")]
    [InlineData("a.test,if=Method(`GET`)", "a.test,timeout=5s,if=Method(`GET`)", "")]
    [InlineData("a.test,redirect=https://b.test", "a.test", "+route a.test becomes public")]
    [InlineData("a.test a.test/admin,address=eth1", "a.test", "")]
    [InlineData("a.test/a a.test/admin,allow=10.0.0.2", "a.test/a", "")]
    [InlineData("a.test/,exact a.test/admin,allow=10.0.0.2", "a.test/,exact", "")]
    [InlineData("a.test a.test/admin,allow=10.0.0.2", "a.test a.test/admin,allow=10.0.0.2,timeout=5s", "")]
    [InlineData("a.test,maintenance=http://page", "a.test", "")]
    [InlineData("a.test", "a.test,allow=10.0.0.2", "")]
    public void Names_the_routes_that_open(string before, string after, string expected) =>
        Assert.Equal(expected, Describe(Opening.Find(StoreSnapshot.Empty, [SpecOf("", before)], [SpecOf("", after)])));

    [Fact]
    public void Follows_a_path_to_the_route_of_another_service()
    {
        ReleaseScene scene = new();
        string web = Entry("web:1", "x-cluster-routes: [a.test]");
        scene.Deploy(web, Entry("admin:1", "x-cluster-routes: ['a.test/admin,allow=10.0.0.2']"));

        Assert.Equal(
            "service app_web: route a.test/admin becomes public through route a.test (it was on all addresses for 10.0.0.2)",
            Assert.Single(WarningsOf(scene, web))
        );
    }

    [Fact]
    public void Sees_the_allow_list_in_the_labels_of_another_service()
    {
        ReleaseScene scene = new();
        scene.Control.Do(static tx =>
            RouteCommands.Configure(tx, static old => old with { ReadsTraefikLabels = true })
        );
        ServiceSpec Holder(string clients) =>
            SpecOf("") with
            {
                Labels = Labels
                    .Empty.With("traefik.enable", "true")
                    .With("traefik.http.routers.db.rule", "Host(`db.test`)")
                    .With("traefik.http.middlewares.office.ipallowlist.sourcerange", clients),
            };
        Labels router = Labels
            .Empty.With("traefik.enable", "true")
            .With("traefik.http.routers.web.rule", "Host(`a.test`)")
            .With("traefik.http.routers.web.middlewares", "office");
        scene.Control.AddService("db", 1, _ => Holder("10.0.0.2"));
        scene.Control.AddService("web", 1, spec => spec with { Labels = router });

        Assert.Equal(
            "service web: route a.test opens on all addresses for 10.0.0.0/8 (it was on all addresses for 10.0.0.2)",
            Assert.Single(Opening.Find(scene.Control.State, [Holder("10.0.0.2")], [Holder("10.0.0.0/8")])).ToString()
        );
    }

    [Fact]
    public void A_deployment_warns_of_what_it_widens_but_not_of_what_it_adds()
    {
        ReleaseScene scene = new();
        Assert.Empty(WarningsOf(scene, Entry("web:1", Private)));

        Assert.Equal([Reopened], WarningsOf(scene, Entry("web:1", Public), Entry("db:1", "ports: ['82:80']")));
    }

    [Fact]
    public void The_rollback_of_a_stack_names_what_was_narrowed_or_removed()
    {
        ReleaseScene scene = new();
        scene.Deploy(Entry("web:1", Public), Entry("db:1", "ports: ['82:80']"));
        scene.Deploy(Entry("web:1", Private));

        StackDeployment back = scene.Control.Do(tx => StackCommands.Rollback(tx, scene.Stack.Id, 0, scene.Control.Ids));

        Assert.Equal(
            ["service app_db: port 82:80/tcp becomes public", Reopened],
            Opening.OfRollback(back.Openings).Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public void An_automatic_rollback_says_what_it_reopens()
    {
        const string RollsBack = ", deploy: {update_config: {failure_action: rollback}}";
        ReleaseScene scene = new();
        scene.Deploy(Entry("web:1", Public + RollsBack));

        scene.Deploy(Entry("web:bad", Private + RollsBack));

        ServiceRecord web = scene.Service("web");
        Assert.True(Assert.Single(web.Spec.Ports).IsPublic);
        Assert.EndsWith($"{Exit}; warning: {Reopened}", web.Update!.Message, StringComparison.Ordinal);
        Assert.Contains(Reopened, scene.Release.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(
        "allow=10.0.0.5/8",
        "'10.0.0.5/8' has host bits: write 10.0.0.0/8 for the whole subnet, or 10.0.0.5 for one address"
    )]
    [InlineData(
        "deny=::ffff:10.0.0.0/104",
        "'::ffff:10.0.0.0/104' is in IPv6 notation, and matches no IPv4 client: write 10.0.0.0/8"
    )]
    public void A_route_keeps_a_doubtful_client_with_a_warning(string option, string expected) =>
        Assert.Equal(
            [$"service app_web: route a.test: {expected}"],
            WarningsOf(new(), Entry("web:1", $"x-cluster-routes: ['a.test,{option}']"))
        );

    private static IReadOnlyList<string> WarningsOf(ReleaseScene scene, params string[] entries)
    {
        DeployOrder order = scene.Order(entries);
        StackDeployment deployed = scene.Apply(order);
        return DeployRemarks.Of(scene.Control.State, order.Spec, deployed, seesAll: true).Warnings;
    }

    private static string Describe(IEnumerable<Opening> openings) =>
        string.Join('|', openings.Select(static one => (one.IsNew ? "+" : "") + one.Change));
}
