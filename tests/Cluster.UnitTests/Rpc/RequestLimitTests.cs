using System.Net;
using Cluster.Rpc;
using Cluster.Rpc.Server;
using Cluster.UnitTests.Rpc.V1;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Rpc;

/// <summary>What a caller can make the server hold before a handler has its request.</summary>
public sealed class RequestLimitTests
{
    private const string Unary = "/cluster.test.v1.Echo/Unary", ServerStream = "/cluster.test.v1.Echo/ServerStream";

    [Fact]
    public async Task Gives_up_requests_that_do_not_arrive_and_leaves_alone_what_takes_as_long_to_answer()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(options => options with { RequestTimeout = TimeSpan.FromSeconds(6) });
        using AsyncUnaryCall<EchoMessage> slow = server.Connect(Transport.PlainTcp).UnaryAsync(new EchoMessage { Text = "hold" });
        Assert.True(await server.Service.Waiting.WaitAsync(RpcTestServer.Timeout));
        using RawHttpClient client = new(RpcAddress.Tcp("127.0.0.1", server.PlainPort));

        string[] answers = await Task.WhenAll(
            StatusAsync(client, Unary, new UnfinishedRequest(1 << 20)), StatusAsync(client, ServerStream, new UnfinishedRequest(3)));

        Assert.Equal(["4 The request has not arrived within 6 s.", "4 The request has not arrived within 6 s."], answers);
        server.Service.Hold.Release();
        Assert.Equal("hold", (await slow).Text);
        Assert.Equal(1, server.Service.Calls);
    }

    [Fact]
    public async Task Takes_no_more_than_a_method_may_be_sent()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(
            options => options with { MaxBodyBytesOf = method => method == Unary ? 1000 : null });
        using RawHttpClient client = new(RpcAddress.Tcp("127.0.0.1", server.PlainPort));

        Assert.Equal($"8 {Unary} takes at most 1000 bytes.", await StatusAsync(client, Unary, new UnfinishedRequest(2000)));
        Assert.Equal(
            $"8 {Unary} takes at most 1000 bytes.", await StatusAsync(client, Unary, new ByteArrayContent(RawHttpClient.Frame(new byte[2000]))));
        Assert.Equal(0, server.Service.Calls);

        await server.Connect(Transport.PlainTcp).UnaryAsync(new EchoMessage { Text = new string('x', 900) });
        using AsyncServerStreamingCall<EchoMessage> other = server.Connect(Transport.PlainTcp)
            .ServerStream(new EchoMessage { Text = new string('x', 2000), Number = 1 });
        Assert.True(await other.ResponseStream.MoveNext());
    }

    [Fact]
    public async Task Takes_no_larger_message_than_a_method_may_be_sent()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(options => options with
        {
            IdentityOf = _ => "somebody", MaxMessageBytesOf = method => method == ServerStream ? null : 1000,
        });
        using RawHttpClient client = new(RpcAddress.Tcp("127.0.0.1", server.PlainPort));
        Assert.Equal($"8 {Unary} takes messages of at most 1000 bytes, not of 4194304.", await StatusAsync(client, Unary, new UnfinishedRequest(10)));

        Echo.EchoClient echo = server.Connect(Transport.PlainTcp);
        using AsyncClientStreamingCall<EchoMessage, EchoMessage> stream = echo.ClientStream();
        for (int i = 0; i < 3; i++) await stream.RequestStream.WriteAsync(new EchoMessage { Text = new string('x', 900) });
        RpcException error = await RpcAssert.FailsAsync(StatusCode.ResourceExhausted, async () =>
        {
            await stream.RequestStream.WriteAsync(new EchoMessage { Text = new string('x', 1900) });
            await stream;
        });
        Assert.Equal("/cluster.test.v1.Echo/ClientStream takes messages of at most 1000 bytes, not of 1903.", error.Status.Detail);
        using AsyncServerStreamingCall<EchoMessage> other = echo.ServerStream(new EchoMessage { Text = new string('x', 2000), Number = 1 });
        Assert.True(await other.ResponseStream.MoveNext());
    }

    /// <summary>One in a few writes never ended, with the package's own writer.</summary>
    [Fact]
    public async Task Nobody_goes_on_writing_what_is_not_taken()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(
            options => options with { IdentityOf = _ => "somebody", MaxMessageBytesOf = _ => 1000 });
        EchoMessage large = new() { Text = new string('x', 3 << 20) };
        for (int i = 0; i < 60; i++)
        {
            using AsyncClientStreamingCall<EchoMessage, EchoMessage> stream = server.Connect(Transport.PlainTcp).ClientStream();
            await RpcAssert.FailsAsync(StatusCode.ResourceExhausted, async () =>
            {
                await stream.RequestStream.WriteAsync(large).WaitAsync(RpcTestServer.Timeout);
                await stream;
            });
        }
    }

    private static async Task<string> StatusAsync(RawHttpClient client, string method, HttpContent content)
    {
        using HttpResponseMessage response = await client.PostAsync(method, content, "application/grpc").WaitAsync(RpcTestServer.Timeout);
        return $"{response.Headers.GetValues("grpc-status").Single()} {Uri.UnescapeDataString(response.Headers.GetValues("grpc-message").Single())}";
    }

    /// <summary>Announces a message of 4 MiB, sends a part of it and no more.</summary>
    private sealed class UnfinishedRequest(int bytes) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, CancellationToken.None);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            await stream.WriteAsync(new byte[] { 0, 0, 0x40, 0, 0 }, cancellationToken);
            await stream.WriteAsync(new byte[bytes], cancellationToken);
            await stream.FlushAsync(cancellationToken);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
