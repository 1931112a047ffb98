using Xunit;

namespace Cluster.UnitTests.Routes.Edge;

public sealed class TrustedProxyTests : BalancedProxy
{
    private static readonly string[] AllHeaders =
    [
        "For: 192.0.2.1",
        "Proto: https",
        "Host: b.org",
        "Port: 8443",
        "Uri: /x",
    ];

    public TrustedProxyTests() => Assigned = new(new() { TrustedProxies = [Balancer, "10.0.0.0/8"] });

    [Fact]
    public async Task The_client_is_the_rightmost_untrusted_address()
    {
        await RouteAsync("a.org");
        Dictionary<string, string> clients = new()
        {
            ["192.0.2.9, 192.0.2.1"] = "192.0.2.1",
            ["junk, 10.0.0.2,192.0.2.1 , 10.0.0.1"] = "192.0.2.1",
            ["192.0.2.1:4711, ::ffff:10.0.0.1"] = "192.0.2.1",
            ["[2001:db8::1]:4711"] = "2001:db8::1",
            ["2001:db8::1:80"] = "2001:db8::1:80",
            ["10.0.0.2, 10.0.0.1"] = "10.0.0.2",
        };
        foreach ((string header, string client) in clients)
        {
            Assert.Equal($"200 {client} http a.org 80", await VisitAsync("http://a.org", $"For: {header}"));
        }

        const string Start = "GET / HTTP/1.0\r\nHost: a.org\r\nX-Forwarded-For: 192.0.2.9\r\nX-Real-Ip: 192.0.2.9\r\n";
        Assert.Contains(
            "Real-Ip: 192.0.2.1\r",
            await SendAsync(80, Start, "X-Forwarded-For: 192.0.2.1\r\n\r\n"),
            StringComparison.Ordinal
        );
        Assert.StartsWith(
            "HTTP/1.1 400",
            await SendAsync(80, Start, "X-Forwarded-For:\r\n\r\n"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Headers_count_for_one_request_and_only_while_the_peer_is_trusted()
    {
        await RouteAsync("a.org");
        Assert.Equal("200 192.0.2.1 https b.org 8443 /x", await VisitAsync("http://a.org", AllHeaders));
        Assert.Equal(
            "200 192.0.2.1 https a.org 443",
            await VisitAsync("http://a.org", "For: 192.0.2.1, 10.0.0.1", "Proto: http, wss, http")
        );
        Assert.Equal("200 127.0.0.1 http a.org 80", await VisitAsync("http://a.org"));
        Assigned = new(new() { TrustedProxies = ["10.0.0.0/8"] });
        await RouteAsync("a.org");
        Assert.Equal("200 127.0.0.1 http a.org 80", await VisitAsync("http://a.org", AllHeaders));
    }

    [Fact]
    public async Task A_malformed_header_does_not_make_the_client_count_as_the_balancer()
    {
        await RouteAsync($"a.org,allow={Balancer},allow=10.0.0.0/8");
        string[] headers =
        [
            "For: unknown",
            "For: 10.0.0.1,",
            "For: x, 10.0.0.1",
            "For: 10.1",
            "Proto: ftp",
            "Port: x",
            "Host: a/b",
        ];
        foreach (string header in headers)
        {
            Assert.Equal("400", await VisitAsync("http://a.org", header));
        }

        Assert.Equal("403", await VisitAsync("http://a.org", "For: 10.0.0.1, 192.0.2.1"));
    }

    [Fact]
    public async Task Options_use_the_forwarded_client_and_scheme()
    {
        await RouteAsync("a.org,tls=required,sticky,deny=192.0.2.2", "b.org,rate-limit=1/h");
        Assert.Equal("301", await VisitAsync("https://a.org", "Proto: http"));
        Assert.Equal("403", await VisitAsync("https://a.org", "For: 192.0.2.2"));
        string response = await SendAsync(80, "GET / HTTP/1.0\r\nHost: a.org\r\nX-Forwarded-Proto: https\r\n\r\n");
        Assert.Matches("(?s)^HTTP/1.1 200.*; Secure", response);
        Assert.Equal("200 192.0.2.1 http b.org 80", await VisitAsync("http://b.org", "For: 192.0.2.1"));
        Assert.Equal("200 192.0.2.2 http b.org 80", await VisitAsync("http://b.org", "For: 192.0.2.2"));
        Assert.Equal("429", await VisitAsync("http://b.org", "For: 192.0.2.1"));
    }

    [Theory]
    [InlineData("200", "a.org,tls=off")]
    [InlineData("403", "a.org/x,tls=off,allow=192.0.2.9", "a.org")]
    [InlineData("403", "a.org,tls=off", "a.org,tls=required,allow=192.0.2.9")]
    [InlineData("403", "a.org,tls=off", "a.org/x,tls=required,allow=192.0.2.9")]
    [InlineData("403", "a.org/x,tls=off,redirect=https://a.org/,redirect-from=^http://a.org/", "a.org,allow=192.0.2.9")]
    [InlineData("200", "a.org,tls=off,redirect=https://a.org", "a.org,tls=required")]
    [InlineData("404", "a.org,tls=off,redirect=https")]
    public async Task Plain_routes_work_and_bypass_no_guard_when_the_balancer_ends_tls(
        string status,
        params string[] routes
    )
    {
        await RouteAsync(routes);
        Assert.StartsWith(status, await VisitAsync("http://a.org/x", AllHeaders), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_peers_of_an_entry_point_count_only_for_its_routes_from_labels()
    {
        Assigned = new(new()) { EntryPoints = [new(80, [Balancer], [])] };
        await RouteWithoutSecretsAsync("a.org", "label.org");
        Assert.Equal("200 192.0.2.1 https b.org 8443 /x", await VisitAsync("http://label.org", AllHeaders));
        Assert.Equal("200 127.0.0.1 http a.org 80", await VisitAsync("http://a.org", AllHeaders));
        Assigned = new(new()) { EntryPoints = [new(80, ["0.0.0.0/0"], []), new(443, [Balancer], [])] };
        await RouteWithoutSecretsAsync("label.org");
        Assert.Equal("200 127.0.0.1 http label.org 80", await VisitAsync("http://label.org", AllHeaders));
    }
}
