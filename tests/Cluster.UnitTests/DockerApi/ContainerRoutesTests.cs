using System.Text.Json.Nodes;
using Cluster.Api.V1;
using Cluster.UnitTests.Cli.Fakes;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Containers of this machine by Docker's API, on a machine in memory.</summary>
public sealed class ContainerRoutesTests : IAsyncLifetime
{
    /// <summary>What <c>docker run</c> sends, with what it sends empty.</summary>
    private const string Web = """
        {
          "Hostname":"","Domainname":"","User":"","AttachStdin":false,"AttachStdout":true,"AttachStderr":true,"ExposedPorts":{"80/tcp":{}},
          "Tty":false,"Env":["A=1"],"Cmd":["one"],"Image":"lab/web:1","Volumes":{"/anonymous":{},"/app":{}},"WorkingDir":"","Entrypoint":null,
          "OnBuild":null,"Labels":{"a":"b"},"HostConfig":{
            "Binds":["data:/data","/srv/app:/app:ro"],"ContainerIDFile":"","LogConfig":{"Type":"","Config":{}},"NetworkMode":"default",
            "PortBindings":{"80/tcp":[{"HostIp":"127.0.0.1","HostPort":"3000"}]},"RestartPolicy":{"Name":"on-failure","MaximumRetryCount":3},
            "Tmpfs":{"/run":"size=1m"},"ConsoleSize":[0,0],"Memory":67108864,"MemorySwappiness":-1,"Isolation":"","IpcMode":"","ShmSize":0,
            "SecurityOpt":["no-new-privileges"],"PidsLimit":0,"BlkioWeightDevice":[]
          },
          "NetworkingConfig":{"EndpointsConfig":{"default":{"Links":null,"MacAddress":""}}}
        }
        """;

    private const string Nothing = """{"Image":"lab/web:1"}""";

    private DockerSocket _docker = null!;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Makes_runs_and_removes_a_container_as_the_client_says()
    {
        string id = (string)(await _docker.PostAsync("/v1.41/containers/create?name=web", Web))["Id"]!;
        JsonNode made = await _docker.GetAsync("/containers/web/json");
        Assert.Equal((id, "/web", "created"), ((string?)made["Id"], (string?)made["Name"], (string?)made["State"]!["Status"]));
        Assert.Equal("3000", (string?)made["HostConfig"]!["PortBindings"]!["80/tcp"]![0]!["HostPort"]);
        Assert.Equal(
            ["/data", "/app", "/run", "/anonymous"], made["Mounts"]!.AsArray().Select(static mount => (string?)mount!["Destination"]));
        Assert.Equal(3, (int?)made["HostConfig"]!["RestartPolicy"]!["MaximumRetryCount"]);

        await _docker.PostAsync("/containers/web/start", "");
        JsonNode row = Assert.Single((await _docker.GetAsync("""/containers/json?filters={"label":["a=b"],"name":["^/web$"]}""")).AsArray())!;
        Assert.Equal((id, "running", 3000), ((string?)row["Id"], (string?)row["State"], (int?)row["Ports"]![0]!["PublicPort"]));
        Assert.Equal(1 << 20, (int?)(await _docker.GetAsync("/containers/web/stats?stream=0&one-shot=1"))["memory_stats"]!["usage"]);
        Assert.Equal(409, (await _docker.RefusedAsync(HttpMethod.Delete, "/containers/web")).Status);
        await _docker.PostAsync("/containers/web/rename?name=old", "");
        await _docker.PostAsync("/containers/old/stop?t=1", "");
        Assert.Empty((await _docker.GetAsync("/containers/json")).AsArray());
        Assert.Equal(143, (int?)(await _docker.PostAsync("/containers/old/wait", ""))["StatusCode"]);
        using HttpResponseMessage removed = await _docker.SendAsync(HttpMethod.Delete, "/containers/old?force=1&v=1");
        Assert.Equal(204, (int)removed.StatusCode);
        Assert.True(_docker.Daemon.Local.Machine.IsEmpty);
    }

    [Fact]
    public async Task Nothing_is_missed_by_who_waits_before_the_start()
    {
        await _docker.PostAsync("/containers/create?name=brief", """
            {"Image":"lab/web:1","Entrypoint":["exit","4"],"HostConfig":{"AutoRemove":true}}
            """);
        using HttpResponseMessage waiting = await _docker.SendAsync(HttpMethod.Post, "/containers/brief/wait?condition=removed");
        await _docker.PostAsync("/containers/brief/start", "");
        Assert.Equal(4, (int?)JsonNode.Parse(await waiting.Content.ReadAsStringAsync())!["StatusCode"]);
        Assert.Equal(404, (await _docker.RefusedAsync(HttpMethod.Get, "/containers/brief/json")).Status);
    }

