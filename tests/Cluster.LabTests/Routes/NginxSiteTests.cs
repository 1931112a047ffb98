using System.Text.Json;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>Routes to nginx as a gRPC server, and as an application that admits visitors by their address.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class NginxSiteTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public Task A_server_that_speaks_only_gRPC_deploys_unless_its_calls_fail() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Server = """
                listen 50051 http2; default_type application/grpc;
                add_trailer grpc-status "${STATUS-0}"; return 200 reply${STATUS+-broken};
                """;
            await DeployAsync(lab, "rpc", "rpc.test,port=50051", Server, ct);

            string[] call = ["--http2", "-H", "Content-Type: application/grpc", "-d", "", "https://rpc.test/a.B/C"];
            await GetsAsync(lab, "lan", call, "reply", ct);
            Assert.DoesNotContain("rpc_web", (await lab.ClusterAsync(["status"], ct)).Output, StringComparison.Ordinal);

            // The pause outlasts the test, so only a verdict can end this update. Status 13 is INTERNAL.
            string[] update = ["service", "update", "--update-strategy=canary", "--update-pause=1h"];
            CommandResult bad = await lab.ClusterAsync([.. update, "--env-add=STATUS=13", "rpc_web"], ct);
            Assert.Equal(1, bad.ExitCode);
            Assert.Contains("failed the test requests", bad.Errors, StringComparison.Ordinal);
            await GetsAsync(lab, "lan", call, "reply", ct);

            (await lab.ClusterAsync(["stack", "rm", "rpc"], ct)).OrThrow();
        });

    [Fact]
    public Task The_cache_gives_a_stranger_only_public_responses() => fixture.RunAsync(output, async (lab, ct) =>
        {
            const string Server = $$"""
                listen 80;
                location / { add_header Cache-Control public; return 200 \$request_id; }
                location /staff { if (\$http_x_real_ip != {{Lab.LanAddress}}) { return 403 refused; } return 200 private; }
                location /cdn { expires 1h; add_header CDN-Cache-Control private; return 200 \$request_id; }
                location /slow { limit_rate 120; add_header Cache-Control public; return 200 \$request_id; }
                location /tagged {
                    add_header ETag '"1"'; add_header X-Asked \$http_if_none_match;
                    if (\$http_if_none_match) { return 304; } return 200 \$request_id;
                }
                """;
            await DeployAsync(lab, "office", "office.test,cache=1h", Server, ct);

            foreach (string url in new[] { "http://office.test/staff", "http://office.test/staff/scan.jpg" })
            {
                await GetsAsync(lab, "lan", [url], "private", ct);
                Assert.Equal("refused", await FetchAsync(lab, "m1", [url], ct));
            }

            await Eventually.HoldsAsync(
                "a public response is shared",
                Eventually.Patience,
                async _ => await IsSharedAsync("http://office.test/") ? null : "each address got its own",
                ct
            );
            Assert.False(await IsSharedAsync("http://office.test/cdn"));
            await AssertReusesAsync(lab, ct);

            (await lab.ClusterAsync(["stack", "rm", "office"], ct)).OrThrow();

            async Task<bool> IsSharedAsync(string url)
            {
                string first = await FetchAsync(lab, "lan", [url], ct);
                Assert.Matches("^[0-9a-f]{32}$", first);
                return first == await FetchAsync(lab, "m1", [url], ct);
            }
        });

    /// <summary>Each response that nginx makes has a new id as its body.</summary>
    private static async Task AssertReusesAsync(Lab lab, CancellationToken ct)
    {
        string shared = await FetchAsync(lab, "lan", ["http://office.test/"], ct);
        Assert.Equal(shared, await FetchAsync(lab, "m1", ["-b", "_ga=1", "-H", "X-New: 1", "http://office.test/"], ct));
        Assert.Equal(shared[..4], await FetchAsync(lab, "m1", ["-r", "0-3", "http://office.test/"], ct));
        Assert.NotEqual(shared, await FetchAsync(lab, "m1", ["-b", "session=1", "http://office.test/"], ct));

        string[] reload = ["-H", "Cache-Control: no-cache", "-w", " %header{x-asked}", "http://office.test/tagged"];
        await Eventually.HoldsAsync(
            "a reload gets the stored body with the headers of nginx's 304",
            Eventually.Patience,
            async token =>
            {
                string stored = await FetchAsync(lab, "lan", [reload[^1]], token);
                string reloaded = await FetchAsync(lab, "lan", reload, token);
                return reloaded == $"{stored} \"1\"" ? null : reloaded;
            },
            ct
        );

        // On a busy machine the proxy may stop waiting, so each attempt has a new URL.
        int attempt = 0;
        await Eventually.HoldsAsync(
            "simultaneous misses get one response",
            Eventually.Patience,
            async token =>
            {
                string[] urls = [.. Enumerable.Repeat($"http://office.test/slow?{attempt++}", 20)];
                string ids = await FetchAsync(
                    lab,
                    "lan",
                    ["--no-progress-meter", "-Z", "--parallel-immediate", .. urls],
                    token
                );
                return ids.Length == 20 * 32 && ids.AsSpan().Count(ids.AsSpan(0, 32)) == 20 ? null : ids;
            },
            ct
        );
    }

    private static async Task DeployAsync(Lab lab, string stack, string route, string server, CancellationToken ct)
    {
        string script = NginxScript.Of($"server {{ {server} }}").Replace("$", "$$", StringComparison.Ordinal);
        string file = $"""
            services:
              web:
                image: lab/nginx:1
                entrypoint: [/bin/sh, -c, "{JsonEncodedText.Encode(script)}"]
                x-cluster-routes: ["{route}"]
            """;
        (await lab.ClusterWithInputAsync("m1", file, ["stack", "deploy", "-c", "-", stack], ct)).OrThrow();
    }

    /// <summary>Sends a request from a host to the proxy of m1, and returns the body or curl's error.</summary>
    private static async Task<string> FetchAsync(Lab lab, string from, string[] request, CancellationToken ct)
    {
        string[] curl = ["curl", "-sSk", "--connect-to", $"::{Lab.AddressOf("m1")}:", .. request];
        CommandResult result = await lab.ExecuteAsync(from, curl, ct);
        return result.Output + result.Errors;
    }

    private static Task GetsAsync(Lab lab, string from, string[] request, string body, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"{request[^1]} responds with '{body}'",
            Eventually.Patience,
            async token => await FetchAsync(lab, from, request, token) is var got && got != body ? got : null,
            ct
        );
}
