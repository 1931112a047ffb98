using System.IO.Compression;
using System.Text;
using Cluster.LabTests.Dashboard;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>
/// Measures the dashboard: on the lab that a newcomer gets, and on one node with 5,000 tasks that change. These tasks fit on
/// no node, so they need no containers. Times are printed and not asserted.
/// </summary>
[Trait("Suite", "long")]
public sealed class DashboardSpeedTests(OneNodeLabFixture fixture, QuorumLabFixture usual, ITestOutputHelper output)
    : IClassFixture<OneNodeLabFixture>, IClassFixture<QuorumLabFixture>
{
    private const int Services = 10, Replicas = 500, MaxBytes = 300_000;

    private const string FirstPaint = """
        return new Promise(done => new PerformanceObserver(list => done(list.getEntries().at(-1).startTime.toFixed()))
            .observe({type: 'largest-contentful-paint', buffered: true}))
        """;

    private const string Frames = """
        const times = [await new Promise(requestAnimationFrame)];
        while (times.at(-1) - times[0] < 10000) times.push(await new Promise(requestAnimationFrame));
        const gaps = times.slice(1).map((time, index) => time - times[index]);
        return `${(gaps.length / 10).toFixed(1)} frames a second, longest gap ${Math.max(...gaps).toFixed()} ms`;
        """;

    private const string FileBytes = """
        return String([...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]
            .filter(entry => /(\.js|\.css|\.svg|\/)$/.test(entry.name))
                .reduce((sum, entry) => sum + entry.transferSize, 0))
        """;

    [Fact]
    public async Task Shows_the_example_in_a_new_browser() => await usual.RunAsync(output, async (lab, ct) =>
    {
        var example = await File.ReadAllTextAsync(Path.Combine(Path.GetDirectoryName(Lab.Script)!, "stacks/hello.yml"), ct);
        (await lab.ClusterWithInputAsync(lab.Managers[0], "token", ["secret", "create", "counter_token", "-"], ct)).OrThrow();
        (await lab.ClusterWithInputAsync(lab.Managers[0], example, ["stack", "deploy", "-c", "-", "hello"], ct)).OrThrow();
        using var place = await NamespaceThread.StartAsync("dashboard", lab.LanNamespace);
        await using var dashboard = await StartDashboardAsync(lab, place, ct);
        List<int> times = [];
        while (times.Count < 15)
        {
            await using var browser = await Browser.StartAsync(place, ct);
            await Task.Delay(TimeSpan.FromSeconds(3), TimeProvider.System, ct); // the browser is busy with its own start
            await browser.VisitAsync(dashboard.Greeting, "hello_", ct);
            times.Add(int.Parse(await browser.RunAsync(FirstPaint, ct), null));
        }

        output.WriteLine($"first paint (the example): {string.Join(", ", times.Order())} ms");
        (await lab.ClusterAsync(["stack", "rm", "hello"], ct)).OrThrow();
        await lab.RemoveSecretAsync("counter_token", ct);
    });

    [Fact]
    public async Task Stays_small_and_smooth_with_5000_changing_tasks() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        var manager = lab.Managers[0];
        using var place = await NamespaceThread.StartAsync("dashboard", lab.LanNamespace);
        await using var dashboard = await StartDashboardAsync(lab, place, ct);
        await using var browser = await Browser.StartAsync(place, ct);
        await LoadAsync("of 0 services");

        var services = Enumerable.Range(0, Services).Select(static number =>
            $$"""s{{number}}: {image: 'lab/web:1', deploy: {replicas: {{Replicas}}, placement: {constraints: [node.labels.a==b]} } }""");
        (await lab.ClusterWithInputAsync(
            manager, $"services: {{{string.Join(", ", services)}}}", ["stack", "deploy", "-d", "-c", "-", "many"], ct))
                .OrThrow();
        await LoadAsync("5,000 tasks");
        var files = int.Parse(await browser.RunAsync(FileBytes, ct), null);
        var state = await MeasureStateAsync(place, dashboard.Greeting, ct);
        output.WriteLine($"over the wire: {files} bytes of files, and {state} bytes of state");
        Assert.InRange(files + state, 1, MaxBytes);

        // The page itself replaces 50 tasks several times a second.
        await browser.RunAsync("""
            const {send} = await import('./actions.js');
            (async () => {
                for (let round = 0; !window.isMeasured; round++) {
                    await send('scale', {service: 'many_s0', replicas: round % 2 ? '500' : '450'});
                    await new Promise(done => setTimeout(done, 200));
                }
            })();
            """, ct);
        foreach (var link in new[] { "Overview", "Services", "many_s0" })
        {
            await browser.ClickAsync($"//a[starts-with(., '{link}')]", ct);
            output.WriteLine($"{link}: {await browser.RunAsync(Frames, ct)}");
        }

        await browser.RunAsync("window.isMeasured = true", ct);
        (await lab.ClusterAsync(["stack", "rm", "many"], ct)).OrThrow();

        async Task LoadAsync(string shown)
        {
            List<string> times = [];
            for (var load = 0; load < 5; load++)
            {
                await browser.VisitAsync(dashboard.Greeting, shown, ct);
                times.Add(await browser.RunAsync(FirstPaint, ct));
            }

            output.WriteLine($"first paint ({shown}): {string.Join(", ", times)} ms");
        }
    });

    private static async Task<RunningProgram> StartDashboardAsync(Lab lab, NamespaceThread place, CancellationToken ct)
    {
        var program = (await lab.ExecuteAsync(lab.Managers[0], ["which", "cluster"], ct)).OrThrow().Output;
        return await RunningProgram.StartAsync(
            place, program, ["--socket", $"{lab.RunDirectory}/{lab.Managers[0]}/clusterd.sock", "dashboard"], "http://", ct);
    }

    /// <summary>Returns the bytes of the live stream up to the end of its first state.</summary>
    private static async Task<long> MeasureStateAsync(NamespaceThread place, string address, CancellationToken ct)
    {
        using HttpClient client = new(place.CreateHttpHandler());
        client.DefaultRequestHeaders.Add("Accept-Encoding", "gzip");
        await using var live = await client.GetStreamAsync(new Uri(address + "live?tasks=columns"), ct);
        using MemoryStream received = new();
        var buffer = new byte[1 << 16];
        while (await live.ReadAsync(buffer, ct) is > 0 and var length)
        {
            received.Write(buffer, 0, length);
            using StreamReader unpacked = new(
                new GZipStream(new MemoryStream(received.ToArray()), CompressionMode.Decompress), Encoding.UTF8);
            if ((await unpacked.ReadToEndAsync(ct)).Split("event: state") is [_, var state]
                && state.Contains("\n\n", StringComparison.Ordinal)) return received.Length;
        }

        throw new InvalidOperationException("the live stream ended without a state");
    }
}