    [Fact]
    public async Task One_that_goes_at_its_end_is_there_after_a_restart()
    {
        await _docker.PostAsync("/containers/create?name=brief", """{"Image":"lab/web:1","HostConfig":{"AutoRemove":true}}""");
        await _docker.PostAsync("/containers/brief/start", "");
        await _docker.PostAsync("/containers/brief/restart", "");
        Assert.Equal("running", (string?)(await _docker.GetAsync("/containers/brief/json"))["State"]!["Status"]);
    }

    [Fact]
    public async Task Sends_its_log_in_frames()
    {
        await _docker.PostAsync("/containers/create?name=talks", """{"Image":"lab/web:1","Entrypoint":["print","hello"]}""");
        await _docker.PostAsync("/containers/talks/start", "");
        using HttpResponseMessage response = await _docker.SendAsync(HttpMethod.Get, "/containers/talks/logs?stdout=1&details=1");
        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 7, .. " hello\n"u8], await response.Content.ReadAsByteArrayAsync());
    }

    [Fact]
    public async Task Puts_a_container_on_networks_by_name()
    {
        await _docker.PostAsync("/networks/create", """{"Name":"shop"}""");
        await _docker.PostAsync("/containers/create?name=db", """
            {
              "Image": "lab/web:1",
              "HostConfig": {"NetworkMode": "shop"},
              "NetworkingConfig": {"EndpointsConfig": {"shop": {"Aliases": ["data"], "IPAMConfig": {}}}}
            }
            """);
        JsonNode container = await _docker.GetAsync("/containers/db/json");
        Assert.Equal("data", (string?)container["NetworkSettings"]!["Networks"]!["shop"]!["Aliases"]![0]);
        (int status, string message) = await _docker.RefusedAsync(
            HttpMethod.Post, "/containers/create?name=lost", """{"Image":"lab/web:1","HostConfig":{"NetworkMode":"back"}}""");
        Assert.Equal((400, true), (status, message.Contains("back", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Publishes_all_ports_and_shares_networks_and_volumes()
    {
        const string Shares = """{"Image":"lab/web:1","HostConfig":{"NetworkMode":"container:db","VolumesFrom":["db:ro"]}}""";
        string id = (string)(await _docker.PostAsync(
            "/containers/create?name=db", """{"Image":"lab/web:1","HostConfig":{"PublishAllPorts":true,"Binds":["data:/data"]}}"""))["Id"]!;
        await _docker.PostAsync("/containers/db/start", "");
        JsonNode row = (await _docker.GetAsync("/containers/json"))[0]!;
        Assert.Equal((80, true), ((int?)row["Ports"]![0]!["PrivatePort"], (int?)row["Ports"]![0]!["PublicPort"] > 0));
        Assert.Equal("serve", (string?)row["Command"]);
        await _docker.PostAsync("/containers/create?name=app", Shares);
        JsonNode app = await _docker.GetAsync("/containers/app/json");
        Assert.Equal("serve", (string?)app["Path"]);
        Assert.Equal("container:" + id, (string?)app["HostConfig"]!["NetworkMode"]);
        Assert.Equal(("data", false), ((string?)app["Mounts"]![0]!["Name"], (bool?)app["Mounts"]![0]!["RW"]));
        string both = Shares.Replace("\"V", "\"PublishAllPorts\":true,\"V", StringComparison.Ordinal);
        Assert.Contains(
            "conflicting options: port publishing and the container type network mode",
            (await _docker.RefusedAsync(HttpMethod.Post, "/containers/create", both)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(400, "cpu shares 1: you can use 2 to 262144", """{"Image":"lab/web:1","HostConfig":{"CpuShares":1}}""")]
    [InlineData(400, "MacAddress is not supported: it is derived", """{"Image":"lab/web:1","MacAddress":"x"}""")]
    [InlineData(404, "No such image: lab/none:1", """{"Image":"lab/none:1"}""")]
    [InlineData(409, "is already in use by container", Nothing)]
    public async Task Says_why_not(int status, string reason, string body)
    {
        await _docker.PostAsync("/containers/create?name=web", Nothing);
        (int given, string message) = await _docker.RefusedAsync(HttpMethod.Post, "/containers/create?name=web", body);
        Assert.Equal(status, given);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }
}
