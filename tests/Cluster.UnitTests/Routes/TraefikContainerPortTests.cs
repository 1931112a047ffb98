using Cluster.Manager.Routes;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Routes;

/// <summary>A router without a port label reaches the port that Traefik would choose, and never a guessed one.</summary>
public sealed class TraefikContainerPortTests
{
    private static readonly ServiceSpec Door = TraefikScene.Door("--providers.docker --entrypoints.web.address=:80");

    private static readonly ServiceSpec Site = new()
    {
        Name = "site",
        Container = new() { Image = "web:1", Labels = TraefikCluster.Site().Labels },
    };

    private readonly TraefikScene _scene = new();

    [Theory]
    [InlineData("9000/tcp 53/udp 3000/tcp", "3000")]
    [InlineData("53/udp", "its image exposes no TCP port")]
    [InlineData(null, "its image could not be read")]
    public async Task The_image_gives_the_port_or_the_router_is_closed(string? exposed, string expected) =>
        Assert.Contains(expected, await DeployAsync(Site, exposed), StringComparison.Ordinal);

    [Fact]
    public async Task An_image_is_read_until_it_is_known_and_again_when_it_changes()
    {
        await DeployAsync(Site, exposed: null);

        Assert.Equal("3000", await DeployAsync(Site, "3000/tcp"));
        Assert.Equal("3000", await DeployAsync(Site, exposed: null));
        Assert.Equal("4000", await DeployAsync(Site.WithImage("web:2"), "4000/tcp"));
    }

    [Fact]
    public async Task A_site_that_an_earlier_version_has_served_keeps_its_port()
    {
        _scene.Deploy(Door, Site);

        Assert.Equal("80", await DeployAsync(Site.WithImage("web:2"), "22/tcp"));
        Assert.Contains("use the default port", _scene.Cluster.Notes, StringComparison.Ordinal);
    }

    /// <summary>Returns the route's port, or the notes if it is closed.</summary>
    private async Task<string> DeployAsync(ServiceSpec site, string? exposed)
    {
        ImagePortFinder finder = new((_, _) => Task.FromResult(exposed?.Split(' ')), TimeProvider.System);
        site = await finder.CompleteAsync(_scene.Control.State, site, isDryRun: false, CancellationToken.None);
        TraefikCluster cluster = _scene.Deploy(Door, site);
        return cluster.Visit("http://a.org") == "403" ? cluster.Notes : $"{_scene.RoutesOf("site").Single().Port}";
    }
}
