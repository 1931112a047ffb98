using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Routes;
using Cluster.LabTests.Scopes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.RouteLogs;

/// <summary>The access logs of two real proxies, in the command line and in the dashboard.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class RouteLogTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Format = "{{.Node}} {{.Status}} {{.Host}}{{.Path}}";
    private const string Ready = "/cgi-bin/ready.cgi";
    private const string Stack = """
        services:
          web:
            image: lab/web:1
            stop_grace_period: 1s
            deploy: {placement: {constraints: [node.role == manager]}}
            x-cluster-routes: ["*.logged.test,tls=off", "broken.logged.test,scheme=h2c,tls=off"]
        """;

    [Fact]
    public Task Shows_the_requests_of_all_nodes_and_why_one_failed() =>
        fixture.RunAsync(
            output,
            async (lab, ct) =>
            {
                (await lab.ClusterWithInputAsync("m1", Stack, ["stack", "deploy", "-c", "-", "logged"], ct)).OrThrow();
                using var lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
                using var first = SiteVisitor.Create(lan, "w1", root: "");
                using var second = SiteVisitor.Create(lan, "w2", root: "");
                await first.GetsAsync($"http://ready.logged.test{Ready}", ["200"], ct);
                await second.GetsAsync($"http://ready.logged.test{Ready}", ["200"], ct);

                await second.VisitAsync($"http://a.logged.test{Ready}?token=secret", ct);
                await ShowsAsync(lab, ["a.logged.test"], [$"w2 200 a.logged.test{Ready}"], ct);
                await first.VisitAsync("http://broken.logged.test/cart", ct);
                await ShowsAsync(
                    lab,
                    ["--status", "5xx", "--node", "w1", "--service", "logged_web", "-n", "1"],
                    ["w1 502 broken.logged.test/cart"],
                    ct
                );
                await second.VisitAsync("http://unknown.test/", ct);
                await ShowsAsync(
                    lab,
                    ["--since", "1h", "-n", "3"],
                    [$"w2 200 a.logged.test{Ready}", "w1 502 broken.logged.test/cart", "w2 404 unknown.test/"],
                    ct
                );

                await SeeOnlyOwnEntriesAsync(lab, first, ct);
                await FollowInBrowserAsync(lab, lan, second, ct);
                await ShowsAsync(
                    lab,
                    ["a.logged.test"],
                    [$"w2 200 a.logged.test{Ready}", "w2 404 a.logged.test/meanwhile"],
                    ct
                );
                await LogOnlyErrorsAsync(lab, first, ct);
                (await lab.ClusterAsync(["stack", "rm", "logged"], ct)).OrThrow();
                await ShowsAsync(lab, ["broken.logged.test"], ["w1 502 broken.logged.test/cart"], ct);
            },
            more: TimeSpan.FromMinutes(10)
        );

    private static async Task SeeOnlyOwnEntriesAsync(Lab lab, HttpClient visitor, CancellationToken ct)
    {
        using CiMachine owner = new(lab, ct);
        await owner.LogInAsync("log-owner", "--stack", "logged");
        Assert.Equal(
            "w1 502 broken.logged.test/cart",
            await owner.OkAsync("cluster", "route", "logs", "-n", "1", "--format", Format)
        );

        using CiMachine other = new(lab, ct);
        await other.LogInAsync("log-other", "--stack", "unlogged");
        await other.IsRefusedAsync("not found", "cluster", "route", "logs", "--service", "logged_web");
        Task<string> following = other.OkAsync(
            "cluster",
            "route",
            "logs",
            "-f",
            "--until",
            $"{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 3}"
        );
        await Eventually.HoldsAsync(
            "following ends",
            TimeSpan.FromMinutes(2),
            async token =>
            {
                await visitor.VisitAsync($"http://ready.logged.test{Ready}", token);
                return following.IsCompleted ? null : "it goes on";
            },
            ct
        );
        Assert.Equal("", await following);
    }

    /// <summary>The proxy of w2 logs a request while its daemon is down.</summary>
    private static async Task FollowInBrowserAsync(
        Lab lab,
        NamespaceThread lan,
        HttpClient visitor,
        CancellationToken ct
    )
    {
        var program = (await lab.ExecuteAsync("m1", ["which", "cluster"], ct)).OrThrow().Output;
        await using var dashboard = await RunningProgram.StartAsync(
            lan,
            program,
            ["--socket", $"{lab.RunDirectory}/m1/clusterd.sock", "dashboard"],
            "http://",
            ct
        );
        await using var browser = await Browser.StartAsync(lan, ct);
        await browser.VisitAsync($"{dashboard.Greeting}#/routes", "Access log", ct);
        await browser.ClickAsync("//a[.='Access log']", ct);
        await browser.HasAsync("//route-logs-view//td", ct);
        await browser.TypeAsync("//input[@name='host']", "broken.logged.test", ct);
        await browser.HasAsync(
            "//tbody[count(tr)=1]/tr[contains(., '502')][contains(., 'port 80 of the task')][contains(., 'logged_web.1')]",
            ct
        );
        await browser.TypeAsync("//input[@name='host']", "a.logged.test", ct);
        await browser.HasAsync("//tbody[count(tr)=1]/tr[contains(., 'http://a.logged.test')]", ct);

        await lab.KillDaemonAsync("w2", ct);
        await browser.ShowsAsync("so its entries are missing", ct);
        await visitor.VisitAsync("http://a.logged.test/meanwhile", ct);
        await lab.StartAsync("w2", ct);
        await browser.HasAsync("//tbody[count(tr)=2]/tr[1][contains(., '/meanwhile')]", ct);
    }

    private static async Task LogOnlyErrorsAsync(Lab lab, HttpClient visitor, CancellationToken ct)
    {
        Assert.Contains(
            "Access log:      errors",
            (await lab.ClusterAsync(["route", "config", "--access-log", "errors"], ct)).OrThrow().Output
        );
        var attempt = 0;
        await Eventually.HoldsAsync(
            "only errors are logged",
            TimeSpan.FromMinutes(2),
            async token =>
            {
                var host = $"n{attempt++}.logged.test";
                await visitor.VisitAsync($"http://{host}{Ready}", token);
                await visitor.VisitAsync($"http://{host}/missing", token);
                await ShowsAsync(lab, ["--status", "404", host], [$"w1 404 {host}/missing"], token);
                var result = await lab.ClusterAsync(["route", "logs", host], token);
                Assert.Contains("only errors are logged", result.Errors);
                return result.Lines.Count == 1 ? null : result.Output;
            },
            ct
        );
        (await lab.ClusterAsync(["route", "config", "--access-log", "on"], ct)).OrThrow();
    }

    private static Task ShowsAsync(Lab lab, string[] flags, string[] lines, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"the log shows {string.Join(", ", lines)}",
            TimeSpan.FromMinutes(1),
            async token =>
            {
                var result = await lab.ClusterAsync(["route", "logs", "--format", Format, .. flags], token);
                return result.ExitCode == 0 && result.Lines.SequenceEqual(lines) ? null : result.Output + result.Errors;
            },
            ct
        );
}
