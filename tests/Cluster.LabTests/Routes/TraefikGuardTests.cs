using System.Net.Http.Headers;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>Follows the manual's steps for replacing Traefik, and visits the sites that it protected.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class TraefikGuardTests(RouteLabFixture fixture, ITestOutputHelper output) : IDisposable
{
    private const string Page = "guarded.test/cgi-bin/ready.cgi";
    private const string FiledUrl = "https://filed.test/cgi-bin/ready.cgi";

    private const string Proxy = """
        services:
          traefik:
            image: traefik:v3
            ports: ["80:8000", "443:8443"]
            command:
              - --providers.swarm.constraints=!Label(`zone`, `inner`)
              - --providers.docker
              - --entrypoints.plain.address=:8000
              - --entrypoints.plain.http.redirections.entrypoint.to=:443
              - --entrypoints.public.address=:8443
              - --entrypoints.public.http.tls=true
              - --entrypoints.public.http.middlewares=login@file
              - --providers.file.directory=/conf
            networks: [front]
            configs: [{source: dynamic, target: /conf/dynamic.yml}]
            volumes: ["MOUNTED:/conf/guards:ro", "/var/run/docker.sock:/var/run/docker.sock"]
            deploy:
              labels:
                - traefik.enable=true
                - traefik.http.services.none.loadbalancer.server.port=1
                - traefik.http.middlewares.sso.plugin.sso.realm=staff
                - traefik.http.routers.admin.rule=PathPrefix(`/cgi-bin/index`)
                - traefik.http.routers.admin.priority=1000
                - traefik.http.routers.admin.middlewares=sso
          unlabelled:
            image: lab/web:1
            networks: [front]
        networks:
          front:
        configs:
          dynamic:
            content: |
              http:
                routers:
                  filed: {rule: "Host(`filed.test`)", service: filed}
                services:
                  filed: {loadBalancer: {servers: [{url: "http://unlabelled"}]}}
        """;

    private const string Sites = """
        services:
          web:
            expose: [80]
            image: lab/web:1
            deploy:
              labels: [traefik.enable=true, "traefik.http.routers.web.rule=Host(`guarded.test`)"]
          inner:
            expose: [80]
            image: lab/web:1
            deploy:
              labels: [traefik.enable=true, zone=inner, "traefik.http.routers.inner.rule=Host(`inner.test`)"]
          exposing:
            image: traefik-site:1
            labels: [traefik.enable=true, "traefik.http.routers.exposing.rule=Host(`exposing.test`)"]
        """;

    private readonly string _mounted = Directory.CreateTempSubdirectory("traefik-").FullName;

    public void Dispose() => Directory.Delete(_mounted, recursive: true);

    [Fact]
    public Task Sites_keep_the_protection_of_the_traefik_that_is_replaced() =>
        fixture.RunAsync(output, ReplaceTraefikAsync);

    /// <summary>The hash is that of "password".</summary>
    private Task WriteLoginAsync(string user, CancellationToken ct) =>
        File.WriteAllTextAsync(
            Path.Combine(_mounted, "login.toml"),
            $"[http.middlewares.login.basicAuth]\nusers = ['{user}:{{SHA}}W6ph5Mm5Pz8GgiULbPgzG37mj9g=']",
            ct
        );

    private async Task ReplaceTraefikAsync(Lab lab, CancellationToken ct)
    {
        string proxy = Proxy.Replace("MOUNTED", _mounted, StringComparison.Ordinal);
        await WriteLoginAsync("ann", ct);
        await File.WriteAllTextAsync(
            Path.Combine(_mounted, "Dockerfile"),
            "FROM lab/web:1\nENV PORT=70\nEXPOSE 9000 70",
            ct
        );
        (await lab.ClusterAsync(["image", "build", "-q", "-t", "traefik-site:1", _mounted], ct)).OrThrow();
        string[] deploy = ["stack", "deploy", "--resolve-image", "never", "-c", "-"];
        (await lab.ClusterWithInputAsync("m1", Sites, [.. deploy, "sites"], ct)).OrThrow();
        (await lab.ClusterWithInputAsync("m1", proxy, [.. deploy, "--stop-traefik", "proxy"], ct)).OrThrow();
        CommandResult switched = (await lab.ClusterAsync(["route", "config", "--traefik-labels"], ct)).OrThrow();
        Assert.Contains("router admin is closed", switched.Errors, StringComparison.Ordinal);

        using NamespaceThread lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
        string root = await ReadSiteRootAsync(lab, ct);
        using HttpClient stranger = SiteVisitor.Create(lan, lab.Hosts[^1], root);
        using HttpClient ann = SiteVisitor.Create(lan, lab.Hosts[^1], root);
        ann.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue(
            "Basic",
            Convert.ToBase64String("ann:password"u8)
        );
        await ann.GetsAsync($"https://{Page}", ["200 ready"], ct);

        await ann.GetsAsync("https://exposing.test/cgi-bin/ready.cgi", ["200 ready"], ct);

        CommandResult removal = await lab.ClusterAsync(["stack", "rm", "proxy"], ct);
        Assert.Contains("which would be served without it", removal.Errors, StringComparison.Ordinal);
        await AssertStatusAsync("401", stranger, $"https://{Page}");
        await AssertStatusAsync("301", ann, $"http://{Page}");
        await AssertStatusAsync("403", ann, "https://guarded.test/cgi-bin/index.cgi");
        await AssertStatusAsync("301", ann, "http://inner.test/cgi-bin/ready.cgi");
        string routes = (await lab.ClusterAsync(["route", "ls", "-q"], ct)).OrThrow().Output;
        Assert.DoesNotContain("inner.test", routes, StringComparison.Ordinal);

        await ann.GetsAsync(FiledUrl, ["200 ready"], ct);
        await AssertStatusAsync("401", stranger, FiledUrl);
        await WriteLoginAsync("bob", ct);
        (await lab.ClusterWithInputAsync("m1", proxy, [.. deploy, "proxy"], ct)).OrThrow();
        stranger.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String("bob:password"u8));
        await stranger.GetsAsync(FiledUrl, ["200 ready"], ct);
        await AssertStatusAsync("401", ann, FiledUrl);

        (await lab.ClusterAsync(["stack", "rm", "sites", "proxy"], ct)).OrThrow();
        (await lab.ClusterAsync(["route", "config", "--traefik-labels=false"], ct)).OrThrow();

        async Task AssertStatusAsync(string status, HttpClient visitor, string url) =>
            Assert.StartsWith(status, await visitor.VisitAsync(url, ct), StringComparison.Ordinal);
    }

    private static async Task<string> ReadSiteRootAsync(Lab lab, CancellationToken ct)
    {
        string root = "";
        await Eventually.HoldsAsync(
            "the cluster has a root for sites",
            Eventually.Patience,
            async token =>
            {
                root = (await lab.ClusterAsync(["route", "config", "--print-root"], token)).Output;
                return root.Length > 0 ? null : "it has none";
            },
            ct
        );
        return root;
    }
}
