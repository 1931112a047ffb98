using Cluster.Rpc.Server;
using Cluster.UnitTests.Rpc.V1;
using Google.Protobuf;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Rpc;

/// <summary>What one identity may have in flight.</summary>
public sealed class CallQuotaTests
{
    [Fact]
    public async Task Refuses_the_stream_above_the_limit_until_another_has_ended()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(
            options => options with { IdentityOf = _ => "node one", MaxStreamsPerIdentity = 2 });
        Echo.EchoClient client = server.Connect(Transport.MutualTls);
        using AsyncDuplexStreamingCall<EchoMessage, EchoMessage> first = await OpenAsync(client);
        using AsyncDuplexStreamingCall<EchoMessage, EchoMessage> second = await OpenAsync(client);

        using AsyncDuplexStreamingCall<EchoMessage, EchoMessage> third = client.Duplex();
        RpcException error = await RpcAssert.FailsAsync(StatusCode.ResourceExhausted, () => third.ResponseStream.MoveNext());
        Assert.Contains("node one has 2 streams open", error.Status.Detail, StringComparison.Ordinal);
        await client.UnaryAsync(new EchoMessage());

        await first.RequestStream.CompleteAsync();
        while (await first.ResponseStream.MoveNext())
        {
            // To its end.
        }

        using AsyncDuplexStreamingCall<EchoMessage, EchoMessage> fourth = await OpenAsync(client);
    }

    [Fact]
    public async Task Counts_calls_of_each_identity_alone_over_all_its_connections()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(options => options with
        {
            IdentityOf = peer => peer.Certificate is null ? null : "node one",
            MaxCallsPerIdentity = 1,
        });
        using AsyncDuplexStreamingCall<EchoMessage, EchoMessage> open = await OpenAsync(server.Connect(Transport.MutualTls));
        RpcException error = await RpcAssert.FailsAsync(
            StatusCode.ResourceExhausted, async () => await server.Connect(Transport.MutualTls).UnaryAsync(new EchoMessage()));
        Assert.Contains("node one has 1 calls open", error.Status.Detail, StringComparison.Ordinal);
        await server.Connect(Transport.UnixSocket).UnaryAsync(new EchoMessage());
    }

    [Fact]
    public async Task Bounds_the_bytes_of_requests_in_flight()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(options => options with
        {
            IdentityOf = peer => peer.Certificate is null ? "somebody" : "node one", MaxHeldBytesPerIdentity = 100_000, MaxHeldBytes = 130_000,
        });
        Echo.EchoClient client = server.Connect(Transport.MutualTls), other = server.Connect(Transport.PlainTcp);
        EchoMessage large = new() { Blob = ByteString.CopyFrom(new byte[70_000]) };
        using AsyncUnaryCall<EchoMessage> held = client.UnaryAsync(new EchoMessage(large) { Text = "hold" });
        Assert.True(await server.Service.Waiting.WaitAsync(RpcTestServer.Timeout));

        RpcException error = await RpcAssert.FailsAsync(StatusCode.Unavailable, async () => await client.UnaryAsync(large));
        Assert.Matches("^node one has requests of 7[0-9]{4} bytes in flight at this server, too many for 7[0-9]{4} more", error.Status.Detail);
        error = await RpcAssert.FailsAsync(StatusCode.ResourceExhausted, async () => await other.UnaryAsync(large));
        Assert.Equal("The server holds too many large requests; try again later.", error.Status.Detail);
        await client.UnaryAsync(new EchoMessage { Blob = ByteString.CopyFrom(new byte[60_000]) });

        server.Service.Hold.Release();
        await held;
        await client.UnaryAsync(large);
        await other.UnaryAsync(large);
    }

    /// <summary>Four of 4 MiB took most of a gigabyte once they were parsed.</summary>
    [Fact]
    public async Task Has_room_for_one_of_the_largest_messages_of_each_identity()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(options => options with { IdentityOf = _ => "node one" });
        Echo.EchoClient client = server.Connect(Transport.MutualTls);
        EchoMessage largest = new() { Blob = ByteString.CopyFrom(new byte[RpcServerOptions.DefaultMaxMessageBytes - 100]) };
        using AsyncUnaryCall<EchoMessage> held = client.UnaryAsync(new EchoMessage(largest) { Text = "hold" });
        Assert.True(await server.Service.Waiting.WaitAsync(RpcTestServer.Timeout));
        await RpcAssert.FailsAsync(StatusCode.Unavailable, async () => await client.UnaryAsync(largest));
        server.Service.Hold.Release();
        await held;
    }

    /// <summary>What is small on the way may take much once it is parsed.</summary>
    [Fact]
    public async Task Bounds_small_requests_of_callers_whom_nobody_knows()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(options => options with
        {
            IdentityOf = _ => "somebody", IsKnown = static peer => peer.Certificate is not null, MaxUnauthenticatedBytes = 100_000,
        });
        Echo.EchoClient stranger = server.Connect(Transport.PlainTcp);
        EchoMessage request = new() { Blob = ByteString.CopyFrom(new byte[30_000]) };
        using AsyncUnaryCall<EchoMessage> held = stranger.UnaryAsync(new EchoMessage(request) { Text = "hold" });
        Assert.True(await server.Service.Waiting.WaitAsync(RpcTestServer.Timeout));
        RpcException error = await RpcAssert.FailsAsync(StatusCode.Unavailable, async () => await stranger.UnaryAsync(request));
        Assert.Equal("The server has too many unauthenticated calls; try again later.", error.Status.Detail);
        await server.Connect(Transport.MutualTls).UnaryAsync(request);
        server.Service.Hold.Release();
        await held;
        await stranger.UnaryAsync(request);
    }

    /// <summary>Or else slow readers of logs would keep nodes from saying that they live.</summary>
    [Fact]
    public async Task Does_not_count_messages_of_methods_with_a_limit_of_their_own()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(options => options with
        {
            IdentityOf = _ => "node one", MaxHeldBytesPerIdentity = 0,
            MaxMessageBytesOf = method => method.EndsWith("/Unary", StringComparison.Ordinal) ? 100_000 : null,
        });
        EchoMessage large = new() { Blob = ByteString.CopyFrom(new byte[70_000]) };
        await server.Connect(Transport.MutualTls).UnaryAsync(large);
        using AsyncServerStreamingCall<EchoMessage> other = server.Connect(Transport.MutualTls).ServerStream(large);
        await RpcAssert.FailsAsync(StatusCode.ResourceExhausted, () => other.ResponseStream.MoveNext());
    }

    /// <summary>As many messages as one likes, since only one is held at a time.</summary>
    [Fact]
    public async Task Counts_a_streams_message_until_the_next_is_asked_for()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync(
            options => options with { IdentityOf = _ => "node one", MaxHeldBytesPerIdentity = 100_000 });
        using AsyncClientStreamingCall<EchoMessage, EchoMessage> call = server.Connect(Transport.MutualTls).ClientStream();
        for (int i = 0; i < 20; i++) await call.RequestStream.WriteAsync(new EchoMessage { Blob = ByteString.CopyFrom(new byte[i * 4000]) });
        await call.RequestStream.CompleteAsync();
        Assert.Equal("760000", (await call).Text);
    }

    private static async Task<AsyncDuplexStreamingCall<EchoMessage, EchoMessage>> OpenAsync(Echo.EchoClient client)
    {
        AsyncDuplexStreamingCall<EchoMessage, EchoMessage> call = client.Duplex();
        await call.RequestStream.WriteAsync(new EchoMessage());
        Assert.True(await call.ResponseStream.MoveNext());
        return call;
    }
}
