using Cluster.Agent.Networking;
using Cluster.Agent.Tasks;
using Cluster.Testing.Control;
using Xunit;

namespace Cluster.UnitTests.Agent;

public sealed class RequestProgressTests
{
    private const int Watched = 100;

    /// <summary>Each side sends its bytes at the given period in seconds, or last did so that long ago if it is negative.</summary>
    [Theory]
    [InlineData("a slow upload", true, 10, -60, 1, Watched)]
    [InlineData("a streamed response", false, -9, 3, 1, Watched)]
    [InlineData("an upload over HTTP/2", true, 1, 1, 100_000, Watched)]
    [InlineData("a request that hangs", false, -2, -9, 0, 28)]
    [InlineData("a response that has only its headers", true, -2, -2, 0, 28)]
    [InlineData("a connection that has just had its response", false, -2, -2, 0, 3)]
    [InlineData("an idle WebSocket", true, -60, -60, 0, 0)]
    [InlineData("a busy WebSocket", true, 1, 1, 100, 2)]
    [InlineData("events with a heartbeat", true, -60, 15, 1, 5)]
    [InlineData("a client that reuses its connection", false, 1, 1, 100_000, 2)]
    public void Waits_for(string what, bool isRouted, int clientPeriod, int taskPeriod, int bytes, int seconds)
    {
        RequestProgress progress = new();

        int waited = Enumerable
            .Range(0, Watched)
            .Count(second =>
            {
                long BytesOf(int period) => 1 + (period < 0 ? 0 : second / period * bytes);
                TimeSpan SilenceOf(int period) => TimeSpan.FromSeconds(period < 0 ? second - period : second % period);
                ClientConnection connection = new(
                    1,
                    BytesOf(clientPeriod),
                    BytesOf(taskPeriod),
                    SilenceOf(clientPeriod),
                    SilenceOf(taskPeriod)
                );
                return progress.Observe(
                    [connection with { IsRouted = isRouted }],
                    ControlScene.Start + TimeSpan.FromSeconds(second)
                );
            });

        Assert.Equal((what, seconds), (what, waited));
    }
}
