using Cluster.Control.Api;
using Cluster.Model;
using Cluster.Model.Objects;
using Cluster.Model.Specs;
using Xunit;

namespace Cluster.UnitTests.Routes;

/// <summary>A file of Traefik's file provider follows the service's variables, and is not replaced by a broken one.</summary>
public sealed class TraefikFileChangeTests
{
    private const string Routers = """
        http:
          routers:
            nas: {rule: "Host(`nas.{{ env "DOMAIN" }}`)", entryPoints: [web], service: nas}
          services:
            nas: {loadBalancer: {servers: [{url: "http://192.0.2.1"}, {url: "http://192.0.2.2"}]}}
        """;

    private readonly TraefikScene _scene = new TraefikScene().WithFile("/a.yml", Routers);

    [Fact]
    public void A_template_gets_the_present_value_of_its_variable()
    {
        Assert.Equal(["nas.a.org"], Deploy("DOMAIN=a.org"));
        Assert.Empty(_scene.Cluster.Table.Notes);
        Assert.Equal(["nas.b.org"], Deploy("DOMAIN=b.org"));
        Assert.Empty(Deploy("OTHER=b.org"));
    }

    [Fact]
    public void An_update_with_a_syntax_error_is_refused()
    {
        Deploy("DOMAIN=a.org");
        SecretRecord file = Assert.Single(_scene.Control.State.Secrets);
        ClusterError error = _scene.Control.Refuses(t =>
            SecretCommands.Update(
                t,
                file.Kind,
                file.Id,
                file.Meta.Version,
                file.Labels,
                [.. "http: ["u8],
                refresh: null,
                _scene.Control.Ids
            )
        );
        Assert.Contains("as /a.yml, and its sites would close", error.Message, StringComparison.Ordinal);
    }

    private string[] Deploy(string variable)
    {
        ServiceSpec door = TraefikScene.Door(TraefikScene.Web + " --providers.file.filename=/a.yml");
        _scene.Deploy(door with { Container = door.Container with { Env = [variable] } });
        return [.. _scene.RoutesOf(door.Name).Select(static route => route.Host)];
    }
}
