using System.Net.Security;
using Xunit;

namespace Cluster.UnitTests.Routes.Certificates;

public sealed class ProxyCertificateTests : RunningProxy
{
    [Fact]
    public async Task Responds_to_several_challenges_at_once()
    {
        Assert.Equal(["second", "token"], (await RouteAsync("a.org", "b.org")).Challenges);

        Assert.Equal("token.account", await Client.GetStringAsync("http://a.org/.well-known/acme-challenge/token"));
        Assert.Equal("second.account", await Client.GetStringAsync("http://b.org/.well-known/acme-challenge/second"));
    }

    [Fact]
    public async Task A_route_for_any_host_uses_the_wildcard_that_covers_the_name()
    {
        await RouteAsync("*,cert-domain=*.a.org,cert-domain=*.b.org");

        await using SslStream first = await ConnectHttp2Async("x.a.org");
        await using SslStream second = await ConnectHttp2Async("x.b.org");

        Assert.NotEqual(first.RemoteCertificate, second.RemoteCertificate);
    }
}
