using System.Net;
using Cluster.Api.V1;
using Cluster.DockerApi;
using Cluster.UnitTests.Cli.Fakes;
using Grpc.Core;
using Xunit;
using Task = System.Threading.Tasks.Task;

namespace Cluster.UnitTests.DockerApi;

/// <summary>What holds for all paths: versions, refusals, and what every node answers.</summary>
public sealed class DockerApiTests : IAsyncLifetime
{
    private DockerSocket _docker = null!;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Theory]
    [InlineData("GET", "OK")]
    [InlineData("HEAD", "")]
    public async Task Ping_tells_the_version_and_what_the_node_is(string method, string body)
    {
        _docker.Daemon.Node.Role = NodeRole.Manager;
        using HttpResponseMessage response = await _docker.SendAsync(new HttpMethod(method), "/_ping");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        Assert.Equal("1.54", response.Headers.GetValues("Api-Version").Single());
        Assert.Equal("linux", response.Headers.GetValues("Ostype").Single());
        Assert.Equal("active/manager", response.Headers.GetValues("Swarm").Single());
        Assert.Equal(body, await response.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("/v1.23/info", "client version 1.23 is too old. Minimum supported API version is 1.24")]
    [InlineData("/v1.55/info", "client version 1.55 is too new. Maximum supported API version is 1.54")]
    public async Task Refuses_versions_that_it_does_not_speak(string path, string message)
    {
        (int status, string text) = await _docker.RefusedAsync(HttpMethod.Get, path);
        Assert.Equal(400, status);
        Assert.StartsWith(message, text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/v1.24/version")]
    [InlineData("/v1.44/version")]
    [InlineData("/version")]
    public async Task Answers_with_and_without_a_version(string path) =>
        Assert.Equal("29.3.0+cluster.9.9", (string?)(await _docker.GetAsync(path))["Version"]);

    [Fact]
    public async Task Says_what_is_missing_where_nothing_is_served()
    {
        (int status, string text) = await _docker.RefusedAsync(HttpMethod.Post, "/v1.41/containers/web/checkpoints", "{}");
        Assert.Equal(501, status);
        Assert.StartsWith("POST /containers/web/checkpoints is not supported: this container operation is not supported; containers can be run",
            text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(LocalNodeState.Inactive, "Use \"docker swarm init\"")]
    [InlineData(LocalNodeState.Active, "Worker nodes can't be used")]
    public async Task What_needs_a_manager_is_refused_elsewhere(LocalNodeState state, string message)
    {
        _docker.Daemon.Node.State = state;
        _docker.Daemon.Node.Role = NodeRole.Worker;
        _docker.Daemon.Control.FailNext(StatusCode.FailedPrecondition);
        (int status, string text) = await _docker.RefusedAsync(HttpMethod.Post, "/secrets/create", """{"Name":"a","Data":"YQ=="}""");
        Assert.Equal(503, status);
        Assert.StartsWith("This node is not a swarm manager.", text, StringComparison.Ordinal);
        Assert.Contains(message, text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_worker_tells_of_itself()
    {
        _docker.Daemon.Node.Role = NodeRole.Worker;
        _docker.Daemon.Node.NodeId = Records.W1;
        var swarm = (await _docker.GetAsync("/info"))["Swarm"]!;
        Assert.Equal(("active", false, Records.W1), ((string?)swarm["LocalNodeState"], (bool)swarm["ControlAvailable"]!, (string?)swarm["NodeID"]));
    }

    [Fact]
    public async Task Refuses_what_is_too_large_or_no_object()
    {
        Assert.Equal(413, (await _docker.RefusedAsync(HttpMethod.Post, "/secrets/create", $"{{\"Data\":\"{new string('a', 4 << 20)}\"}}")).Status);
        Assert.Equal(400, (await _docker.RefusedAsync(HttpMethod.Post, "/secrets/create", "[]")).Status);
        Assert.Equal(400, (await _docker.RefusedAsync(HttpMethod.Get, "/services?filters={\"colour\":[\"red\"]}")).Status);
    }

    [Fact]
    public async Task Leaves_the_socket_to_who_listens_there()
    {
        await using DockerApiServer second = _docker.NewServer();
        IOException error = await Assert.ThrowsAsync<IOException>(() => second.StartAsync(CancellationToken.None));
        Assert.Contains("another process is listening on it", error.Message, StringComparison.Ordinal);
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite, File.GetUnixFileMode(_docker.Path));
    }
}
