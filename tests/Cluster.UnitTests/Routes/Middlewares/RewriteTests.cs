using Cluster.Model.Routes.Middlewares;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Cluster.UnitTests.Routes.Middlewares;

public sealed class RewriteTests : ScriptedSite
{
    [Theory]
    [InlineData("/a/1", "https://one.org/1")]
    [InlineData("/b", "https://two.org/")]
    [InlineData("/c?d", "https://rest.org/c?d")]
    public async Task The_first_redirect_that_matches_applies(string target, string location)
    {
        await RouteAsync(
            "redirect-from=^.*/a/(.*),redirect=https://one.org/${1},"
                + "redirect-from=^.*/b$,redirect=https://two.org/,redirect=https://rest.org,permanent"
        );
        SiteResponse response = await GetAsync(target);
        Assert.Equal((301, location), (response.Status, response["Location"]));
    }

    [Theory]
    [InlineData(PathRewriteKind.Strip, "/api", "/api/a%2Fb?q=/api", "200 /v2/a%2Fb?q=/api")]
    [InlineData(PathRewriteKind.Strip, "/api", "//%61pi", "200 /v2/")]
    [InlineData(PathRewriteKind.Strip, "/api", "/api../secret", "400 400 Bad Request")]
    [InlineData(PathRewriteKind.StripPattern, "/[a-z]+/", "/de/page", "200 /v2/page")]
    [InlineData(PathRewriteKind.Replace, "^/old/(.*)", "/old/x?q", "200 /v2/new/x?q")]
    public async Task Rewrites_apply_in_order(PathRewriteKind kind, string from, string target, string expected)
    {
        Site = static context => context.Response.WriteAsync(TargetOf(context));
        await RouteAsync(
            "",
            new PathRewrite
            {
                Kind = kind,
                From = [from],
                To = "/new/${1}",
            },
            new PathRewrite { Kind = PathRewriteKind.Prefix, To = "/v2" }
        );
        Assert.Equal(expected, (await GetAsync(target)).Text);
    }
}
