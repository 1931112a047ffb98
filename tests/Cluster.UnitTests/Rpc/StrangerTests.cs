using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Cluster.Rpc.Server;
using Cluster.Rpc.Server.Listening;
using Cluster.UnitTests.Rpc.V1;
using Grpc.Core;
using Xunit;

namespace Cluster.UnitTests.Rpc;

/// <summary>Who shows no certificate that proves anything takes nobody's place.</summary>
public sealed class StrangerTests
{
    [Fact]
    public async Task Strangers_keep_nobody_out_who_is_known_not_even_at_their_own_address()
    {
        await using RpcTestServer server =
            await StartAsync(options => options with { MaxUnauthenticated = 4, AuthenticationTimeout = TimeSpan.FromHours(1) });
        await using Stream first = await ShakeHandsAsync(server), second = await ShakeHandsAsync(server);
        List<AsyncDuplexStreamingCall<EchoMessage, EchoMessage>> known = [];
        try
        {
            for (int i = 0; i < 10; i++)
            {
                known.Add(server.Connect(Transport.MutualTls).Duplex());
                await EchoAsync(known[i]);
            }

            await ReadToEndAsync(first);
            foreach (AsyncDuplexStreamingCall<EchoMessage, EchoMessage> call in known) await EchoAsync(call);
        }
        finally
        {
            foreach (AsyncDuplexStreamingCall<EchoMessage, EchoMessage> call in known) call.Dispose();
        }
    }

    [Fact]
    public async Task Who_asks_nothing_is_sent_away_unless_it_is_known()
    {
        ConcurrentDictionary<RpcPeer, bool> connections = new();
        await using RpcTestServer server = await StartAsync(options => options with
        {
            AuthenticationTimeout = TimeSpan.FromSeconds(6),
            IsKnown = peer => peer.Certificate is not null && connections.GetOrAdd(peer, true),
        });
        Echo.EchoClient known = server.Connect(Transport.MutualTls);
        await known.UnaryAsync(new EchoMessage());
        await using Stream stranger = await ShakeHandsAsync(server);
        await ReadToEndAsync(stranger);
        await known.UnaryAsync(new EchoMessage());
        Assert.Single(connections);
    }

    [Fact]
    public void An_address_takes_as_much_as_it_leaves_for_others()
    {
        FairShare share = new(100);
        IPAddress greedy = NetworkOf("::ffff:10.0.0.1"), second = NetworkOf("fd00::1"), third = NetworkOf("fd00:0:0:1::1");
        Assert.Equal(50, Enumerable.Range(0, 100).Count(_ => share.TryTake(greedy, 1)));
        Assert.Equal(25, Enumerable.Range(0, 100).Count(_ => share.TryTake(second, 1)));
        Assert.False(share.TryTake(NetworkOf("fd00::2"), 1));
        Assert.True(share.TryTake(third, 12));
        Assert.False(share.TryTake(NetworkOf("10.0.0.1"), 1));
        share.GiveBack(greedy, 50);
        Assert.True(share.TryTake(greedy, 30));

        static IPAddress NetworkOf(string address) => FairShare.NetworkOf(new IPEndPoint(IPAddress.Parse(address), 1));
    }

    private static Task<RpcTestServer> StartAsync(Func<RpcServerOptions, RpcServerOptions> change) => RpcTestServer.StartAsync(
        options => change(options with { IsKnown = static peer => peer.Certificate is not null }),
        tls => new RpcServerTls
        {
            Certificate = tls.Certificate, TrustedRoots = tls.TrustedRoots, ClientCertificate = RpcClientCertificateMode.Optional,
        });

    private static async Task EchoAsync(AsyncDuplexStreamingCall<EchoMessage, EchoMessage> call)
    {
        await call.RequestStream.WriteAsync(new EchoMessage());
        Assert.True(await call.ResponseStream.MoveNext());
    }

    /// <summary>A connection without a certificate, over which nothing is said.</summary>
    private static async Task<Stream> ShakeHandsAsync(RpcTestServer server)
    {
        TcpClient client = new();
        await client.ConnectAsync(IPAddress.Loopback, server.TlsPort);
        SslStream stream = new(client.GetStream());
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost", ApplicationProtocols = [SslApplicationProtocol.Http2],
            RemoteCertificateValidationCallback = static (_, _, _, _) => true,
        });
        return stream;
    }

    private static async Task ReadToEndAsync(Stream stream)
    {
        using CancellationTokenSource timeout = new(RpcTestServer.Timeout, TimeProvider.System);
        try
        {
            await stream.CopyToAsync(Stream.Null, timeout.Token);
        }
        catch (IOException)
        {
            // It was cut without the farewell that TLS has.
        }
    }
}
