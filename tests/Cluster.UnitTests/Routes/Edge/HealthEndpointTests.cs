using Cluster.Model.Ids;
using Xunit;

namespace Cluster.UnitTests.Routes.Edge;

public sealed class HealthEndpointTests : BalancedProxy
{
    public HealthEndpointTests() => Assigned = new(new() { HealthPort = 8081 });

    [Fact]
    public async Task Fails_while_the_node_starts_drains_or_stops_and_sites_are_still_served()
    {
        await RouteWithoutSecretsAsync("a.org");
        Assert.Equal("503 the node has no certificates yet\n", await CheckAsync());
        await RouteAsync(tasks: [], "a.org");
        Assert.Equal("200 ok\n", await CheckAsync());
        await TellProxyAsync(new() { Stopping = true });
        Assert.Equal("503 the node is shutting down or leaving the cluster\n", await CheckAsync());
        Assigned = Assigned with { DrainedNodes = [new NodeId(1)] };
        await RouteAsync("a.org");
        Assert.Equal("503 the node is drained\n", await CheckAsync());
        Assert.Equal("127.0.0.1 /health 0", await Client.GetStringAsync("https://a.org/health"));
    }

    [Fact]
    public async Task The_first_route_with_tls_takes_no_node_out()
    {
        await RouteWithoutSecretsAsync("a.org,tls=off");
        await RouteWithoutSecretsAsync("a.org,tls=off", "b.org");
        Assert.Equal("200 ok\n", await CheckAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData(ProxyHeaders.Signature + "20000000")]
    public async Task A_check_may_have_a_proxy_header(string hex)
    {
        Assigned = new(Assigned.Settings with { ProxyProtocolPeers = [Balancer] });
        await RouteAsync("tcp:5432");
        Preamble = Convert.FromHexString(hex);
        Assert.StartsWith(
            "HTTP/1.1 200",
            await SendAsync(8081, "OPTIONS / HTTP/1.0\r\n\r\n"),
            StringComparison.Ordinal
        );
    }

    private async Task<string> CheckAsync()
    {
        using HttpResponseMessage response = await Client.GetAsync("http://node:8081/health");
        return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
    }
}
