using Xunit;

namespace Cluster.UnitTests.Routes.Middlewares;

public sealed class CorsTests : ScriptedSite
{
    private const string App = "https://app.org";
    private const string AllowOrigin = "Access-Control-Allow-Origin";

    [Theory]
    [InlineData("", "PUT", "x-a")]
    [InlineData(",cors-method=GET POST,cors-header=X-B", "GET,POST", "X-B")]
    public async Task A_preflight_needs_no_login_and_reaches_no_task(string options, string methods, string headers)
    {
        Side = Responding(401, "");
        await RouteAsync($"forward-auth={SideUrl},cors={App},cors-credentials,cors-max-age=10m{options}");
        SiteResponse preflight = await SendAsync(
            "OPTIONS",
            "/",
            $"Origin: {App}",
            "Access-Control-Request-Method: PUT",
            "Access-Control-Request-Headers: x-a"
        );
        string[] names = ["Allow-Origin", "Allow-Methods", "Allow-Headers", "Allow-Credentials", "Max-Age"];
        Assert.Equal([App, methods, headers, "true", "600"], names.Select(name => preflight[$"Access-Control-{name}"]));

        SiteResponse refused = await SendAsync("OPTIONS", "/", $"Origin: {App}");
        Assert.Equal((200, 401, App, 0), (preflight.Status, refused.Status, refused[AllowOrigin], Requests));
    }

    [Theory]
    [InlineData(App, App)]
    [InlineData(App + ".other.org", null)]
    [InlineData("null", null)]
    public async Task Only_listed_origins_may_read_whatever_the_task_says(string origin, string? allowed)
    {
        Site = Responding(200, "", $"{AllowOrigin}: *", "Vary: Accept");
        await RouteAsync($"cors={App},cors-expose=X-Total");
        SiteResponse response = await GetAsync("/", $"Origin: {origin}");
        Assert.Equal(
            (allowed, "Accept, Origin", "X-Total"),
            (response[AllowOrigin], response["Vary"], response["Access-Control-Expose-Headers"])
        );
    }
}
