using System.Net;
using Cluster.Rpc.Server.Listening;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Xunit;

namespace Cluster.UnitTests.Rpc;

public sealed class EmbeddedServerTests
{
    /// <summary>Serializers ask for a buffer of any size, and write to it without a check.</summary>
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public async Task Gives_a_handler_no_empty_buffer(int httpVersion, bool isAborted)
    {
        WebApplicationBuilder builder = EmbeddedServer.CreateBuilder(stopGrace: TimeSpan.Zero);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, 0, listen => listen.Protocols = httpVersion == 1 ? HttpProtocols.Http1 : HttpProtocols.Http2));
        await using WebApplication server = builder.Build();
        TaskCompletionSource<int> size = new(TaskCreationOptions.RunContinuationsAsynchronously);
        server.Run(http =>
        {
            if (isAborted) http.Abort();
            size.SetResult(http.Response.BodyWriter.GetMemory().Length);
            return Task.CompletedTask;
        });
        await server.StartAsync();
        using HttpClient client = new(new SocketsHttpHandler { UseProxy = false })
        {
            DefaultRequestVersion = new(httpVersion, httpVersion == 1 ? 1 : 0), DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        Exception? failure = await Record.ExceptionAsync(() => client.GetStringAsync(new Uri(server.Urls.Single())));

        Assert.Equal(isAborted, failure is not null);
        Assert.NotEqual(0, await size.Task.WaitAsync(RpcTestServer.Timeout));
    }
}
