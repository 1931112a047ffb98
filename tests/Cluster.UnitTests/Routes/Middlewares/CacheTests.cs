using Cluster.Proxy.Cache;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cluster.UnitTests.Routes.Middlewares;

public sealed class CacheTests : ScriptedSite
{
    private const string Fresh = "Cache-Control: max-age=60";

    [Theory]
    [InlineData(1, 200, Fresh)]
    [InlineData(1, 404, "Cache-Control: max-age=0, s-maxage=60")]
    [InlineData(1, 200, "Expires: Fri, 01 Jan 2100 00:00:00 GMT")]
    [InlineData(2, 200)]
    [InlineData(2, 500, Fresh)]
    [InlineData(2, 200, "Cache-Control: public")]
    [InlineData(2, 200, Fresh, "Cache-Control: private")]
    [InlineData(2, 200, Fresh + ", no-store")]
    [InlineData(2, 200, Fresh + ", no-cache")]
    [InlineData(2, 200, Fresh + ", s-maxage=0")]
    [InlineData(2, 200, Fresh + "; private")]
    [InlineData(2, 200, Fresh, "Set-Cookie: a=1")]
    [InlineData(2, 200, Fresh, "Vary: *")]
    [InlineData(2, 200, Fresh, "Age: 60")]
    [InlineData(1, 200, Fresh, "Pragma: no-cache")]
    [InlineData(1, 200, Fresh, "CDN-Cache-Control: public, max-age=600")]
    [InlineData(2, 200, Fresh, "CDN-Cache-Control: max-age=600, Private")]
    [InlineData(2, 200, Fresh, "CDN-Cache-Control: no-cache")]
    [InlineData(2, 200, Fresh, "CDN-Cache-Control: max-age=0")]
    [InlineData(2, 200, Fresh, "Cloudflare-CDN-Cache-Control: no-store")]
    [InlineData(2, 200, Fresh, "Surrogate-Control: no-store;edge")]
    [InlineData(2, 200, Fresh, "Surrogate-Control: max-age=5+60", "Age: 5")]
    [InlineData(2, 200, Fresh, "X-Accel-Expires: 0")]
    public async Task Stores_only_what_the_response_allows(int requests, int status, params string[] headers)
    {
        Site = Responding(status, "page", headers);
        await RouteAsync("cache");
        await GetAsync("/");
        Assert.Equal($"{status} page", (await GetAsync("/", "User-Agent: another")).Text);
        Assert.Equal(requests, Requests);
    }

    [Theory]
    [InlineData("Authorization: Bearer a")]
    [InlineData("Cookie: session=a")]
    [InlineData("X-Api-Key: a")]
    [InlineData("Accept-Language: de")]
    [InlineData("Host: b.org")]
    public async Task Shares_nothing_in_either_direction_with_a_request_that_has(string header)
    {
        await CountAsync("Cache-Control: public", "Vary: accept-language");
        SiteResponse[] responses =
        [
            await GetAsync("/a", header),
            await GetAsync("/a"),
            await GetAsync("/b"),
            await GetAsync("/b", header),
            await GetAsync("/b"),
        ];
        Assert.Equal(["1", "2", "3", "4", "3"], responses.Select(static response => response.Body));
    }

    [Fact]
    public async Task A_response_ends_with_its_age_a_reload_a_write_or_its_task()
    {
        await CountAsync("Age: 10");
        await GetAsync("/");
        Advance(TimeSpan.FromSeconds(49));
        Assert.Equal("59", (await GetAsync("/"))["Age"]);
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("2", (await GetAsync("/")).Body);
        Assert.Equal("3", (await GetAsync("/", "Cache-Control: no-cache")).Body);
        await SendAsync("PUT", "/", "Cookie: a=1");
        Assert.Equal("5", (await GetAsync("/")).Body);
        SiteTask++;
        await RouteAsync("cache");
        Assert.Equal("6", (await GetAsync("/")).Body);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2, "Expires: 0")]
    [InlineData(2, "Pragma: No-Cache")]
    [InlineData(2, "Cache-Control: private")]
    [InlineData(2, "Set-Cookie: a=1")]
    public async Task The_route_can_give_a_lifetime_but_cannot_overrule_the_task(int requests, params string[] headers)
    {
        Site = Responding(200, "page", headers);
        await RouteAsync("cache=1m,response-header=Cache-Control:public,response-header=Set-Cookie:");
        await GetAsync("/");
        await GetAsync("/");
        Assert.Equal(requests, Requests);
    }

    [Theory]
    [InlineData("2", "")]
    [InlineData("2", "", "Content-Type: text/html")]
    [InlineData("2", "", "Content-Type: application/pdf")]
    [InlineData("2", "", "Content-Type: image/jpeg")]
    [InlineData("1", "", Fresh)]
    [InlineData("1", ",response-header=Cache-Control:public")]
    public async Task Another_address_gets_only_a_response_that_is_meant_for_all(
        string seen,
        string options,
        params string[] headers
    )
    {
        Site = context => Responding(200, $"{Requests}", headers)(context);
        await RouteAsync($"cache=1m{options}");

        // The proxy stores a response after sending it. Only a request on the same connection waits for that.
        await GetAsync("/");
        Assert.Equal("1", (await GetAsync("/", "Connection: close")).Body);

        Visitor = System.Net.IPAddress.Parse("127.0.0.9");

        Assert.Equal(seen, (await GetAsync("/")).Body);
    }

    [Fact]
    public async Task Responds_to_a_condition_itself()
    {
        await CountAsync("ETag: \"v1\"");
        await GetAsync("/");
        Assert.Equal("304", (await GetAsync("/", "If-None-Match: W/\"v1\"")).Text);
        Assert.Equal("200 1", (await GetAsync("/", "If-None-Match: \"v0\"")).Text);
    }

    [Fact]
    public async Task Stores_neither_a_broken_nor_a_large_body()
    {
        string large = new('x', ResponseCache.MaxBodyBytes + 1);
        Site = async context =>
        {
            context.Response.Headers.CacheControl = "max-age=60";
            context.Response.ContentLength = Requests == 1 ? 100 : null;
            await context.Response.WriteAsync(Requests == 1 ? "part" : large);
        };
        await RouteAsync("cache");
        await Record.ExceptionAsync(() => GetAsync("/"));
        Assert.Equal(large, (await GetAsync("/")).Body);
        Assert.Null((await GetAsync("/"))["Age"]);
    }

    private Task CountAsync(params string[] headers)
    {
        Site = context => Responding(200, $"{Requests}", [Fresh, .. headers])(context);
        return RouteAsync("cache");
    }
}
