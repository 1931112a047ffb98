using System.Net;
using System.Net.Sockets;
using Cluster.Agent.Runtime;
using Cluster.Build.Files;
using Xunit;

namespace Cluster.UnitTests.Build;

public sealed class DownloadTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    [InlineData("[::ffff:127.0.0.1]")]
    public async Task Does_not_connect_to_the_loopback_when_that_is_denied(string host)
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        Uri address = new($"http://{host}:{((IPEndPoint)server.LocalEndpoint).Port}/file");

        RuntimeException error = await Assert.ThrowsAsync<RuntimeException>(() =>
            Download.GetAsync(
                address,
                "",
                deniesLoopback: true,
                Path.GetTempPath(),
                TimeProvider.System,
                CancellationToken.None
            )
        );

        Assert.Contains("is the node's loopback", error.Message, StringComparison.Ordinal);
        Assert.False(server.Pending());
    }
}
