using System.Net;
using System.Net.Sockets;
using System.Text;
using Cluster.Agent.Hosting;
using Cluster.Agent.Runtime;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Cluster.UnitTests.Readiness;

/// <summary>Checks a loopback port that the test holds.</summary>
public sealed class NetworkCheckRunnerTests : IDisposable
{
    private static readonly HealthCheckConfig Plan = new() { Command = [] };

    private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly HeldTime _time = new(Plan.Timeout);

    public NetworkCheckRunnerTests() => _server.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public void Dispose() => _server.Dispose();

    [Theory]
    [InlineData("HTTP/1.1 204 No Content", 0, "")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 999", 0, "")]
    [InlineData("HTTP/1.1 302 Found\r\nLocation: /login", 0, "")]
    [InlineData("HTTP/1.1 400 Bad Request", 1, "status 400")]
    [InlineData("HTTP/1.1 503 Unavailable", 1, "status 503")]
    [InlineData("-ERR unknown command", 1, "GET /up?full=1 on port")]
    [InlineData(null, 1, "GET /up?full=1 on port")]
    public async Task The_head_of_the_first_response_decides(string? head, int code, string output)
    {
        _server.Listen();
        Task<HealthResult> check = CheckAsync("/up?full=1");
        using Socket accepted = await _server.AcceptAsync();
        using StreamReader request = new(new NetworkStream(accepted));
        Assert.Equal("GET /up?full=1 HTTP/1.1", await request.ReadLineAsync());

        await accepted.SendAsync(Encoding.ASCII.GetBytes(head is null ? "" : $"{head}\r\n\r\n"));
        accepted.Shutdown(SocketShutdown.Send);

        HealthResult result = await check;
        Assert.Equal(code, result.ExitCode);
        Assert.Contains(output, result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_TCP_check_passes_once_the_port_is_open()
    {
        Assert.Contains("refused", (await CheckAsync(path: null)).Output, StringComparison.Ordinal);
        _server.Listen();
        Assert.True((await CheckAsync(path: null)).IsHealthy);
    }

    [Fact]
    public async Task A_silent_server_times_out()
    {
        _server.Listen();
        Task<HealthResult> check = CheckAsync("/");
        using Socket accepted = await _server.AcceptAsync();
        using StreamReader request = new(new NetworkStream(accepted));
        Assert.Equal("GET / HTTP/1.1", await request.ReadLineAsync());

        (await _time.Held.ReadAsync())();

        Assert.Null((await check.WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System)).ExitCode);
    }

    [Fact]
    public async Task A_missing_container_network_is_a_fault_of_the_node()
    {
        _server.Listen();
        Assert.True(
            (await Assert.ThrowsAsync<RuntimeException>(() => CheckAsync(path: null, isOnHost: false))).IsTemporary
        );
    }

    private Task<HealthResult> CheckAsync(string? path, bool isOnHost = true)
    {
        AgentHostOptions options = new()
        {
            ClusterId = default,
            NodeId = default,
            StatePath = "",
            Runtime = null!,
            Networks = null!,
            Dispatcher = null!,
            DescribeAsync = null!,
            Logger = NullLogger.Instance,
            TimeProvider = _time,
        };
        NetworkCheckRunner runner = new(options, default, Plan with { IsOnHost = isOnHost });
        return runner.RunAsync(new(((IPEndPoint)_server.LocalEndPoint!).Port, path), CancellationToken.None);
    }
}
