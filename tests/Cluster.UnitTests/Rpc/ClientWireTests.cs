using System.Net;
using System.Net.Sockets;
using Cluster.Rpc;
using Cluster.UnitTests.Rpc.V1;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Xunit;

namespace Cluster.UnitTests.Rpc;

/// <summary>What the client makes of servers that are lost, silent or refuse.</summary>
public sealed class ClientWireTests
{
    [Theory]
    [InlineData(0x7, StatusCode.Unavailable)]
    [InlineData(0x8, StatusCode.Cancelled)]
    [InlineData(0xb, StatusCode.ResourceExhausted)]
    [InlineData(0x2, StatusCode.Internal)]
    public Task Maps_a_reset_of_the_stream(int errorCode, StatusCode expected) => FailsAsync(expected, async http =>
    {
        http.Response.ContentType = "application/grpc";
        await http.Response.Body.FlushAsync(); // a refused stream without an answer may be sent again
        http.Features.GetRequiredFeature<IHttpResetFeature>().Reset(errorCode);
    });

    [Fact]
    public Task Takes_a_lost_connection_as_Unavailable() => FailsAsync(StatusCode.Unavailable, async http =>
    {
        http.Response.ContentType = "application/grpc";
        await http.Response.Body.FlushAsync();
        http.Features.GetRequiredFeature<Microsoft.AspNetCore.Connections.Features.IConnectionSocketFeature>().Socket.Close(0);
    });

    [Fact]
    public async Task Sends_a_unary_request_again_that_the_server_did_not_take_up()
    {
        int attempts = 0;
        await using RawHttpServer server = await RawHttpServer.StartAsync(http => RefuseFirstAsync(http, Interlocked.Increment(ref attempts)));

        EchoMessage response = await server.Client.UnaryAsync(new EchoMessage { Text = "again" }).ResponseAsync.WaitAsync(RpcTestServer.Timeout);

        Assert.Equal(("again", 2), (response.Text, attempts));
    }

    [Fact]
    public async Task Never_sends_a_request_stream_again()
    {
        int attempts = 0;
        await using RawHttpServer server = await RawHttpServer.StartAsync(http => RefuseFirstAsync(http, Interlocked.Increment(ref attempts)));
        using AsyncClientStreamingCall<EchoMessage, EchoMessage> call = server.Client.ClientStream();

        await RpcAssert.FailsAsync(StatusCode.Unavailable, async () => await call);
    }

    [Fact]
    public async Task Names_the_address_of_a_server_that_is_not_there()
    {
        using var reserved = new Socket(SocketType.Stream, ProtocolType.Tcp);
        reserved.Bind(new IPEndPoint(IPAddress.Loopback, 0)); // bound, but nobody listens
        RpcAddress address = RpcAddress.Tcp("127.0.0.1", ((IPEndPoint)reserved.LocalEndPoint!).Port);
        using var channel = new RpcChannel(new RpcChannelOptions { Address = address });

        RpcException failure = await RpcAssert.FailsAsync(
            StatusCode.Unavailable, async () => await new Echo.EchoClient(channel).UnaryAsync(new EchoMessage()));

        Assert.StartsWith(address.ToString(), failure.Status.Detail, StringComparison.Ordinal);
        using AsyncClientStreamingCall<EchoMessage, EchoMessage> stream = new Echo.EchoClient(channel).ClientStream();
        await RpcAssert.FailsAsync(StatusCode.Unavailable, () => stream.RequestStream.WriteAsync(new EchoMessage()));
        await RpcAssert.FailsAsync(StatusCode.Unavailable, async () => await stream);
    }

