using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Cluster.LabTests.Canaries;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Routes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>Updates a site in every way while visitors send requests and hold WebSockets, through all nodes.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "long")]
public sealed class CarefulReleaseTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "careful", Site = "http://careful.test";
    private const int Rate = 100, DrainSeconds = 5;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(4);

    [Fact]
    public async Task Bad_versions_are_taken_back_and_good_ones_lose_nothing() =>
        await fixture.RunAsync(output, async (lab, ct) =>
    {
        (await lab.ClusterAsync(
            [
                "service", "create", "--name", Service, "--replicas", "3", "--drain", $"{DrainSeconds}s",
                "--route", "careful.test", "--route", "careful.test/socket,port=81", "--env", "VERSION=first",
                "--entrypoint", "/bin/sh", "lab/nginx:1", "-c", VersionedSite.Script,
            ],
            ct)).OrThrow();
        using var lan = await NamespaceThread.StartAsync("visitors", lab.LanNamespace);
        HttpClient[] visitors = [.. lab.Hosts.Select(host => SiteVisitor.Create(lan, host, root: ""))];
        foreach (var visitor in visitors) await visitor.GetsAsync(Site, ["200"], ct);

        // The default pause of 5 minutes is never over: the figures end the update.
        var (answers, result) = await UnderLoadAsync(visitors, () => UpdateAsync(
            lab, "bad", ["--env-add", "FAILS=yes", "--update-strategy", "canary"], ct));
        Assert.Contains("rolled back: the new tasks failed", result.Errors, StringComparison.Ordinal);
        Answer[] met = [.. answers.Where(answer => answer.Text.EndsWith(" bad", StringComparison.Ordinal))];
        var (first, last) = (met.Min(answer => answer.At), met.Max(answer => answer.At));
        int meanwhile = answers.Count(answer => answer.At >= first && answer.At <= last);
        output.WriteLine($"the bad canary got {met.Length} of {meanwhile} requests while it had traffic");
        Assert.InRange((double)met.Length / meanwhile, 0.03, 0.08);
        Assert.DoesNotContain(answers.Except(met), answer => !answer.IsGood);

        (_, result) = await UnderLoadAsync(visitors, () => UpdateAsync(
            lab, "bad", ["--env-add", "FAILS=yes", "--update-strategy", "blue-green"], ct));
        Assert.Contains("rolled back: the new tasks failed", result.Errors, StringComparison.Ordinal);
        output.WriteLine((await lab.ClusterAsync(["service", "history", Service], ct)).Output);

        await ReleaseAsync(visitors, "rolling", () => UpdateAsync(lab, "rolling", [], ct), ct);
        await ReleaseAsync(visitors, "green", () => UpdateAsync(
            lab, "green", ["--update-strategy", "blue-green", "--update-pause", "10s"], ct), ct);
        await ReleaseAsync(visitors, "canary", async () =>
        {
            (await UpdateAsync(
                lab, "canary", ["--update-strategy", "canary", "--update-pause", "15s", "-d"], ct)).OrThrow();
            await ShowsAsync(lab, "get 5% of the requests", ct);
            output.WriteLine((await lab.ClusterAsync(["service", "ps", Service], ct)).Output);
            output.WriteLine((await lab.ClusterAsync(["explain", Service], ct)).Output);
            await lab.KillDaemonAsync("m1", ct);
            await ShowsAsync(lab, "get 25% of the requests", ct);
            await lab.StartAsync("m1", ct);
            return await ShowsAsync(lab, "update completed", ct);
        }, ct);

        (await lab.ClusterAsync("m2", ["service", "rm", Service], ct)).OrThrow();
    }, more: Limit);

    private static Task<CommandResult> UpdateAsync(Lab lab, string version, string[] flags, CancellationToken ct) =>
        lab.ClusterAsync(["service", "update", "--env-add", $"VERSION={version}", .. flags, Service], ct);

    private static async Task<CommandResult> ShowsAsync(Lab lab, string text, CancellationToken ct)
    {
        CommandResult? shown = null;
        await Eventually.HoldsAsync($"the service shows '{text}'", Limit, async token =>
            (shown = await lab.ClusterAsync("m2", ["service", "inspect", "--pretty", Service], token))
                .Output.Contains(text, StringComparison.Ordinal) ? null : shown.Output + shown.Errors, ct);
        return shown!;
    }

    /// <summary>No request fails, and each WebSocket lasts for the drain time after its task's last request.</summary>
    private async Task ReleaseAsync(
        HttpClient[] visitors, string version, Func<Task<CommandResult>> update, CancellationToken ct)
    {
        List<Task<(string Task, DateTimeOffset CutAt)>> sockets = [];
        foreach (var visitor in visitors.Concat(visitors)) sockets.Add(EchoAsync(await UpgradeAsync(visitor, ct), ct));
        var (answers, result) = await UnderLoadAsync(visitors, update);
        result.OrThrow();
        Assert.Empty(answers.Where(answer => !answer.IsGood).CountBy(answer => answer.Text));
        foreach (var visitor in visitors)
            Assert.EndsWith($" {version}", await visitor.VisitAsync(Site, ct), StringComparison.Ordinal);
        foreach (var (task, cutAt) in await Task.WhenAll(sockets))
        {
            var kept = cutAt - answers.Where(answer => answer.Text.Contains(task, StringComparison.Ordinal))
                .Max(answer => answer.At);
            output.WriteLine(
                $"{version}: a WebSocket to {task} lasted {kept.TotalSeconds:0.0} s after the task's last request");

            // The proxies hear of a stop a moment after the task's own node.
            Assert.True(kept.TotalSeconds > DrainSeconds - 1, $"a WebSocket to {task} was cut after {kept}");
        }
    }

    private static async Task<HttpResponseMessage> UpgradeAsync(HttpClient visitor, CancellationToken ct)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, $"{Site}/socket");
        request.Headers.Add("Connection", "Upgrade");
        request.Headers.Add("Upgrade", "websocket");
        request.Headers.Add("Sec-WebSocket-Version", "13");
        request.Headers.Add("Sec-WebSocket-Key", Convert.ToBase64String(new byte[16]));
        var response = await visitor.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, ct);
        Assert.Equal(HttpStatusCode.SwitchingProtocols, response.StatusCode);
        return response;
    }

    /// <summary>Returns the socket's task, and the time of its last echo.</summary>
    private static async Task<(string Task, DateTimeOffset CutAt)> EchoAsync(
        HttpResponseMessage upgraded, CancellationToken ct)
    {
        using var response = upgraded;
        await using var stream = await response.Content.ReadAsStreamAsync(ct);
        var (ping, last) = (new byte[1], TimeProvider.System.GetUtcNow());
        try
        {
            while (true)
            {
                await stream.WriteAsync(ping, ct);
                await stream.ReadExactlyAsync(ping, ct);
                last = TimeProvider.System.GetUtcNow();
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, ct);
            }
        }
        catch (IOException)
        {
            return (response.Headers.GetValues("Task").Single(), last);
        }
    }

    /// <summary>The requests are POSTs, which the proxy does not repeat once it has sent them.</summary>
    private async Task<(Answer[] Answers, CommandResult Result)> UnderLoadAsync(
        HttpClient[] visitors, Func<Task<CommandResult>> update)
    {
        ConcurrentBag<Answer> answers = [];
        List<Task> open = [];
        var (began, count) = (TimeProvider.System.GetTimestamp(), 0);
        var updating = Task.Run(update);
        while (!updating.IsCompleted)
        {
            for (var due = Rate * TimeProvider.System.GetElapsedTime(began).TotalSeconds; count < due; count++)
                open.Add(PostAsync(visitors[count % visitors.Length]));
            open.RemoveAll(request => request.IsCompletedSuccessfully);
            await Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, CancellationToken.None);
        }

        await Task.WhenAll(open);
        var result = await updating;
        output.WriteLine($"{result.Command}\n{result.Errors}\n{count} requests in "
            + $"{TimeProvider.System.GetElapsedTime(began).TotalSeconds:0} s, "
            + $"{answers.Count(one => !one.IsGood)} failed");
        return ([.. answers], result);

        async Task PostAsync(HttpClient visitor)
        {
            var at = TimeProvider.System.GetUtcNow();
            try
            {
                using StringContent body = new("order", Encoding.UTF8);
                using var response = await visitor.PostAsync(Site, body, CancellationToken.None);
                var text = await response.Content.ReadAsStringAsync(CancellationToken.None);
                answers.Add(new(at, response.IsSuccessStatusCode, text));
            }
            catch (HttpRequestException e)
            {
                answers.Add(new(at, IsGood: false, e.GetBaseException().Message));
            }
        }
    }

    private sealed record Answer(DateTimeOffset At, bool IsGood, string Text);
}
