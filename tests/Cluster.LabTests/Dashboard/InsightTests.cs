using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Dashboard;

/// <summary>The page shows the request path, timeline and metrics that real nodes report.</summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class InsightTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Service = "traced";

    [Fact]
    public async Task Shows_a_way_a_timeline_and_figures() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string[] create =
            ["service", "create", "--name", Service, "--replicas", "2", "--publish", "8097:80", "lab/web:1"];
        (await lab.ClusterAsync(create, ct)).OrThrow();
        var id = (await lab.ClusterAsync(["service", "inspect", "--format", "{{.ID}}", Service], ct)).OrThrow()
            .Output.Trim();
        var manager = lab.Managers[0];
        var program = (await lab.ExecuteAsync(manager, ["which", "cluster"], ct)).OrThrow().Output;
        using var place = await NamespaceThread.StartAsync("insight", lab.LanNamespace);
        await using var dashboard = await RunningProgram.StartAsync(
            place, program, ["--socket", $"{lab.RunDirectory}/{manager}/clusterd.sock", "dashboard"], "http://", ct);
        await using var browser = await Browser.StartAsync(place, ct);
        await browser.VisitAsync($"{dashboard.Greeting}#/services/{id}/way", "Request path", ct);
        await browser.ShowsAsync($"{Service}.1", ct);
        await browser.ShowsAsync($"{Service}.2", ct);
        await browser.ShowsAsync("50 %", ct);
        await browser.ClickAsync("//request-way//a[starts-with(@href, '#/tasks/')]", ct);
        await browser.ShowsAsync("Accepted by the node", ct);
        await browser.ShowsAsync("Running", ct);
        await browser.ShowsAsync("iB used", ct);
        await browser.ClickAsync($"//nav/a[.='{Service}']", ct);
        await browser.HasAsync("//td[@data-name='Memory'][contains(., 'iB')]", ct);
        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
    }, more: TimeSpan.FromMinutes(10));
}
