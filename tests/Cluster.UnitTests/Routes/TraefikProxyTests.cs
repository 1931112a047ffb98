using Cluster.Model.Specs;
using Xunit;
using static Cluster.UnitTests.Routes.TraefikMiddlewareTests;

namespace Cluster.UnitTests.Routes;

/// <summary>Sends requests through a proxy whose routes come from Traefik's labels.</summary>
public sealed class TraefikProxyTests : RunningProxy
{
    private const string Move = "redirectregex.regex=^http://(?P<host>[^/]+)/old/(.*) replacement=https://$host/$2";
    private const string Cors = "headers.accesscontrolalloworiginlist=https://b.org accesscontrolallowmethods=PUT";

    [Theory]
    [InlineData("/old/x?q", "302 https://a.org/x?q", "redirectregex.regex=/other replacement=/", Move)]
    [InlineData("/a/old/x", "302 https://a.org/x", "stripprefix.prefixes=/a", Move)]
    [InlineData("/old/x", "302 https://a.org/x", Move, Users)]
    [InlineData("/old/x", "302 https://a.org/x", Move, "redirectscheme.scheme=https")]
    [InlineData("/old/x", "401", Users, Move)]
    [InlineData("/x?q", "301 https://a.org:8443/x?q", "redirectscheme.scheme=https port=8443 permanent=true")]
    [InlineData("/x", "200 /x", "redirectscheme.scheme=http")]
    [InlineData("/a/b/c", "200 /z/c", "stripprefix.prefixes=/a", "stripprefix.prefixes=/b", "addprefix.prefix=/z")]
    [InlineData("/apiary", "200 /ary", "stripprefix.prefixes=/api")]
    [InlineData("/v12/x", "200 /x", @"stripprefixregex.regex=/v\d+")]
    [InlineData("/x?q", "200 /$1?q", "replacepath.path=/$1")]
    [InlineData("/a/x", "200 /x/b", "replacepathregex.regex=^/a/(.*) replacement=/$1/b")]
    [InlineData("/", "200 /", "ipallowlist.sourcerange=127.0.0.0/8", "ipwhitelist.sourcerange=127.0.0.1")]
    [InlineData("/", "403", "ipallowlist.sourcerange=10.0.0.1", "ipallowlist.sourcerange=127.0.0.1")]
    public async Task Applies_middlewares_in_the_routers_order(
        string path,
        string expected,
        params string[] middlewares
    )
    {
        await DeployAsync(SiteWith(middlewares));
        Assert.Equal(expected, await VisitAsync("http://a.org" + path));
    }

    [Theory]
    [InlineData(200, Cors, Users)]
    [InlineData(401, Users, Cors)]
    public async Task Responds_to_a_preflight_request_only_before_the_login(int status, params string[] middlewares)
    {
        await DeployAsync(SiteWith(middlewares));
        using HttpRequestMessage request = new(HttpMethod.Options, "http://a.org/");
        request.Headers.Add("Origin", "https://b.org");
        request.Headers.Add("Access-Control-Request-Method", "PUT");
        using HttpResponseMessage response = await Client.SendAsync(request);
        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(status == 200, response.Headers.Contains("Access-Control-Allow-Origin"));
    }

    [Theory]
    [InlineData("http", "web")]
    [InlineData("https", "websecure")]
    public async Task Sets_headers_as_traefik_does(string scheme, string entryPoint)
    {
        string[] middlewares =
        [
            Users + " headerField=User removeHeader=true",
            "headers.stsSeconds=60 frameDeny=true customResponseHeaders.X-Frame-Options=first",
            "headers.customFrameOptionsValue=second customRequestHeaders.Host=inner",
        ];
        await DeployAsync(SiteWith(middlewares, $"http.routers.site.entrypoints={entryPoint}"));
        Client.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String("ann:secret"u8));
        Client.DefaultRequestHeaders.Add("User", "root");
        using HttpResponseMessage response = await Client.GetAsync(new Uri($"{scheme}://a.org/"));
        Assert.Equal(["ann"], response.Headers.GetValues("Got-User"));
        Assert.Equal(["inner"], response.Headers.GetValues("Got-Host"));
        Assert.Equal(["first"], response.Headers.GetValues("X-Frame-Options"));
        Assert.False(response.Headers.Contains("Got-Authorization"));
        Assert.Equal(scheme == "https", response.Headers.Contains("Strict-Transport-Security"));
    }

    [Theory]
    [InlineData("/app.js", "200 /app.js")]
    [InlineData("/secret;.js", "401")]
    [InlineData("/secret?.js", "401")]
    [InlineData("/secret.js%0A", "401")]
    [InlineData("/secret/..%2Fapp.js", "200 /app.js")]
    public async Task A_task_gets_the_path_that_the_condition_has_judged(string path, string expected)
    {
        await DeployAsync(SiteWith([Users], @"http.routers.open.rule=PathRegexp(`\.js$`) && ClientIP(`127.0.0.1`)"));
        Assert.Equal(expected, await VisitAsync("http://a.org" + path));
    }

    [Theory]
    [InlineData("127.0.0.1", "127.0.0.1", "200 /")]
    [InlineData("127.0.0.1", "192.0.2.1", "403")]
    [InlineData("127.0.0.1", "192.0.2.1 ipstrategy.depth=1", "200 /")]
    [InlineData("127.0.0.1", "127.0.0.1 ipstrategy.depth=1", "403")]
    [InlineData("127.0.0.9", "0.0.0.0/0 ipstrategy.depth=1", "403")]
    public async Task An_allow_list_judges_the_peer_unless_it_has_a_depth(string trusted, string range, string expected)
    {
        Assigned = Assigned with { Settings = new() { TrustedProxies = [trusted] } };
        await DeployAsync(SiteWith(["ipallowlist.sourcerange=" + range]));
        Client.DefaultRequestHeaders.Add("X-Forwarded-For", "192.0.2.1");
        Assert.Equal(expected, await VisitAsync("http://a.org/"));
    }

    [Theory]
    [InlineData("404", "200", "/x")]
    [InlineData("200-204,500", "200", "/200.html")]
    [InlineData("200-599 statusRewrites.200-201=503", "503", "/503.html")]
    public async Task Shows_the_error_page_of_a_traefik_service(string statuses, string status, string page)
    {
        string errors = "errors.service=pages query={status}.html status=" + statuses;
        await DeployAsync(
            SiteWith([errors], $"http.services.pages.loadbalancer.server.port={TaskPort}") with
            {
                Name = "web",
            }
        );
        using HttpResponseMessage response = await Client.GetAsync(new Uri("http://a.org/x"));
        Assert.Equal(
            (status, $"127.0.0.1 {page} 0"),
            ($"{(int)response.StatusCode}", await response.Content.ReadAsStringAsync())
        );
    }

    private async Task DeployAsync(ServiceSpec site)
    {
        TraefikCluster cluster = new(isExtended: true, site);
        await RouteAsync([1], cluster.Table.Services[0].Routes.Select(route => route with { Port = TaskPort }));
    }

    /// <summary>Returns the status, with the location or the target that the task got.</summary>
    private async Task<string> VisitAsync(string url)
    {
        using HttpResponseMessage response = await Client.GetAsync(new Uri(url));
        string body = await response.Content.ReadAsStringAsync();
        string? detail = response.IsSuccessStatusCode ? body.Split(' ')[1] : response.Headers.Location?.OriginalString;
        return $"{(int)response.StatusCode} {detail}".TrimEnd();
    }
}
