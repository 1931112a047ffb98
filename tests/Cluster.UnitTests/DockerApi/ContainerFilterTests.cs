using System.Text.Json.Nodes;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

/// <summary>What <c>docker ps --filter</c> asks for, on a machine in memory: web runs, db has ended, idle never ran.</summary>
public sealed class ContainerFilterTests : IAsyncLifetime
{
    private const string Web = """
        {
          "Image":"lab/web:1","ExposedPorts":{"81/udp":{}},
          "HostConfig":{"NetworkMode":"back","Binds":["data:/data"],"PortBindings":{"80/tcp":[{"HostPort":"3000"}]}}
        }
        """;

    private DockerSocket _docker = null!;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        await _docker.PostAsync("/networks/create", """{"Name":"back"}""");
        await _docker.PostAsync("/containers/create?name=web", Web);
        await _docker.PostAsync("/containers/create?name=db", """{"Image":"lab/web:1","Entrypoint":["exit","4"]}""");
        await _docker.PostAsync("/containers/create?name=idle", """{"Image":"lab/web:1"}""");
        await _docker.PostAsync("/containers/web/start", "");
        await _docker.PostAsync("/containers/db/start", "");
        await _docker.PostAsync("/containers/db/wait", "");
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Theory]
    [InlineData("web", "name", "^/web$")]
    [InlineData("idle web", "name", "e", "none")]
    [InlineData("idle", "status", "created")]
    [InlineData("db", "exited", "4")]
    [InlineData("", "exited", "0")]
    [InlineData("web", "publish", "3000")]
    [InlineData("", "publish", "80")]
    [InlineData("web", "expose", "80/tcp")]
    [InlineData("web", "expose", "80-81/udp")]
    [InlineData("web", "before", "db")]
    [InlineData("idle", "since", "db")]
    [InlineData("web", "volume", "data")]
    [InlineData("web", "volume", "/data")]
    [InlineData("web", "network", "back")]
    [InlineData("db idle", "network", "bridge")]
    [InlineData("db idle web", "ancestor", "lab/web:1")]
    [InlineData("", "ancestor", "lab/none:1")]
    [InlineData("db idle web", "health", "none")]
    [InlineData("", "is-task", "true")]
    public async Task Finds_those_that_are_meant(string names, string key, params string[] values) =>
        Assert.Equal(names, string.Join(' ', (await _docker.GetAsync(Path(key, values))).AsArray()
            .Select(static row => ((string)row!["Names"]![0]!)[1..]).Order(StringComparer.Ordinal)));

    [Theory]
    [InlineData(400, "invalid filter 'name=a(b'", "name", "a(b")]
    [InlineData(400, "invalid filter 'name=((a{99}){99}){99}'", "name", "((a{99}){99}){99}")]
    [InlineData(400, "you can use none, starting", "health", "well")]
    [InlineData(400, "you can use created, restarting", "status", "gone")]
    [InlineData(400, "an exit code is a number", "exited", "none")]
    [InlineData(400, "write a port", "publish", "3000:80")]
    [InlineData(404, "No such container: none", "before", "none")]
    public async Task Says_what_makes_no_sense(int status, string reason, string key, string value)
    {
        (int given, string message) = await _docker.RefusedAsync(HttpMethod.Get, Path(key, value));
        Assert.Equal(status, given);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("name")]
    [InlineData("publish")]
    public async Task Takes_few_of_what_takes_work(string key) => Assert.Equal(
        (400, $"invalid filter '{key}': at most 50 values are allowed"),
        await _docker.RefusedAsync(HttpMethod.Get, Path(key, [.. Enumerable.Repeat("80", 51)])));

    private static string Path(string key, params string[] values)
    {
        JsonObject filters = new() { [key] = new JsonArray([.. values.Select(static value => (JsonNode)value)]) };
        return "/containers/json?all=1&filters=" + Uri.EscapeDataString(filters.ToJsonString());
    }
}
