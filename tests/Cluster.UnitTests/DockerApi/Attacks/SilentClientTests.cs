using System.Net.Sockets;
using System.Text;
using Cluster.UnitTests.Node.Lifecycle;
using Xunit;

namespace Cluster.UnitTests.DockerApi.Attacks;

/// <summary>Clients that take connections and give no requests, and such as never end theirs.</summary>
public sealed class SilentClientTests
{
    /// <summary>Enough for the last one to ask on a busy machine.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Those_who_stop_half_way_are_sent_away_and_counted()
    {
        await using DockerSocket docker = await DockerSocket.OpenAsync(LongestSilence);
        string[] beginnings =
        [
            "", "GET /ver", "GET /version HTTP/1.1\r\nHost: docker\r\nX-A:",
            "POST /secrets/create HTTP/1.1\r\nHost: docker\r\nContent-Length: 100\r\n\r\n{",
        ];
        await Task.WhenAll(beginnings.Select(beginning => SendAsync(docker, async stream =>
            await stream.WriteAsync(Encoding.ASCII.GetBytes(beginning)))));

        // The last one has asked for something.
        await NodeDaemon.UntilAsync(() => (docker.Connections.Open, docker.Connections.Silent) == (0, beginnings.Length - 1));
        Assert.Equal("29.3.0+cluster.9.9", (string?)(await docker.GetAsync("/version"))["Version"]);
    }

    [Theory]
    [InlineData("GET /version?", "a=b&")]
    [InlineData("GET /version HTTP/1.1\r\nHost: docker\r\n", "X-A: b\r\n")]
    [InlineData("POST /secrets/create HTTP/1.1\r\nHost: docker\r\nTransfer-Encoding: chunked\r\n\r\n", "5\r\n{\"a\":\r\n")]
    [InlineData("POST /services/create HTTP/1.1\r\nHost: docker\r\nContent-Length: 99999999999\r\n\r\n", "[[[[[[[[")]
    public async Task Who_never_ends_is_cut(string beginning, string more)
    {
        const int Most = 64 << 20;
        await using DockerSocket docker = await DockerSocket.OpenAsync();
        byte[] part = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(more, 4_000)));
        long sent = 0;
        await SendAsync(docker, async stream =>
        {
            await stream.WriteAsync(Encoding.ASCII.GetBytes(beginning));
            for (; sent < Most; sent += part.Length) await stream.WriteAsync(part);
        });
        Assert.InRange(sent, 0, Most - 1);
        Assert.Empty(docker.Logged.Where(static line => line.Contains("unexpectedly", StringComparison.Ordinal)));
    }

    /// <summary>Until the server has closed the connection.</summary>
    private static async Task SendAsync(DockerSocket docker, Func<NetworkStream, Task> sayAsync)
    {
        using CancellationTokenSource timeout = new(Timeout, TimeProvider.System);
        await using NetworkStream stream = await docker.ConnectAsync(timeout.Token);
        Task saying = sayAsync(stream);
        try
        {
            byte[] answer = new byte[4 << 10];
            while (await stream.ReadAsync(answer, timeout.Token) > 0)
            {
                // What it says of it is tested elsewhere.
            }

            await saying;
        }
        catch (IOException)
        {
            // It was cut while it said something.
        }
    }
}