    [Fact]
    public async Task Gives_up_on_a_server_that_does_not_shake_hands()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var channel = new RpcChannel(new RpcChannelOptions
        {
            Address = RpcAddress.Tcp("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port),
            Tls = new RpcClientTls(),
            ConnectTimeout = TimeSpan.FromMilliseconds(200),
        });

        await RpcAssert.FailsAsync(StatusCode.Unavailable, async () => await new Echo.EchoClient(channel).UnaryAsync(new EchoMessage()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Finds_a_server_that_went_silent_by_pings(bool hasBegunToAnswer)
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        using var channel = new RpcChannel(new RpcChannelOptions
        {
            Address = RpcAddress.Tcp("127.0.0.1", ((IPEndPoint)silent.LocalEndpoint).Port),
            KeepAlivePingDelay = TimeSpan.FromSeconds(1),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(1),
        });
        using AsyncServerStreamingCall<EchoMessage> call = new Echo.EchoClient(channel).ServerStream(new EchoMessage());
        using TcpClient connection = await silent.AcceptTcpClientAsync(CancellationToken.None);
        byte[] settings = [0, 0, 0, 4, 0, 0, 0, 0, 0], acknowledgement = [0, 0, 0, 4, 1, 0, 0, 0, 0];
        await connection.GetStream().WriteAsync((byte[])[.. settings, .. acknowledgement], CancellationToken.None);
        if (hasBegunToAnswer)
        {
            try
            {
                await ReceiveHeadersAsync(connection.GetStream());
                byte[] headers = [0, 0, 20, 1, 4, 0, 0, 0, 1, 0x88, 0x0f, 0x10, 16, .. "application/grpc"u8]; // status 200, content type
                await connection.GetStream().WriteAsync(headers, CancellationToken.None);
                await call.ResponseHeadersAsync;
            }
            catch (Exception e) when (e is IOException or RpcException)
            {
                // On a busy machine it has found out already.
            }
        }

        await RpcAssert.FailsAsync(StatusCode.Unavailable, () => call.ResponseStream.MoveNext());
    }

    [Fact]
    public async Task Sends_default_metadata_unless_the_call_has_that_key()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync();
        Echo.EchoClient client = server.Connect(
            Transport.UnixSocket, options => options with { DefaultMetadata = new Metadata { { "x-in", "default" } } });

        Assert.Equal("default", await SeenAsync(null));
        Assert.Equal("own", await SeenAsync(new Metadata { { "x-in", "own" } }));

        async Task<string?> SeenAsync(Metadata? headers) =>
            (await client.UnaryAsync(new EchoMessage { Text = "metadata" }, headers).ResponseHeadersAsync).GetValue("seen");
    }

    [Fact]
    public async Task Refuses_to_send_a_message_over_its_limit_and_leaves_the_stream_usable()
    {
        await using RpcTestServer server = await RpcTestServer.StartAsync();
        Echo.EchoClient client = server.Connect(Transport.PlainTcp, options => options with { MaxSendMessageBytes = 1000 });
        var tooLarge = new EchoMessage { Blob = ByteString.CopyFrom(new byte[1001]) };

        await RpcAssert.FailsAsync(StatusCode.ResourceExhausted, async () => await client.UnaryAsync(tooLarge));
        using AsyncClientStreamingCall<EchoMessage, EchoMessage> call = client.ClientStream();
        await call.RequestStream.WriteAsync(new EchoMessage());
        await RpcAssert.FailsAsync(StatusCode.ResourceExhausted, () => call.RequestStream.WriteAsync(tooLarge));
        await call.RequestStream.CompleteAsync();

        Assert.Equal(1, (await call).Number);
        Assert.Equal(0, server.Service.Calls);
    }

    private static async Task FailsAsync(StatusCode expected, Func<HttpContext, Task> answer)
    {
        await using RawHttpServer server = await RawHttpServer.StartAsync(async http =>
        {
            await http.Request.Body.CopyToAsync(Stream.Null, CancellationToken.None);
            await answer(http);
        });

        await RpcAssert.FailsAsync(expected, async () => await server.Client.UnaryAsync(new EchoMessage()));
    }

    private static async Task ReceiveHeadersAsync(NetworkStream stream)
    {
        const int preface = 24, headersFrame = 1;
        byte[] frame = new byte[9];
        await stream.ReadExactlyAsync(new byte[preface], CancellationToken.None);
        do
        {
            await stream.ReadExactlyAsync(frame, CancellationToken.None);
            await stream.ReadExactlyAsync(new byte[(frame[0] << 16) | (frame[1] << 8) | frame[2]], CancellationToken.None);
        }
        while (frame[3] != headersFrame);
    }

    private static async Task RefuseFirstAsync(HttpContext http, int attempt)
    {
        const int refusedStream = 7;
        if (attempt == 1)
        {
            http.Features.GetRequiredFeature<IHttpResetFeature>().Reset(refusedStream);
            return;
        }
        var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, CancellationToken.None);
        await AnswerAsync(http, body.ToArray());
    }

    private static async Task AnswerAsync(HttpContext http, byte[] body)
    {
        http.Response.ContentType = "application/grpc";
        await http.Response.Body.WriteAsync(body, CancellationToken.None);
        http.Response.AppendTrailer("grpc-status", "0");
    }
}
