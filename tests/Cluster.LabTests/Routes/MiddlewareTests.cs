using System.IO.Compression;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>The middlewares of a stack, on real nodes.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class MiddlewareTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Ready = "/cgi-bin/ready.cgi";

    [Fact]
    public Task A_stack_has_pages_limits_and_a_compressed_cache() => fixture.RunAsync(output, VisitAsync);

    private static async Task DeployAsync(Lab lab, string page, CancellationToken ct)
    {
        string stack = $"""
            services:
              web:
                image: lab/web:1
                x-cluster-routes:
                  - down.test,maintenance=page
                  - limited.test,rate-limit=1/h,error-page=429:page
                  - route: fast.test
                    compress: true
                    compress-min: 0
                    cache: 1h
                    cors: "*"
                    error-page: 404:http://pages{Ready}
              pages:
                image: lab/web:1
            configs:
              page:
                content: {page}
            """;
        (await lab.ClusterWithInputAsync("m1", stack, ["stack", "deploy", "-c", "-", "steps"], ct)).OrThrow();
    }

    private static async Task VisitAsync(Lab lab, CancellationToken ct)
    {
        await DeployAsync(lab, "first", ct);
        using NamespaceThread lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
        foreach (string host in lab.Hosts)
        {
            using HttpClient each = SiteVisitor.Create(lan, host, root: "");
            await each.GetsAsync("http://fast.test/missing", ["404 ready"], ct);
        }

        using HttpClient visitor = SiteVisitor.Create(lan, lab.Hosts[^1], root: "");
        await visitor.GetsAsync("http://down.test/", ["503 first"], ct);
        Assert.Equal("200 ready\n", await visitor.VisitAsync($"http://limited.test{Ready}", ct));
        Assert.Equal("429 first", await visitor.VisitAsync($"http://limited.test{Ready}", ct));
        await visitor.GetsAsync($"http://fast.test{Ready}", ["200 ready"], ct);

        visitor.DefaultRequestHeaders.Add("Accept-Encoding", "br");
        using HttpResponseMessage cached = await visitor.GetAsync($"http://fast.test{Ready}", ct);
        using StreamReader body = new(
            new BrotliStream(await cached.Content.ReadAsStreamAsync(ct), CompressionMode.Decompress)
        );
        Assert.Equal("ready\n", await body.ReadToEndAsync(ct));
        Assert.NotNull(cached.Headers.Age);
        Assert.Equal(["*"], cached.Headers.GetValues("Access-Control-Allow-Origin"));

        await DeployAsync(lab, "second", ct);
        await visitor.GetsAsync("http://down.test/", ["503 second"], ct);
        (await lab.ClusterAsync(["stack", "rm", "steps"], ct)).OrThrow();
    }
}
