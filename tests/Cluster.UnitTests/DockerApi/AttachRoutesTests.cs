using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Xunit;

namespace Cluster.UnitTests.DockerApi;

/// <summary>Connections that carry bytes both ways, on a machine in memory where a program prints in capitals what is typed.</summary>
public sealed class AttachRoutesTests : IAsyncLifetime
{
    private const string Loud = """{"Image":"lab/web:1","Entrypoint":["shout"],"OpenStdin":true,"StdinOnce":true,"AttachStdout":true""";

    private DockerSocket _docker = null!;

    public async Task InitializeAsync() => _docker = await DockerSocket.OpenAsync();

    public async Task DisposeAsync() => await _docker.DisposeAsync();

    [Fact]
    public async Task Who_attaches_before_the_start_misses_nothing_and_may_end_their_way_first()
    {
        await _docker.PostAsync("/containers/create?name=loud", Loud + "}");
        await using NetworkStream client = await ConnectAsync("POST /containers/loud/attach?stream=1&stdin=1&stdout=1&stderr=1 HTTP/1.1", "");
        Assert.StartsWith("HTTP/1.1 101 UPGRADED\r\n", await ReadHeadAsync(client), StringComparison.Ordinal);
        await _docker.PostAsync("/containers/loud/start", "");
        await client.WriteAsync("hello"u8.ToArray());
        client.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 5, .. "HELLO"u8], await ReadAllAsync(client));
        Assert.Equal(0, (int?)(await _docker.PostAsync("/containers/loud/wait", ""))["StatusCode"]);
    }

    [Fact]
    public async Task A_terminal_comes_as_it_is()
    {
        await _docker.PostAsync("/containers/create?name=loud", Loud + ""","Tty":true}""");
        await using NetworkStream client = await ConnectAsync("POST /containers/loud/attach?stream=1&stdin=1&stdout=1 HTTP/1.1", "");
        await ReadHeadAsync(client);
        await _docker.PostAsync("/containers/loud/start", "");
        await _docker.PostAsync("/containers/loud/resize?h=43&w=132", "");
        Assert.Equal("132x43", await ReadAsync(client, 6));
        await client.WriteAsync("sh"u8.ToArray());
        Assert.Equal("SH", await ReadAsync(client, 2));
        await _docker.PostAsync("/containers/loud/kill", "");
        Assert.Empty(await ReadAllAsync(client));
    }

    /// <summary>As when somebody types while the program ends.</summary>
    [Fact]
    public async Task A_client_reads_the_end_although_nobody_reads_what_it_sends()
    {
        await _docker.PostAsync("/containers/create?name=loud", Loud + "}");
        await using NetworkStream client = await ConnectAsync("POST /containers/loud/attach?stream=1&stdout=1 HTTP/1.1", "");
        await ReadHeadAsync(client);
        await _docker.PostAsync("/containers/loud/start", "");
        Task typing = client.WriteAsync(new byte[4 << 20]).AsTask(); // more than the server takes in ahead
        await _docker.PostAsync("/containers/loud/kill", "");
        Assert.Empty(await ReadAllAsync(client));
        await typing;
    }

    /// <summary>With a body and an upgrade in one request, as clients send it.</summary>
    [Fact]
    public async Task Commands_run_beside_and_tell_how_they_ended()
    {
        await _docker.PostAsync("/containers/create?name=web", """{"Image":"lab/web:1"}""");
        (int status, string message) = await _docker.RefusedAsync(HttpMethod.Post, "/containers/web/exec", """{"Cmd":["shout"]}""");
        Assert.Equal(409, status);
        Assert.Contains("is not running", message, StringComparison.Ordinal);
        await _docker.PostAsync("/containers/web/start", "");
        string id = (string)(await _docker.PostAsync("/containers/web/exec", """{"AttachStdin":true,"AttachStdout":true,"Cmd":["shout"]}"""))["Id"]!;
        await using NetworkStream client = await ConnectAsync($"POST /exec/{id}/start HTTP/1.1", """{"Detach":false,"Tty":false}""");
        await ReadHeadAsync(client);
        await client.WriteAsync("hello"u8.ToArray());
        client.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 5, .. "HELLO"u8], await ReadAllAsync(client));
        JsonNode ended = await _docker.GetAsync($"/exec/{id}/json");
        Assert.Equal((false, 0, "shout"), ((bool)ended["Running"]!, (int?)ended["ExitCode"], (string?)ended["ProcessConfig"]!["entrypoint"]));
        Assert.Equal(404, (await _docker.RefusedAsync(HttpMethod.Get, "/exec/none/json")).Status);

        await using NetworkStream again = await ConnectAsync($"POST /exec/{id}/start HTTP/1.1", "{}");
        await ReadHeadAsync(again);
        Assert.Contains("has already run", Encoding.UTF8.GetString(await ReadAllAsync(again)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_terminal_that_is_closed_ends_its_command_and_one_that_says_no_more_does_not()
    {
        await _docker.PostAsync("/containers/create?name=web", """{"Image":"lab/web:1"}""");
        await _docker.PostAsync("/containers/web/start", "");
        string id = (string)(await _docker.PostAsync("/containers/web/exec", """{"AttachStdin":true,"Tty":true,"Cmd":["shout"]}"""))["Id"]!;
        await using (NetworkStream client = await ConnectAsync($"POST /exec/{id}/start HTTP/1.1", """{"Tty":true}"""))
        {
            await ReadHeadAsync(client);
            client.Socket.Shutdown(SocketShutdown.Send);
            await _docker.PostAsync($"/exec/{id}/resize?h=43&w=132", "");
            Assert.Equal("132x43", await ReadAsync(client, 6));
            Assert.True((bool)(await _docker.GetAsync($"/exec/{id}/json"))["Running"]!);
        }

        while ((bool)(await _docker.GetAsync($"/exec/{id}/json"))["Running"]!) { }
    }

    [Fact]
    public async Task The_request_that_starts_a_command_decides_the_framing()
    {
        await using NetworkStream client = await StartTerminalAsync(await CreateTerminalAsync(detachKeys: ""), """{"Tty":false}""");
        await client.WriteAsync("sh"u8.ToArray());
        Assert.Equal("\u0001\0\0\0\0\0\0\u0002SH", await ReadAsync(client, 10));
    }

    [Theory]
    [InlineData("", "\u0010\u0011")]
    [InlineData("ctrl-x,q", "\u0018q")]
    public async Task A_client_detaches_from_a_command_that_keeps_running(string keys, string typed)
    {
        string id = await CreateTerminalAsync(keys);
        await using (NetworkStream client = await StartTerminalAsync(id, """{"Tty":true}"""))
        {
            await client.WriteAsync("sh"u8.ToArray());
            Assert.Equal("SH", await ReadAsync(client, 2));
            await client.WriteAsync(Encoding.ASCII.GetBytes(typed));
            Assert.Empty(await ReadAllAsync(client));
        }

        await _docker.PostAsync($"/exec/{id}/resize?h=43&w=132", "");
        Assert.True((bool)(await _docker.GetAsync($"/exec/{id}/json"))["Running"]!);
    }

    [Fact]
    public async Task A_client_detaches_from_a_container_that_keeps_running()
    {
        await _docker.PostAsync("/containers/create?name=loud", Loud + ""","Tty":true}""");
        await _docker.PostAsync("/containers/loud/start", "");
        await using NetworkStream client =
            await ConnectAsync("POST /containers/loud/attach?stream=1&stdin=1&stdout=1&detachKeys=ctrl-x HTTP/1.1", "");
        await ReadHeadAsync(client);
        await client.WriteAsync("\u0010\u0011a"u8.ToArray());
        Assert.Equal("\u0010\u0011A", await ReadAsync(client, 3));
        await client.WriteAsync("\u0018"u8.ToArray());
        Assert.Empty(await ReadAllAsync(client));
        Assert.Equal("running", (string?)(await _docker.GetAsync("/containers/loud/json"))["State"]!["Status"]);
    }

    [Fact]
    public async Task Input_without_a_terminal_has_no_detach_keys()
    {
        await _docker.PostAsync("/containers/create?name=loud", Loud + "}");
        await using NetworkStream client = await ConnectAsync("POST /containers/loud/attach?stream=1&stdin=1&stdout=1 HTTP/1.1", "");
        await ReadHeadAsync(client);
        await _docker.PostAsync("/containers/loud/start", "");
        await client.WriteAsync("\u0010\u0011a"u8.ToArray());
        client.Socket.Shutdown(SocketShutdown.Send);
        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 3, 0x10, 0x11, .. "A"u8], await ReadAllAsync(client));
    }

    private async Task<string> CreateTerminalAsync(string detachKeys)
    {
        await _docker.PostAsync("/containers/create?name=web", """{"Image":"lab/web:1"}""");
        await _docker.PostAsync("/containers/web/start", "");
        string command = $$"""{"AttachStdin":true,"Tty":true,"Cmd":["shout"],"DetachKeys":"{{detachKeys}}"}""";
        return (string)(await _docker.PostAsync("/containers/web/exec", command))["Id"]!;
    }

    private async Task<NetworkStream> StartTerminalAsync(string id, string body)
    {
        NetworkStream client = await ConnectAsync($"POST /exec/{id}/start HTTP/1.1", body);
        await ReadHeadAsync(client);
        return client;
    }

    private async Task<NetworkStream> ConnectAsync(string request, string body)
    {
        Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(_docker.Path));
        NetworkStream client = new(socket, ownsSocket: true);
        string head = $"{request}\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: {body.Length}\r\n\r\n";
        await client.WriteAsync(Encoding.UTF8.GetBytes(head + body));
        return client;
    }

    private static async Task<string> ReadHeadAsync(NetworkStream client)
    {
        string head = "";
        while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal)) head += await ReadAsync(client, 1);
        return head;
    }

    private static async Task<string> ReadAsync(NetworkStream client, int count)
    {
        byte[] bytes = new byte[count];
        await client.ReadExactlyAsync(bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private static async Task<byte[]> ReadAllAsync(NetworkStream client)
    {
        using MemoryStream all = new();
        await client.CopyToAsync(all);
        return all.ToArray();
    }
}
