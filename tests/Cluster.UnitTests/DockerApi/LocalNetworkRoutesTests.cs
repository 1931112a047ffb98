using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Networks of this machine by Docker's API, on a machine that is in no cluster.</summary>
public sealed class LocalNetworkRoutesTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        _docker.Daemon.Node.State = LocalNodeState.Inactive;
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Makes_lists_shows_and_removes_them()
    {
        string id = (string)(await _docker.PostAsync(
            "/networks/create", """{"Name":"shop","Driver":"bridge","IPAM":{"Config":[{"Subnet":"10.9.0.0/24"}]},"Labels":{"a":"b"}}"""))["Id"]!;
        JsonNode listed = Assert.Single((await _docker.GetAsync("/networks?filters={\"type\":[\"custom\"],\"label\":[\"a=b\"]}")).AsArray())!;
        Assert.Equal(("shop", "bridge", "local"), ((string?)listed["Name"], (string?)listed["Driver"], (string?)listed["Scope"]));
        const string Overlapping = """{"Name":"b","IPAM":{"Config":[{"Subnet":"10.9.0.0/25"}]}}""";
        Assert.Equal(403, (await _docker.RefusedAsync(HttpMethod.Post, "/networks/create", Overlapping)).Status);
        Assert.Equal(409, (await _docker.RefusedAsync(HttpMethod.Post, "/networks/create", """{"Name":"shop"}""")).Status);

        await _docker.Daemon.OkAsync("run", "-d", "--name", "web", "--network", "shop", "lab/web:1");
        JsonNode on = Assert.Single((await _docker.GetAsync($"/networks/{id[..12]}"))["Containers"]!.AsObject()).Value!;
        Assert.Equal(("web", "10.9.0.2/24"), ((string?)on["Name"], (string?)on["IPv4Address"]));
        Assert.Equal(403, (await _docker.RefusedAsync(HttpMethod.Delete, "/networks/shop")).Status);
        await _docker.Daemon.OkAsync("rm", "-f", "web");
        using HttpResponseMessage removed = await _docker.SendAsync(HttpMethod.Delete, "/networks/shop");
        Assert.Equal(204, (int)removed.StatusCode);
        Assert.Equal(404, (await _docker.RefusedAsync(HttpMethod.Get, "/networks/shop")).Status);
    }

    /// <summary>As docker-compose does: links come with the container, and again with each network.</summary>
    [Fact]
    public async Task Takes_links_that_the_container_has()
    {
        foreach (string name in (string[])["a", "b"]) await _docker.PostAsync("/networks/create", $$"""{"Name":"{{name}}"}""");
        await _docker.PostAsync("/containers/create?name=db", """{"Image":"lab/web:1","HostConfig":{"NetworkMode":"b"}}""");
        await _docker.PostAsync("/containers/create?name=web", """{"Image":"lab/web:1","HostConfig":{"NetworkMode":"a","Links":["db:data_1"]}}""");
        (int status, string message) = await _docker.RefusedAsync(
            HttpMethod.Post, "/networks/b/connect", """{"Container":"web","EndpointConfig":{"Links":["other:db"]}}""");
        Assert.Equal((400, true), (status, message.Contains("db already has the alias db", StringComparison.Ordinal)));
        await _docker.PostAsync("/networks/b/connect", """{"Container":"web","EndpointConfig":{"Links":["db:data_1"]}}""");
        Assert.Equal("/db:/web/data_1", (string?)(await _docker.GetAsync("/containers/web/json"))["HostConfig"]!["Links"]![0]);
    }

    [Fact]
    public async Task Connects_containers_whether_they_run_or_not()
    {
        foreach (string name in (string[])["a", "b", "unused"]) await _docker.PostAsync("/networks/create", $$"""{"Name":"{{name}}"}""");
        await _docker.Daemon.OkAsync("run", "-d", "--name", "web", "--network", "a", "lab/web:1");
        const string Connect = """{"Container":"web","EndpointConfig":{"Aliases":["db"],"IPAMConfig":{}}}""";
        await _docker.PostAsync("/networks/b/connect", Connect);
        await _docker.Daemon.OkAsync("stop", "web");
        await _docker.PostAsync("/networks/a/disconnect", """{"Container":"web","Force":true}""");
        await _docker.Daemon.OkAsync("start", "web");
        Assert.Equal(
            "b [\"db\"]\n",
            await _docker.Daemon.OkAsync("inspect", "-f", "{{.HostConfig.NetworkMode}} {{json .NetworkSettings.Networks.b.Aliases}}", "web"));
        Assert.Equal("[\"a\",\"unused\"]", (await _docker.PostAsync("/networks/prune", ""))["NetworksDeleted"]!.ToJsonString());
    }
}
