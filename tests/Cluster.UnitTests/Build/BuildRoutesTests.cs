using System.Text;
using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Cluster.UnitTests.DockerApi;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.Build;

/// <summary>Images as <c>docker build</c>, <c>commit</c>, <c>tag</c> and <c>history</c> ask for them.</summary>
public sealed class BuildRoutesTests : IAsyncLifetime
{
    /// <summary>What the client sends, with what it sends empty.</summary>
    private const string Query = "buildargs=%7B%22A%22%3A%221%22%7D&cachefrom=%5B%5D&cgroupparent=&cpuperiod=0&cpuquota=0&cpusetcpus=&cpushares=0"
        + "&dockerfile=Dockerfile&labels=%7B%7D&memory=0&memswap=0&networkmode=default&rm=1&shmsize=0&t=shop%3A1&t=shop%3A2&target=&ulimits=null"
        + "&version=1";

    private DockerSocket _docker = null!;

    private FakeBuilds Builds => _docker.Daemon.Builds;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Builds_what_is_sent_and_tells_how_it_goes()
    {
        JsonNode[] news = await BuildAsync(Query, "the context");
        Assert.Equal(("the context", "1"), (Builds.Context, Builds.Start!.Arguments["A"]));
        Assert.Equal(["shop:1", "shop:2"], Builds.Start.Names);
        Assert.Equal(FakeBuilds.Digest, (string?)news[1]["aux"]!["ID"]);
        Assert.Equal(
            [
                "Step 1/1 : FROM lab/web:1\n", null, "Successfully built aaaaaaaaaaaa\n",
                "Successfully tagged shop:1\n", "Successfully tagged shop:2\n",
            ],
            news.Select(static line => (string?)line["stream"]));
        Assert.Equal(FakeBuilds.Digest + "\n", (string?)(await BuildAsync("q=1", "the context"))[^1]["stream"]);
    }

    [Fact]
    public async Task Builds_for_a_library_that_asks_for_BuildKit_and_sends_the_context()
    {
        JsonNode[] news = await BuildAsync("version=2&session=s1", "the context");
        Assert.Equal(("the context", FakeBuilds.Digest), (Builds.Context, (string?)news[1]["aux"]!["ID"]));
    }

    /// <summary>As the client has them after a login with a browser, and for another registry a token.</summary>
    [Fact]
    public async Task Takes_the_logins_that_come_along_and_nothing_else_of_an_account()
    {
        const string Logins = """
            {"https://index.docker.io/v1/":{"username":"olga","password":"a"},
            "https://index.docker.io/v1/access-token":{"username":"olga","password":"b"},
            "https://index.docker.io/v1/refresh-token":{"username":"olga","password":"c"},"ghcr.io":{"identitytoken":"d"}}
            """;
        using HttpResponseMessage response = await _docker.SendAsync(
            HttpMethod.Post, "/build?" + Query, "", ("X-Registry-Config", Convert.ToBase64String(Encoding.UTF8.GetBytes(Logins))));
        Assert.Equal(200, (int)response.StatusCode);
        Assert.Equal(
            [("docker.io", "olga", "a"), ("ghcr.io", "<token>", "d")],
            _docker.Daemon.Builds.Start!.Logins.Select(login => (login.Name, login.User, login.Password)));
        Assert.Empty(_docker.Daemon.Control.Changes); // it ends with the client's logout
    }

    /// <summary>The client ends with the command's exit code.</summary>
    [Fact]
    public async Task Says_what_failed_also_to_who_wants_to_hear_little()
    {
        Builds.ExitCode = 7;
        JsonNode[] news = await BuildAsync("q=1", "");
        Assert.Equal(("Step 1/1 : FROM lab/web:1\n", 7), ((string?)news[0]["stream"], (int?)news[1]["errorDetail"]!["code"]));
    }

    [Theory]
    [InlineData(501, "set DOCKER_BUILDKIT=0", "/build?version=2&remote=client-session")]
    [InlineData(400, "needs the header X-Docker-Expose-Session-Uuid", "/session")]
    [InlineData(400, "Upgrade: h2c", "/grpc")]
    [InlineData(400, "memory is not supported in builds", "/build?memory=5")]
    public async Task Says_why_not(int status, string reason, string path)
    {
        (int given, string message) = await _docker.RefusedAsync(HttpMethod.Post, path, "");
        Assert.Equal((status, true), (given, message.Contains(reason, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Makes_an_image_of_a_container()
    {
        const string Path = "/commit?container=web&repo=shop&tag=3&comment=done&changes=CMD+run&changes=ENV+A%3D1&pause=1";
        Assert.Equal(FakeBuilds.Digest, (string?)(await _docker.PostAsync(Path, "null"))["Id"]);
        Assert.Equal(("web", "shop:3", true), (Builds.Committed!.Container, Builds.Committed.Name, Builds.Committed.Pause));
        Assert.Equal(["CMD run", "ENV A=1"], Builds.Committed.Changes);
    }

    /// <summary>Nobody has said anything of the lowest layer.</summary>
    [Fact]
    public async Task Shows_an_image_and_how_it_came_to_be()
    {
        JsonArray history = (await _docker.GetAsync("/images/lab/web:1/history")).AsArray();
        Assert.Equal([("CMD run", 0), ("COPY . /app", 7), ("", 100)], history.Select(static row => ((string)row!["CreatedBy"]!, (int)row["Size"]!)));
        Assert.Equal(("A=1", FakeBuilds.Digest), (
            (string?)(await _docker.GetAsync("/images/lab/web:1/json"))["Config"]!["Env"]![0], (string?)history[0]!["Id"]));
        await _docker.PostAsync("/images/lab/web:1/tag?repo=other&tag=2", "");
        Assert.Equal(("lab/web:1", "other:2"), _docker.Daemon.Images.Tagged);
    }

    private async Task<JsonNode[]> BuildAsync(string query, string context)
    {
        using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Post, "/v1.41/build?" + query, context);
        string[] lines = (await response.Content.ReadAsStringAsync()).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return [.. lines.Select(static line => JsonNode.Parse(line)!)];
    }
}
