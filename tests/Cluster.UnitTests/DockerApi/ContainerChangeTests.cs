using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Containers of this machine that are changed while they are there, on a machine in memory.</summary>
public sealed class ContainerChangeTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    public async Task InitializeAsync()
    {
        _docker = await DockerSocket.OpenAsync();
        await _docker.PostAsync("/containers/create?name=web", """{"Image":"lab/web:1"}""");
        await _docker.PostAsync("/containers/web/start", "");
    }

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Pauses_until_it_is_resumed_or_stopped()
    {
        await _docker.PostAsync("/containers/web/pause", "");
        JsonNode state = (await _docker.GetAsync("/containers/web/json"))["State"]!;
        Assert.Equal(("paused", true, true), ((string?)state["Status"], (bool?)state["Running"], (bool?)state["Paused"]));
        Assert.EndsWith("(Paused)", (string?)(await _docker.GetAsync("/containers/json"))[0]!["Status"], StringComparison.Ordinal);
        Assert.Equal((409, "Container web is already paused"), await _docker.RefusedAsync(HttpMethod.Post, "/containers/web/pause"));
        (int status, string message) = await _docker.RefusedAsync(HttpMethod.Post, "/containers/web/exec", """{"Cmd":["a"]}""");
        Assert.Equal((409, "Container web is paused, unpause the container before exec"), (status, message));
        await _docker.PostAsync("/containers/web/unpause", "");
        Assert.Equal((409, "Container web is not paused"), await _docker.RefusedAsync(HttpMethod.Post, "/containers/web/unpause"));
        await _docker.PostAsync("/containers/web/pause", "");
        await _docker.PostAsync("/containers/web/stop", "");
        Assert.False((bool?)(await _docker.GetAsync("/containers/web/json"))["State"]!["Paused"]);
    }

    [Fact]
    public async Task Gets_other_limits_and_keeps_the_rest()
    {
        await _docker.PostAsync("/containers/web/update", """{"Memory":67108864,"NanoCpus":0,"RestartPolicy":{"Name":"","MaximumRetryCount":0}}""");
        await _docker.PostAsync("/containers/web/update", """{"NanoCpus":500000000,"RestartPolicy":{"Name":"always"}}""");
        JsonNode host = (await _docker.GetAsync("/containers/web/json"))["HostConfig"]!;
        Assert.Equal((67108864, 500000000, "always"), ((long?)host["Memory"], (long?)host["NanoCpus"], (string?)host["RestartPolicy"]!["Name"]));
        await _docker.PostAsync("/containers/web/update", """{"CpuShares":5,"MemoryReservation":33554432,"MemorySwap":68157440}""");
        await _docker.PostAsync("/containers/web/update", """{"CpusetCpus":"0"}""");
        host = (await _docker.GetAsync("/containers/web/json"))["HostConfig"]!;
        Assert.Equal((5, "0", 33554432), ((long?)host["CpuShares"], (string?)host["CpusetCpus"], (long?)host["MemoryReservation"]));
        Assert.Equal(68157440, (long?)host["MemorySwap"]);
        (string Field, string Reason)[] refused =
            [("KernelMemory", "KernelMemory is not supported"), ("MemorySwap", "less than the memory alone"),
                ("Ulimits", "not supported")];
        foreach ((string field, string reason) in refused)
            Assert.Contains(
                reason,
                (await _docker.RefusedAsync(HttpMethod.Post, "/containers/web/update", $$"""{"{{field}}":5}""")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Takes_an_archive_and_gives_it_back()
    {
        const string Path = "/containers/web/archive?path=/data";
        using HttpResponseMessage taken = await _docker.SendAsync(HttpMethod.Put, Path + "&noOverwriteDirNonDir=true", "an archive");
        Assert.Equal(HttpStatusCode.OK, taken.StatusCode);
        using HttpResponseMessage about = await _docker.SendAsync(HttpMethod.Head, Path), given = await _docker.SendAsync(HttpMethod.Get, Path);
        JsonNode stat = JsonNode.Parse(Encoding.UTF8.GetString(
            Convert.FromBase64String(Assert.Single(about.Headers.GetValues("X-Docker-Container-Path-Stat")))))!;
        Assert.Equal(("data", (1u << 31) | 0x1ED), ((string?)stat["name"], (uint?)stat["mode"]));
        Assert.Equal("an archive", await given.Content.ReadAsStringAsync());
        Assert.Equal(404, (await _docker.RefusedAsync(HttpMethod.Get, "/containers/web/archive?path=/none")).Status);
        Assert.Equal("/data", (string?)(await _docker.GetAsync("/containers/web/changes"))[0]!["Path"]);
    }

    [Fact]
    public async Task Comes_to_another_network_and_leaves_it()
    {
        await _docker.PostAsync("/networks/create", """{"Name":"back"}""");
        await _docker.PostAsync("/networks/back/connect", """{"Container":"web","EndpointConfig":{"Aliases":["shop"]}}""");
        JsonNode networks = (await _docker.GetAsync("/containers/web/json"))["NetworkSettings"]!["Networks"]!;
        Assert.StartsWith("172.20.", (string?)networks["back"]!["IPAddress"], StringComparison.Ordinal);
        await _docker.PostAsync("/networks/back/disconnect", """{"Container":"web","Force":true}""");
        const string Chosen = """{"Container":"web","EndpointConfig":{"IPAMConfig":{"IPv4Address":"172.20.5.9"}}}""";
        await _docker.PostAsync("/networks/back/connect", Chosen);
        networks = (await _docker.GetAsync("/containers/web/json"))["NetworkSettings"]!["Networks"]!;
        Assert.Equal("172.20.5.9", (string?)networks["back"]!["IPAddress"]);
        Assert.Equal("172.20.5.9", (string?)networks["back"]!["IPAMConfig"]!["IPv4Address"]);
        await _docker.PostAsync("/networks/back/disconnect", """{"Container":"web","Force":true}""");
        Assert.Null((await _docker.GetAsync("/containers/web/json"))["NetworkSettings"]!["Networks"]!["back"]);
    }

    [Fact]
    public async Task Is_not_started_while_it_is_being_removed()
    {
        TaskCompletionSource began = new(), goOn = new();
        _docker.Daemon.Local.Runtime.Interfere = (operation, _, _) =>
        {
            if (operation != "remove") return Task.CompletedTask;
            began.TrySetResult();
            return goOn.Task;
        };
        Task<HttpResponseMessage> removing = _docker.SendAsync(HttpMethod.Delete, "/containers/web?force=1");
        await began.Task;
        Assert.Equal(
            (409, "container web is marked for removal and cannot be started"), await _docker.RefusedAsync(HttpMethod.Post, "/containers/web/start"));
        goOn.SetResult();
        using HttpResponseMessage removed = await removing;
        Assert.Equal(HttpStatusCode.NoContent, removed.StatusCode);
    }
}
