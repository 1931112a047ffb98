using Cluster.Control.Api;
using Cluster.Control.Dispatcher.Assignments;
using Cluster.Control.Routes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Parsing;
using Cluster.Model.Routes;
using Cluster.Model.Specs;
using Cluster.Model.States;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Routes;

/// <summary>What the managers accept, and what they assign to nodes, when services have routes.</summary>
public sealed class RouteControlTests
{
    private readonly ControlScene _scene = new();
    private readonly NodeId _node;

    public RouteControlTests() => _node = _scene.AddNode();

    [Fact]
    public void A_route_gives_running_tasks_an_address_and_replaces_none()
    {
        ServiceId web = _scene.AddService("web", 2);
        _scene.AgentsObey();
        TaskId[] before = [.. _scene.TasksOf(web).Select(static task => task.Id)];
        _scene.Update(web, spec => Routed(spec, "a.org"));
        _scene.Settle();
        Assert.Equal(before, _scene.TasksOf(web).Select(static task => task.Id));
        Assert.All(_scene.TasksOf(web), static task =>
            Assert.Equal(NetworkRecord.IngressId, Assert.Single(task.Addresses).NetworkId));
        Assert.Null(_scene.State.GetService(web)!.Update);
        _scene.Do(t => ServiceCommands.Remove(t, web));
        _scene.Settle();
        _scene.AgentsObey();
        _scene.Settle();
        Assert.Equal(0, _scene.State.CountOf(Cluster.Store.Table.AddressClaims));
    }

    [Fact]
    public void Nodes_get_the_routes_and_only_the_secrets_of_their_sites()
    {
        _scene.AddService("web", 0, spec => Routed(spec, "a.org"));
        foreach (string host in (string[])["a.org", "gone.org"])
            _scene.Do(t => RouteCommands.Store(t, SiteFile.NameOf(host), [1], "", _scene.Ids));
        object[] held = [.. RouteItems.Build(_scene.State).Items.Select(static item => item.Content)];
        Assert.Equal("site:a.org", Assert.Single(held.OfType<SiteFile>()).Name);
        Assert.Equal(80, Assert.Single(Assert.Single(held.OfType<ServiceRoutes>()).Routes).Port);
        Assert.Equal(RouteItems.Build(_scene.State).Digest, ClusterAssignments.Of(_scene.State).Of(_node).Digest);
    }

    [Theory]
    [InlineData("a.org/api", "a.org/api,port=81", "is already used by service first")]
    [InlineData("a.org/api", "a.org,tls=passthrough", "is already used by service first")]
    [InlineData("tcp:5432", "tcp:5432", "is already used by service first")]
    [InlineData("a.org", "tcp:2377", "the nodes use")]
    [InlineData("a.org", "b.org,cert=missing", "needs secret missing")]
    public void Refuses_a_route_that_cannot_work(string first, string second, string reason)
    {
        _scene.AddService("first", 1, spec => Routed(spec, first));
        Assert.Contains(reason, Refusal(_scene, spec => Routed(spec, second)), StringComparison.Ordinal);
    }

    [Fact]
    public void Routes_and_a_published_port_443_exclude_each_other()
    {
        ServiceId first = _scene.AddService("first", 1, Publishing);
        Assert.Contains("service first publishes port 443/tcp", Refusal(_scene, spec => Routed(spec, "a.org")),
            StringComparison.Ordinal);
        _scene.Update(first, spec => Routed(spec, "a.org") with { Ports = [] });
        Assert.Contains("for route 'a.org' of service first", Refusal(_scene, Publishing), StringComparison.Ordinal);
    }

    [Fact]
    public void Labels_change_nothing_beside_a_real_traefik()
    {
        _scene.AddService("traefik", 1, Publishing);
        ServiceId web = _scene.AddService("web", 1, spec => spec with
        {
            Labels = Labels.Empty.With("traefik.enable", "true").With("traefik.http.routers.r.rule", "Host(`a.org`)"),
        });
        _scene.Settle();
        Assert.Empty(RouteItems.Build(_scene.State).Items);
        Assert.Empty(Assert.Single(_scene.TasksOf(web)).Addresses);
        ClusterError error =
            _scene.Refuses(t => RouteCommands.Configure(t, settings => settings with { ReadsTraefikLabels = true }));
        Assert.Contains("service traefik publishes port 443", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void No_service_mounts_the_key_of_a_site()
    {
        _scene.Do(t => RouteCommands.Store(t, SiteFile.NameOf("a.org"), [1], "", _scene.Ids));
        string id = Assert.Single(_scene.State.Secrets).Id.ToString();
        SecretReference key = SecretReferenceSyntax.Parse(SecretKind.Secret, id).Value;
        Assert.Contains(
            "secret site:a.org belongs to the cluster's routes",
            Refusal(_scene, spec => spec with { Container = spec.Container with { Secrets = [key] } }),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Needs_the_second_feature_level()
    {
        ControlScene old = new(featureLevel: FeatureLevels.First);
        Assert.Contains("until all managers", Refusal(old, spec => Routed(spec, "a.org")), StringComparison.Ordinal);
        ClusterError error =
            old.Refuses(t => RouteCommands.Configure(t, settings => settings with { AcmeEmail = "a@a.org" }));
        Assert.Contains("until all managers", error.Message, StringComparison.Ordinal);
    }

    private static string Refusal(ControlScene scene, Func<ServiceSpec, ServiceSpec> change) => scene.Refuses(
        t => ServiceCommands.Create(
            t, change(new() { Name = "second", Container = new ContainerSpec { Image = "web" } }), scene.Ids)).Message;

    private static ServiceSpec Routed(ServiceSpec spec, string route) =>
        spec with { Routes = [RouteSyntax.Parse(route).Value] };

    private static ServiceSpec Publishing(ServiceSpec spec) =>
        spec with { Ports = [new(PortProtocol.Tcp, 443, 443, PublishMode.Ingress)] };
}
