using System.Diagnostics;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>Services with a range of replicas, with real daemons, proxies and a light load.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "long")]
public sealed class ScalingTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "scaled", Page = "http://scaled.test/cgi-bin/ready.cgi";
    private const int Target = 6, RatePerTask = 5, Rounds = 10;

    private static readonly TimeSpan Promised = TimeSpan.FromSeconds(30), Look = TimeSpan.FromMilliseconds(500);

    private volatile int _rate = 2 * RatePerTask;

    [Fact]
    public async Task Load_that_doubles_and_halves_is_followed_within_30_seconds_without_flapping() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        await CreateAsync(lab, ["--replicas", "1..8", "--scale-on", $"requests={Target}"], ct);
        using var lan = await NamespaceThread.StartAsync("visitor", lab.LanNamespace);
        HttpClient[] visitors = [.. lab.Hosts.Select(host => SiteVisitor.Create(lan, host, root: ""))];
        foreach (var visitor in visitors) await visitor.GetsAsync(Page, ["200"], ct);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(ct);
        using var manager = lab.Connect("m1");
        var load = VisitAsync(visitors, ending.Token);
        await Eventually.HoldsAsync("two tasks are wanted", TimeSpan.FromMinutes(1),
            async token => await CountAsync(manager, token) == 2 ? null : "not yet", ct);
        for (var round = 0; round < Rounds; round++)
        {
            await FollowsAsync(manager, from: 2, to: 4, ct);
            await FollowsAsync(manager, from: 4, to: 2, ct);
        }

        output.WriteLine((await lab.ClusterAsync(["explain", Service], ct)).Output);
        await ending.CancelAsync();
        var answers = await load;
        output.WriteLine($"{answers.Length} requests");
        Assert.All(answers, answer => Assert.Equal("200 ready\n", answer));
        foreach (var visitor in visitors) visitor.Dispose();
        (await lab.ClusterAsync(["service", "rm", Service], ct)).OrThrow();
    }, TimeSpan.FromMinutes(15));

    private static async Task CreateAsync(Lab lab, string[] flags, CancellationToken ct) => (await lab.ClusterAsync(
        ["service", "create", "--name", Service, "--route", "scaled.test,tls=off", .. flags, "lab/web:1"], ct))
            .OrThrow();

    /// <summary>Returns the wanted count, which is negative while another number of tasks runs.</summary>
    private static async Task<int> CountAsync(ManagerConnection manager, CancellationToken ct)
    {
        var counts = await manager.CountsAsync(Service, Promised, ct);
        return counts.Running == counts.Desired ? counts.Desired : -counts.Desired;
    }

    /// <summary>Sets the load of so many tasks for 30 seconds. The count must get there, and never turn back.</summary>
    private async Task FollowsAsync(ManagerConnection manager, int from, int to, CancellationToken ct)
    {
        _rate = to * RatePerTask;
        List<int> counts = [from];
        TimeSpan? reached = null;
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Promised;
            await Task.Delay(Look, TimeProvider.System, ct))
        {
            var count = await CountAsync(manager, ct);
            if (Math.Abs(count) != counts[^1]) counts.Add(Math.Abs(count));
            if (count == to) reached ??= watch.Elapsed;
        }

        output.WriteLine($"{string.Join(" -> ", counts)} after {reached?.TotalSeconds:0.0} s");
        Assert.NotNull(reached);
        Assert.Equal(to, counts[^1]);
        Assert.Equal(from < to ? counts.Order() : counts.OrderDescending(), counts);
    }

    /// <summary>Sends requests through all nodes in turn, at the present rate however long the answers take.</summary>
    private async Task<string[]> VisitAsync(HttpClient[] visitors, CancellationToken ct)
    {
        List<Task<string>> answers = [];
        var watch = Stopwatch.StartNew();
        for (var due = TimeSpan.Zero; !ct.IsCancellationRequested; due += TimeSpan.FromSeconds(1.0 / _rate))
        {
            if (due - watch.Elapsed is { Ticks: > 0 } pause)
                await Task.Delay(pause, TimeProvider.System, CancellationToken.None);
            answers.Add(visitors[answers.Count % visitors.Length].VisitAsync(Page, CancellationToken.None));
        }

        return await Task.WhenAll(answers);
    }
}
