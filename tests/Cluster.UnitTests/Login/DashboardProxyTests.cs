using System.Net;
using System.Net.Security;
using System.Text;
using Cluster.Model.Login;
using Cluster.Proxy.Login;
using Cluster.UnitTests.Routes;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cluster.UnitTests.Login;

/// <summary>The proxy keeps the dashboard's requests and cookies from services.</summary>
public sealed class DashboardProxyTests : RunningProxy
{
    private const string Host = "cluster.a.org";

    [Fact]
    public async Task A_wildcard_route_gets_no_request_for_the_dashboard()
    {
        DashboardHost = Host;
        await RouteAsync("*.a.org", "*");
        using HttpResponseMessage shop = await Client.GetAsync("https://shop.a.org/");
        using HttpResponseMessage plain = await Client.GetAsync($"http://{Host}/x");
        await using SslStream connection = await ConnectTlsAsync("shop.a.org", SslApplicationProtocol.Http11);
        await connection.WriteAsync(Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: {Host}\r\n\r\n"));
        using StreamReader response = new(connection);

        Assert.Equal(HttpStatusCode.OK, shop.StatusCode);
        Assert.Equal($"https://{Host}/x", plain.Headers.Location?.AbsoluteUri);
        Assert.StartsWith("HTTP/1.1 421", await response.ReadLineAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData($"a=1; {DashboardRoute.CookiePrefix}session=x; b=2", "a=1; b=2")]
    [InlineData($"{DashboardRoute.CookiePrefix}login=x", "")]
    [InlineData("a=1;b=2", "a=1;b=2")]
    public void Services_get_all_cookies_but_those_of_the_dashboard(string sent, string forwarded)
    {
        IHeaderDictionary headers = new HeaderDictionary { ["Cookie"] = sent };
        DashboardCookies.RemoveFrom(headers);
        Assert.Equal(forwarded, headers.Cookie.ToString());
    }
}
