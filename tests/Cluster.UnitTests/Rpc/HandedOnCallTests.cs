using Cluster.Rpc.Server;
using Cluster.UnitTests.Rpc.V1;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Rpc;

/// <summary>Calls that one server receives and another of the same process answers.</summary>
public sealed class HandedOnCallTests : IAsyncLifetime
{
    private RpcTestServer _answering = null!, _receiving = null!;
    private RpcServer? _others;
    private Echo.EchoClient _client = null!;

    public async Task InitializeAsync()
    {
        _answering = await RpcTestServer.StartAsync(options => options with
        {
            StopGrace = RpcTestServer.Timeout,
            Authorize = (_, peer) => peer.IsLocal ? Status.DefaultSuccess : new Status(StatusCode.PermissionDenied, "not local"),
        });
        _others = _answering.Server;
        _receiving = await RpcTestServer.StartAsync(options => options with
        {
            StopGrace = RpcTestServer.Timeout,
            Services = [],
            ServerOfOthers = () => _others ?? throw new RpcException(new Status(StatusCode.FailedPrecondition, "nobody is there")),
        });
        _client = _receiving.Connect(Transport.UnixSocket);
    }

    public async Task DisposeAsync()
    {
        await _receiving.DisposeAsync();
        await _answering.DisposeAsync();
    }

    [Fact]
    public async Task Are_answered_and_judged_as_if_that_server_had_received_them()
    {
        Assert.StartsWith("-|True|", (await _client.UnaryAsync(new EchoMessage { Text = "who" })).Text, StringComparison.Ordinal);
        using AsyncDuplexStreamingCall<EchoMessage, EchoMessage> call = _client.Duplex();
        await call.RequestStream.WriteAsync(new EchoMessage { Number = 7 });
        Assert.True(await call.ResponseStream.MoveNext());
        Assert.Equal(7, call.ResponseStream.Current.Number);

        await RpcAssert.FailsAsync(StatusCode.Unknown, async () => await _client.UnaryAsync(new EchoMessage { Text = "throw" }));
        Assert.Single(_answering.Unhandled);
        Echo.EchoClient remote = _receiving.Connect(Transport.PlainTcp);
        RpcException refused = await RpcAssert.FailsAsync(StatusCode.PermissionDenied, async () => await remote.UnaryAsync(new EchoMessage()));
        Assert.Equal("not local", refused.Status.Detail);
    }

    [Fact]
    public async Task Are_refused_with_the_reason_when_there_is_no_such_server()
    {
        _others = null;
        RpcException refused = await RpcAssert.FailsAsync(StatusCode.FailedPrecondition, async () => await _client.UnaryAsync(new EchoMessage()));
        Assert.Equal("nobody is there", refused.Status.Detail);
    }

    [Fact]
    public async Task End_with_the_reason_when_that_server_stops()
    {
        Task<EchoMessage> waits = _client.UnaryAsync(new EchoMessage { Text = "wait" }).ResponseAsync;
        using AsyncServerStreamingCall<EchoMessage> streams = _client.ServerStream(new EchoMessage { Text = "wait", Number = -1 });
        Assert.True(await streams.ResponseStream.MoveNext());
        for (int i = 0; i < 2; i++) Assert.True(await _answering.Service.Waiting.WaitAsync(RpcTestServer.Timeout));

        await _answering.Server.DisposeAsync();

        foreach (Func<Task> call in new Func<Task>[] { () => waits, () => streams.ResponseStream.MoveNext() })
            Assert.Contains("stopping", (await RpcAssert.FailsAsync(StatusCode.Unavailable, call)).Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hear_when_the_server_that_received_them_stops()
    {
        using AsyncServerStreamingCall<EchoMessage> streams = _client.ServerStream(new EchoMessage { Text = "until stop", Number = -1 });
        Assert.True(await streams.ResponseStream.MoveNext());

        await _receiving.Server.StopAsync(CancellationToken.None);

        RpcException ended = await RpcAssert.FailsAsync(StatusCode.Unavailable, () => streams.ResponseStream.MoveNext());
        Assert.Contains("stopping", ended.Status.Detail, StringComparison.Ordinal);
    }
}
