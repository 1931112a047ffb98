using System.Text.Json.Nodes;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Details of Docker's answers for containers, images and builds that tools and libraries rely on.</summary>
public sealed class EngineAnswerTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Theory]
    [InlineData("since=-62135596800.000000000", true)]
    [InlineData("since=-62135596800.000000000&until=-62135596800.000000000", true)]
    [InlineData("since=0001-01-01T00:00:00Z&until=0001-01-01T00:00:00Z", true)]
    [InlineData("since=-1", true)]
    [InlineData("until=-1", false)]
    public async Task Takes_the_zero_time_of_Go_as_no_limit(string query, bool hasLine)
    {
        await _docker.PostAsync(
            "/containers/create?name=talks",
            """{"Image":"lab/web:1","Entrypoint":["print","hello"]}"""
        );
        await _docker.PostAsync("/containers/talks/start", "");
        string log = await ReadTextAsync(HttpMethod.Get, "/containers/talks/logs?stdout=1&" + query);
        Assert.Equal(hasLine, log.EndsWith("hello\n", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Prunes_nothing_before_the_zero_time_and_counts_what_it_prunes()
    {
        await _docker.PostAsync("/containers/create", """{"Image":"lab/web:1"}""");
        JsonNode none = await _docker.PostAsync("""/containers/prune?filters={"until":["-62135596800"]}""", "");
        Assert.Empty(none["ContainersDeleted"]!.AsArray());

        JsonNode all = await _docker.PostAsync("/containers/prune", "");
        Assert.Single(all["ContainersDeleted"]!.AsArray());
        Assert.Equal(2_000, (int?)all["SpaceReclaimed"]);
    }

    [Theory]
    [InlineData("fromImage=nginx&tag=1", "Status: Image is up to date for nginx:1")]
    [InlineData("fromImage=docker.io/library/nginx", "Status: Image is up to date for nginx:latest")]
    [InlineData("fromImage=none-here&tag=2", "Status: Downloaded newer image for none-here:2")]
    public async Task Ends_a_pull_with_its_outcome(string query, string outcome)
    {
        string[] lines = (await ReadTextAsync(HttpMethod.Post, "/images/create?" + query)).TrimEnd().Split('\n');
        Assert.Equal(outcome, (string?)JsonNode.Parse(lines[^1])!["status"]);
    }

    [Theory]
    [InlineData("not-running")]
    [InlineData("next-exit")]
    public async Task Wait_returns_at_an_exit_that_is_followed_by_a_restart(string condition)
    {
        await _docker.PostAsync(
            "/containers/create?name=web",
            """{"Image":"lab/web:1","HostConfig":{"RestartPolicy":{"Name":"always"}}}"""
        );
        await _docker.PostAsync("/containers/web/start", "");
        using HttpResponseMessage waiting = await _docker.SendAsync(
            HttpMethod.Post,
            "/containers/web/wait?condition=" + condition
        );

        // A simulated process exits at any signal, and this one is no request to stop.
        await _docker.PostAsync("/containers/web/kill?signal=HUP", "");
        Assert.Equal(137, (int?)JsonNode.Parse(await waiting.Content.ReadAsStringAsync())!["StatusCode"]);
        Assert.True((bool)(await _docker.GetAsync("/containers/web/json"))["State"]!["Running"]!);
    }

    [Fact]
    public async Task Shows_the_defaults_that_Docker_shows()
    {
        await _docker.PostAsync("/networks/create", """{"Name":"shop"}""");
        await _docker.PostAsync(
            "/containers/create?name=web",
            """{"Image":"lab/web:1","HostConfig":{"Binds":["/srv:/srv"],"NetworkMode":"shop"}}"""
        );
        JsonNode shown = await _docker.GetAsync("/containers/web/json");
        Assert.Equal("rprivate", (string?)shown["Mounts"]![0]!["Propagation"]);
        Assert.Null(shown["NetworkSettings"]!["Networks"]!["shop"]!["Aliases"]);
        Assert.False((bool)(await _docker.GetAsync("/info"))["ExperimentalBuild"]!);
        Assert.NotNull((await _docker.GetAsync("/version"))["GoVersion"]);
    }

    [Fact]
    public async Task Passes_the_options_of_a_classic_build_on()
    {
        await ReadTextAsync(
            HttpMethod.Post,
            """/build?dockerfile=first&dockerfile=second&cachefrom=["shop:1"]&isolation=default&shmsize=1024"""
                + "&extrahosts=db:192.0.2.1&extrahosts=v6=2001:db8::1&networkmode=back"
        );
        Cluster.Api.V1.BuildStart start = _docker.Daemon.Builds.Start!;
        Assert.Equal(("first", "back", 1024L), (start.Dockerfile, start.NetworkName, start.ShmBytes));
        Assert.Equal(["db:192.0.2.1", "v6:2001:db8::1"], start.Hosts);
        Assert.Equal(["shop:1"], start.CacheFrom);
    }

    [Fact]
    public async Task Warns_a_library_that_asks_for_BuildKit_of_cachefrom()
    {
        string output = await ReadTextAsync(HttpMethod.Post, """/build?version=2&cachefrom=["shop:1"]""");
        Assert.Contains("cache-from has no effect", output, StringComparison.Ordinal);
        Assert.Empty(_docker.Daemon.Builds.Start!.CacheFrom);
    }

    [Theory]
    [InlineData("/build?isolation=hyperv", "", "isolation 'hyperv' is for Windows")]
    [InlineData("/build?extrahosts=db", "", "extrahosts: host entry 'db' is not name:address")]
    [InlineData("/build?shmsize=-1", "", "shmsize '-1' is not a number")]
    [InlineData("/build?cachefrom=5", "", "cachefrom: a list")]
    [InlineData("/build?networkmode=container:db", "", "networkmode 'container:db' is not supported")]
    [InlineData("/containers/web/attach?detachKeys=ctrl-1", "", "detachKeys: 'ctrl-1' is not a key")]
    [InlineData(
        "/containers/create",
        """{"Image":"lab/web:1","HostConfig":{"DeviceCgroupRules":["c 1 r"]}}""",
        "rule 'c 1 r' is not allowed"
    )]
    [InlineData(
        "/containers/create",
        """{"Image":"lab/web:1","Hostname":"own","HostConfig":{"UTSMode":"host"}}""",
        "hostname and the UTS mode"
    )]
    public async Task Refuses_a_bad_value_by_its_name(string path, string body, string reason)
    {
        (int status, string message) = await _docker.RefusedAsync(HttpMethod.Post, path, body);
        Assert.Equal(400, status);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    private async Task<string> ReadTextAsync(HttpMethod method, string path)
    {
        using HttpResponseMessage response = await _docker.SendAsync(method, path);
        string text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        return text;
    }
}
