using Cluster.Model.Routes.Middlewares;
using Xunit;

namespace Cluster.UnitTests.Routes.Middlewares;

public sealed class PageTests : ScriptedSite
{
    [Fact]
    public async Task An_error_keeps_its_status_and_gets_the_page_of_its_range()
    {
        Side = static context =>
            Responding(200, TargetOf(context) + context.Request.Headers.Cookie, "Cache-Control: max-age=999")(context);
        await RouteAsync($"compress,error-page=404:{SideUrl}/{{status}}?from={{url}},error-page=404-599:page");
        Site = Responding(503, "trace", "Content-Encoding: gzip", "Retry-After: 5");
        SiteResponse failed = await GetAsync("/", "Accept-Encoding: gzip");
        Assert.Equal(
            ($"503 {Page}", "text/html; charset=utf-8", "5"),
            (failed.Text, failed["Content-Type"], failed["Retry-After"])
        );

        Site = Responding(404, "");
        SiteResponse missing = await GetAsync("/x?a&b", "Cookie: a=1");
        Assert.Equal(
            ("404 /404?from=http%3A%2F%2Fa.org%2Fx%3Fa%26b", "no-store"),
            (missing.Text, missing["Cache-Control"])
        );

        Site = Responding(403, "own");
        Assert.Equal("403 own", (await GetAsync("/")).Text);
    }

    [Theory]
    [InlineData("port=1,error-page=page", $"502 {Page}")]
    [InlineData("port=1,error-page=http://missing/", "502 502 Bad Gateway")]
    [InlineData("deny=127.0.0.1,error-page=403:page", $"403 {Page}")]
    [InlineData("deny=127.0.0.1,maintenance=page", "403 403 Forbidden")]
    [InlineData("maintenance", "503 503 Service Unavailable: the site is down for maintenance")]
    [InlineData("maintenance=page,error-page=http://missing/,maintenance-allow=10.0.0.0/8", $"503 {Page}")]
    [InlineData("maintenance=page,maintenance-allow=127.0.0.1", "200 site")]
    [InlineData("maintenance=false,maintenance-allow=10.0.0.1", "200 site")]
    public async Task Covers_the_responses_of_the_proxy(string options, string expected)
    {
        await RouteAsync(options);
        Assert.Equal(expected, (await GetAsync("/")).Text);
    }

    [Fact]
    public async Task Maintenance_is_no_failure_of_the_service()
    {
        await RouteAsync("maintenance");
        Assert.Equal(503, (await GetAsync("/")).Status);
        Assert.Equal([0, 0], (await CountersOfAsync("web")).Select(static one => one.Errors));
    }

    [Fact]
    public async Task A_refusal_of_forward_auth_can_become_a_redirect_to_the_login()
    {
        Side = static context =>
            (context.Request.Path == "/start" ? Responding(302, "", "Location: /sso") : Responding(401, "no"))(context);
        await RouteAsync(
            "",
            new ErrorPage
            {
                Upstream = new() { Address = $"{SideUrl}/start" },
                FirstStatus = 401,
                LastStatus = 401,
                NewStatus = 302,
            },
            new ForwardAuth { Upstream = new() { Address = SideUrl } }
        );
        SiteResponse response = await GetAsync("/");
        Assert.Equal(("302", "/sso", 0), (response.Text, response["Location"], Requests));
    }
}
