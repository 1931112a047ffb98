using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Cluster.UnitTests.Routes.Edge;

public sealed class ProxyProtocolTests : BalancedProxy
{
    private const string Request = "GET / HTTP/1.0\r\nHost: a.org\r\n\r\n";

    public ProxyProtocolTests() => Assigned = new(new() { ProxyProtocolPeers = [Balancer] });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Sites_see_the_client_of_the_header_and_not_its_forwarded_headers(int version)
    {
        Assigned = new(Assigned.Settings with { TrustedProxies = [Balancer, "10.0.0.1"] });
        await RouteAsync("a.org,allow=192.0.2.1", "b.org", $"own.org,tls=passthrough,port={TlsPort},allow=192.0.2.1");
        Preamble = ProxyHeaders.Of(version, "192.0.2.1:4711");
        Assert.Equal("200 192.0.2.1 http a.org 80", await VisitAsync("http://a.org", "For: 192.0.2.9"));
        Assert.Equal("200 192.0.2.1 https a.org 443", await VisitAsync("https://a.org"));
        Assert.Equal("200", await VisitAsync("https://own.org"));

        // A CDN in front of the balancer.
        Preamble = ProxyHeaders.Of(version, "10.0.0.1:4711");
        Assert.Equal("200 192.0.2.9 http b.org 80", await VisitAsync("http://b.org", "For: 192.0.2.9"));
    }

    [Theory]
    [InlineData("192.0.2.1:1", "192.0.2.2:2", "PROXY TCP4 192.0.2.1 192.0.2.2 1 2")]
    [InlineData("[::ffff:192.0.2.1]:1", "[2001:db8::1]:2", "PROXY TCP6 ::ffff:192.0.2.1 2001:db8::1 1 2")]
    public async Task A_server_that_speaks_first_gets_the_client(string source, string destination, string expected)
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        await RouteAsync($"tcp:5432,port={((IPEndPoint)server.LocalEndpoint).Port},proxy-protocol,allow=192.0.2.1");
        Preamble = ProxyHeaders.Of(2, source, destination);
        using StreamReader client = new(await ConnectAsync(5432));
        using TcpClient accepted = await server.AcceptTcpClientAsync();
        using StreamReader received = new(accepted.GetStream());
        await accepted.GetStream().WriteAsync("220 hello\r\n"u8.ToArray());
        Assert.Equal("220 hello", await client.ReadLineAsync());
        Assert.Equal(expected, await received.ReadLineAsync());
    }

    [Fact]
    public async Task A_listed_peer_must_send_a_header_and_no_other_may()
    {
        await RouteAsync("a.org");
        Assert.Empty(await SendAsync(80, Request));
        Assert.Empty(await SendAsync(80, "PROXY TCP4 x\r\n", Request));
        Assert.Contains(
            "For: 127.0.0.1",
            await SendAsync(80, "PRO", "XY UNKNOWN\r\n", Request),
            StringComparison.Ordinal
        );
        Assigned = new(new() { ProxyProtocolPeers = ["10.0.0.1"], TrustedProxies = [Balancer] });
        await RouteAsync("a.org");
        Assert.StartsWith("HTTP/1.1 200", await SendAsync(80, Request), StringComparison.Ordinal);
        Assert.StartsWith(
            "HTTP/1.1 400",
            await SendAsync(80, "PROXY TCP4 192.0.2.1 192.0.2.2 1 2\r\n" + Request),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_header_of_an_entry_point_is_optional_and_only_for_routes_from_labels()
    {
        Assigned = new(new()) { EntryPoints = [new(80, [], [Balancer]), new(443, [], [Balancer])] };
        await RouteWithoutSecretsAsync("a.org", "label.org", $"own.org,tls=passthrough,port={TlsPort}");
        Assert.StartsWith("HTTP/1.1 200", await SendAsync(80, Request), StringComparison.Ordinal);
        Preamble = ProxyHeaders.Of(1, "192.0.2.1:4711");
        Assert.Equal("200 192.0.2.1 http label.org 80", await VisitAsync("http://label.org"));
        Assert.Equal("400", await VisitAsync("http://a.org"));
        await Assert.ThrowsAsync<HttpRequestException>(() => VisitAsync("https://own.org"));

        // The open connection outlives the entry point.
        Assigned = new(new());
        await RouteWithoutSecretsAsync("a.org");
        Assert.Equal("400", await VisitAsync("http://a.org"));
    }
}
