using System.Net;
using System.Net.Security;
using System.Net.WebSockets;
using System.Text;
using Cluster.Model.Addresses;
using Cluster.UnitTests.Routes;
using Xunit;

namespace Cluster.UnitTests.Exposure;

/// <summary>What happens to open connections and responses when their routes change. The client is 127.0.0.1.</summary>
public sealed class OpenStreamTests : RunningProxy
{
    private const int Loopback = 1;

    [Theory]
    [InlineData("tcp:5432,allow=192.0.2.1", false)]
    [InlineData("tcp:5432,deny=127.0.0.0/8", false)]
    [InlineData("tcp:5432,address=eth1", false)]
    [InlineData("tcp:5432,allow=127.0.0.1", true)]
    [InlineData("tcp:5432 tcp:5432,address=eth1,allow=192.0.2.1", true)]
    public async Task A_tcp_connection_lasts_while_its_client_is_admitted(string routes, bool lasts)
    {
        await RouteAsync("tcp:5432");
        await using Stream stream = await ConnectAsync(5432);
        Assert.True(await RespondsAsync(stream));

        await RouteAsync(routes.Split(' '));

        Assert.Equal(lasts, await RespondsAsync(stream));
    }

    [Theory]
    [InlineData("allow=192.0.2.1", false)]
    [InlineData("address=eth1", false)]
    [InlineData("allow=127.0.0.1", true)]
    public async Task A_passed_through_connection_lasts_while_its_client_is_admitted(string option, bool lasts)
    {
        await RouteAsync($"own.org,tls=passthrough,port={TlsPort}");
        await using Stream stream = await ConnectTlsAsync("own.org", SslApplicationProtocol.Http11);
        Assert.True(await RespondsAsync(stream));

        await RouteAsync($"own.org,tls=passthrough,port={TlsPort},{option}");

        Assert.Equal(lasts, await RespondsAsync(stream));
    }

    [Theory]
    [InlineData(1, "a.org,allow=192.0.2.1", false)]
    [InlineData(2, "a.org,allow=192.0.2.1", false)]
    [InlineData(1, "a.org,step1.allow=192.0.2.1", false)]
    [InlineData(1, "a.org,address=eth1", false)]
    [InlineData(1, "a.org a.org/chat,deny=127.0.0.1", false)]
    [InlineData(2, "a.org a.org/admin,deny=127.0.0.1", true)]
    [InlineData(1, "a.org,allow=127.0.0.1", true)]
    [InlineData(1, "b.org", true)]
    public async Task A_websocket_lasts_while_its_client_is_admitted(int version, string routes, bool lasts)
    {
        await RouteAsync("a.org");
        using ClientWebSocket socket = await OpenWebSocketAsync(version);

        await RouteAsync(routes.Split(' '));

        Assert.Equal(lasts, await EchoesAsync(socket));
    }

    [Fact]
    public async Task A_websocket_ends_when_the_node_loses_the_address_of_its_route()
    {
        Entrances = [new(new("eth1"), NetworkAddress.Parse("127.0.0.1"), Loopback)];
        await RouteAsync("a.org,address=eth1");
        using ClientWebSocket socket = await OpenWebSocketAsync(version: 1);

        Entrances = [];
        await RouteAsync("a.org,address=eth1");

        Assert.False(await EchoesAsync(socket));
    }

    [Fact]
    public async Task An_event_stream_breaks_off_when_its_client_is_denied()
    {
        await RouteAsync("a.org");
        using StreamReader events = new(await Client.GetStreamAsync("http://a.org/events"));
        Assert.Equal("data: first", await events.ReadLineAsync());

        await RouteAsync("a.org,allow=192.0.2.1");
        LastEvent.SetResult();

        await Assert.ThrowsAnyAsync<IOException>(events.ReadToEndAsync);
    }

    private static async Task<bool> RespondsAsync(Stream stream)
    {
        byte[] buffer = new byte[4096];
        string response = "";
        try
        {
            await stream.WriteAsync("GET / HTTP/1.1\r\nHost: own.org\r\n\r\n"u8.ToArray());
            while (await stream.ReadAsync(buffer) is > 0 and var count)
            {
                response += Encoding.ASCII.GetString(buffer, 0, count);
                if (response.EndsWith("\r\n0\r\n\r\n", StringComparison.Ordinal))
                {
                    return true;
                }
            }

            return false;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task<bool> EchoesAsync(ClientWebSocket socket)
    {
        try
        {
            await socket.SendAsync("hello"u8.ToArray(), WebSocketMessageType.Text, true, CancellationToken.None);
            return (await socket.ReceiveAsync(new byte[10], CancellationToken.None)).Count == 5;
        }
        catch (WebSocketException)
        {
            return false;
        }
    }

    private async Task<ClientWebSocket> OpenWebSocketAsync(int version)
    {
        ClientWebSocket socket = new();
        socket.Options.HttpVersion = version == 2 ? HttpVersion.Version20 : HttpVersion.Version11;
        await socket.ConnectAsync(new Uri("wss://a.org/chat"), Client, CancellationToken.None);
        Assert.True(await EchoesAsync(socket));
        return socket;
    }
}
