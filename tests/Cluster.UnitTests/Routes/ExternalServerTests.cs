using System.Net;
using Cluster.Model.Routes;
using Cluster.Traefik;
using Xunit;

namespace Cluster.UnitTests.Routes;

public sealed class ExternalServerTests : RunningProxy
{
    [Fact]
    public async Task Balances_over_the_servers_that_accept_connections()
    {
        Servers = new(["localhost", "127.0.0.2", "127.0.0.3"], SkipsVerification: false);
        await RouteAsync([], "a.org");
        SortedSet<string> responses = new(StringComparer.Ordinal);
        for (int i = 0; i < 30; i++)
        {
            responses.Add(await Client.GetStringAsync("http://a.org/x"));
        }

        Assert.Equal(["127.0.0.1 /x 0", "127.0.0.2 /x 0"], responses);
        Assert.Equal(30, Assert.Single((await ReadCountersAsync()).Counters).Responses[1]);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.BadGateway)]
    public async Task Accepts_an_unknown_certificate_only_if_told_to(bool skips, HttpStatusCode expected)
    {
        Servers = new(["127.0.0.1"], skips);
        await RouteAsync([], $"a.org,scheme=https,port={TlsPort}");
        using HttpResponseMessage response = await Client.PostAsync("http://a.org/", new StringContent("body"));
        Assert.Equal(expected, response.StatusCode);
    }

    [Theory]
    [InlineData("https://nas.example.org:5001", "nas.example.org")]
    [InlineData("http://192.0.2.1", "192.0.2.1")]
    [InlineData("http://127.0.0.1:8080", null)]
    [InlineData("http://localhost.:8080", null)]
    [InlineData("http://app.localhost:8080", null)]
    [InlineData("http://[::1]:8080", null)]
    [InlineData("http://[::ffff:127.0.0.2]:8080", null)]
    [InlineData("http://0.0.0.0:8080", null)]
    [InlineData("http://tasks.missing", null)]
    public void A_url_that_meant_a_container_closes_its_router(string url, string? host)
    {
        Cluster.Model.Specs.ServiceSpec service = TraefikCluster.Service(
            "web",
            "http.routers.a.rule=Host(`a.org`)",
            $"http.services.a.loadbalancer.server.url={url}"
        );
        RouteSpec route = TraefikRouteTable
            .Of([(default, service)], readsLabels: true, isExtended: true)
            .Services[0]
            .Routes[0];
        Assert.Equal((host is null, host), (route.IsClosed, route.Servers?.Hosts.Single()));
    }
}
