using Cluster.Control.Api;
using Cluster.Control.Routes;
using Cluster.Model;
using Cluster.Model.Ids;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Cluster.Testing.Control;
using Cluster.Traefik;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikCluster;

namespace Cluster.UnitTests.Routes;

/// <summary>No command exposes a site by taking away the configuration of its Traefik.</summary>
public sealed class TraefikChecksTests
{
    private const string Open = "--entrypoints.web.address=:80";
    private const string Guarded = Open + " --entrypoints.web.http.middlewares=login";

    private readonly ControlScene _scene = new();

    public TraefikChecksTests() =>
        _scene.Do(static t =>
            RouteCommands.Configure(t, static settings => settings with { ReadsTraefikLabels = true })
        );

    private ServiceRecord Door => _scene.State.FindServiceByName("door")!;

    [Theory]
    [InlineData(Guarded)]
    [InlineData(Open + " --entrypoints.web.http.redirections.entrypoint.to=:443")]
    [InlineData(Open + " --providers.swarm.constraints=Label(`zone`,`outer`)")]
    [InlineData(Open, "http.routers.all.rule=PathPrefix(`/admin`)", "http.routers.all.middlewares=sso")]
    public void Refuses_every_way_to_remove_a_traefik_that_protects_a_site(string arguments, params string[] labels)
    {
        StackId proxy = Deploy("proxy", TraefikService.Stop(TraefikCluster.Traefik("80:80", arguments, labels)));
        Deploy("app", Site());
        ServiceSpec replacement = Service("door");
        ClusterError[] refusals =
        [
            _scene.Refuses(t => ServiceCommands.Remove(t, Door.Id)),
            _scene.Refuses(t => ServiceCommands.Update(t, Door.Id, Door.Meta.Version, replacement)),
            _scene.Refuses(t => StackCommands.Remove(t, proxy)),
            _scene.Refuses(t => StackCommands.Deploy(t, StackOf("proxy", Service("other")), prune: true, _scene.Ids)),
        ];
        Assert.All(refusals, static error =>
            Assert.Contains("protects route 'a.org'", error.Message, StringComparison.Ordinal)
        );

        _scene.Update(Door.Id, static spec => spec with { Labels = spec.Labels.With("cluster.traefik.ignore", "all") });
        _scene.Do(t => StackCommands.Remove(t, proxy));
        Assert.Equal("site", Assert.Single(RouteCommands.TableOf(_scene.State).Services).Name);
    }

    [Fact]
    public void Scaling_a_private_traefik_to_zero_does_not_publish_its_sites()
    {
        Deploy("app", TraefikCluster.Traefik("", Open) with { Labels = Labels.Empty }, Site());
        _scene.Refuses(t => ServiceCommands.Update(t, Door.Id, Door.Meta.Version, Door.Spec with { Replicas = 0 }));
        Assert.Empty(RouteCommands.TableOf(_scene.State).Services);
    }

    [Fact]
    public void Removes_a_traefik_together_with_its_sites()
    {
        StackId stack = Deploy("app", TraefikService.Stop(TraefikCluster.Traefik("80:80", Guarded)), Site());
        _scene.Do(t => StackCommands.Remove(t, stack));
        Assert.Empty(RouteCommands.TableOf(_scene.State).Services);
    }

    [Fact]
    public void Removes_a_traefik_that_protects_nothing()
    {
        Deploy("app", TraefikService.Stop(TraefikCluster.Traefik("80:80", Open)), Site());
        _scene.Do(t => ServiceCommands.Remove(t, Door.Id));
        Assert.Equal("site", Assert.Single(RouteCommands.TableOf(_scene.State).Services).Name);
    }

    private StackId Deploy(string name, params ServiceSpec[] services) =>
        _scene.Do(t => StackCommands.Deploy(t, StackOf(name, services), prune: false, _scene.Ids)).Stack.Id;

    private static StackSpec StackOf(string name, params ServiceSpec[] services) =>
        new()
        {
            Name = name,
            Services = [.. services.Select(spec => spec with { Labels = spec.Labels.With(StackRecord.Label, name) })],
        };
}
