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

    private static readonly ServiceSpec Web = new() { Name = "web", Container = new ContainerSpec { Image = "web" } };

    [Theory]
    [InlineData("a.org/admin,exact", true)]
    [InlineData("a.org/admin,tls=off", true)]
    [InlineData("a.org/admin,port=81", false)]
    public void An_added_route_replaces_only_one_for_the_same_requests(string added, bool keepsOld)
    {
        ServiceSpec spec = Update(Web with { Routes = [RouteSyntax.Parse(Guarded).Value] }, "--route-add", added);
        string[] expected = keepsOld ? [Guarded, added] : [added];
        Assert.Equal(expected, spec.Routes.Select(RouteSyntax.Format));
        Assert.Empty(Update(spec, "--route-rm", "a.org/admin").Routes);
    }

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

    private static ServiceSpec Update(ServiceSpec spec, params string[] arguments)
    {
        RouteFlags flags = new(isUpdate: true);
        Command command = new("update");
        foreach (Option option in flags.Options) command.Add(option);
        return flags.Apply(spec, command.Parse(arguments));
    }
}
