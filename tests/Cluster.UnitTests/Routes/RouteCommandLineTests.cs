using System.CommandLine;
using Cluster.Cli.Routes;
using Cluster.Client.CommandLine;
using Cluster.Client.Routes;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Xunit;

namespace Cluster.UnitTests.Routes;

/// <summary>No command drops the guard of a site unasked.</summary>
public sealed class RouteCommandLineTests
{
    private const string Guarded = "a.org/admin,tls=required,allow=10.0.0.1";
    private const string Login = "auth=ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=";

    private static readonly ServiceSpec Web = new() { Name = "web", Container = new ContainerSpec { Image = "web" } };

    [Theory]
    [InlineData("a.org/admin,exact", true)]
    [InlineData("a.org/admin,tls=off", true)]
    [InlineData("a.org/admin,port=81,tls=optional,allow=10.0.0.2", false)]
    public void An_added_route_replaces_only_one_for_the_same_requests(string added, bool keepsOld)
    {
        ServiceSpec spec = Update(Web with { Routes = [RouteSyntax.Parse(Guarded).Value] }, "--route-add", added);
        string[] expected = keepsOld ? [Guarded, added] : [added];
        Assert.Equal(expected, spec.Routes.Select(RouteSyntax.Format));
        Assert.Empty(Update(spec, "--route-rm", "a.org/admin").Routes);
    }

    [Theory]
    [InlineData("a.org," + Login + ",allow=10.0.0.1", "a.org,maintenance", "a.org," + Login + ",allow=10.0.0.1,maintenance")]
    [InlineData("a.org," + Login + ",maintenance,timeout=5s", "a.org", "a.org," + Login)]
    [InlineData("a.org,tls=required,allow=10.0.0.1,deny=10.0.0.2", "a.org,allow=10.0.0.3", "a.org,tls=required,allow=10.0.0.3,deny=10.0.0.2")]
    [InlineData("a.org,if=ClientIP(`10.0.0.1`)", "a.org,port=81", "a.org,port=81,if=ClientIP(`10.0.0.1`)")]
    [InlineData("a.org,forward-auth=http://sso", "a.org,compress", "a.org,compress,forward-auth=http://sso")]
    [InlineData("a.org,step1.allow=10.0.0.1", "a.org,port=81", "a.org,port=81,step1.allow=10.0.0.1")]
    [InlineData("a.org,step1.allow=10.0.0.1", "a.org,allow=10.0.0.2", "a.org,allow=10.0.0.2")]
    [InlineData("tcp:5432,address=eth1", "tcp:5432,port=81", "tcp:5432,port=81,address=eth1")]
    [InlineData("a.org,address=eth1 a.org," + Login, "a.org,port=81", "a.org,address=eth1 a.org,port=81," + Login)]
    [InlineData("a.org,address=eth1", "a.org a.org,address=eth1,port=81", "a.org,port=81,address=eth1 a.org")]
    public void An_added_route_keeps_the_guards_that_it_does_not_mention(string before, string added, string expected)
    {
        string[] flags = [.. added.Split(' ').SelectMany(static route => (string[])["--route-add", route])];

        Assert.Equal(With(expected).Routes, Update(With(before), flags).Routes);
    }

    [Fact]
    public void Removing_and_adding_a_route_replaces_its_guards() =>
        Assert.Equal(With("a.org/admin").Routes, Update(With(Guarded), "--route-rm", "a.org/admin", "--route-add", "a.org/admin").Routes);

    [Theory]
    [InlineData("a.org,cache")]
    [InlineData("a.org,tls=passthrough")]
    public void Refuses_an_added_route_that_cannot_have_the_login(string added) =>
        Assert.EndsWith(
            "route a.org keeps auth; to replace all its options, also give --route-rm 'a.org'",
            Assert.Throws<CliException>(() => Update(With("a.org," + Login), "--route-add", added)).Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_traefik_on_loopback_is_not_replaced_by_public_routes()
    {
        PortSpec web = new(PortProtocol.Tcp, 80, 80, PublishMode.Ingress);
        PortSpec dashboard = new(PortProtocol.Tcp, 8080, 8080, PublishMode.Ingress, IsLoopbackOnly: true);
        TraefikStacks.CheckReplaceable(Web with { Ports = [web, dashboard] });
        CliException refusal = Assert.Throws<CliException>(
            () => TraefikStacks.CheckReplaceable(Web with { Ports = [web with { IsLoopbackOnly = true }] }));
        Assert.Contains("port 80 on 127.0.0.1 only", refusal.Message, StringComparison.Ordinal);
    }

    private static ServiceSpec With(string routes) =>
        Web with { Routes = [.. routes.Split(' ').Select(static route => RouteSyntax.Parse(route).Value)] };

    private static ServiceSpec Update(ServiceSpec spec, params string[] arguments)
    {
        RouteFlags flags = new(isUpdate: true);
        Command command = new("update");
        foreach (Option option in flags.Options) command.Add(option);
        return flags.Apply(spec, command.Parse(arguments));
    }
}
