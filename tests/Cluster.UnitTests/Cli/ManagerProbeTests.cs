using System.Net;
using System.Net.Sockets;
using Cluster.Client.CommandLine;
using Cluster.Client.Connection;
using Xunit;

namespace Cluster.UnitTests.Cli;

public sealed class ManagerProbeTests : IDisposable
{
    private readonly Socket _listening = Bind();

    /// <summary>Bound without listening, so it refuses connections and no other test can take its port.</summary>
    private readonly Socket _refusing = Bind();

    public ManagerProbeTests() => _listening.Listen();

    public void Dispose()
    {
        _listening.Dispose();
        _refusing.Dispose();
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public void Skips_a_manager_that_refuses_connections(string host)
    {
        string up = AddressOf(_listening, host);

        Assert.Equal(up, ManagerProbe.FirstReachable([AddressOf(_refusing), up]).ToString());
    }

    [Fact]
    public void Skips_a_manager_that_does_not_respond()
    {
        // The kernel drops further handshakes once the only place in the backlog is taken.
        using Socket silent = Bind();
        silent.Listen(0);
        using Socket waiting = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        waiting.Connect(silent.LocalEndPoint!);
        Assert.True(silent.Poll(System.Threading.Timeout.InfiniteTimeSpan, SelectMode.SelectRead));
        string up = AddressOf(_listening);

        Assert.Equal(up, ManagerProbe.FirstReachable([AddressOf(silent), up]).ToString());
    }

    [Fact]
    public void Names_the_managers_when_none_responds()
    {
        string down = AddressOf(_refusing);

        CliException error = Assert.Throws<CliException>(() => ManagerProbe.FirstReachable([down]));

        Assert.StartsWith($"no manager of the context responds ({down})", error.Message, StringComparison.Ordinal);
    }

    private static Socket Bind()
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    private static string AddressOf(Socket socket, string host = "127.0.0.1") =>
        $"{host}:{((IPEndPoint)socket.LocalEndPoint!).Port}";
}
