using Cluster.LabTests.Labs;
using Cluster.LabTests.Network.Hosts;
using Cluster.LabTests.Stacks;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Dashboard;

/// <summary>
/// Somebody types <c>deploy/lab up</c> and opens what it prints in the browser of the same machine, which is on none of the lab's networks.
/// </summary>
[Collection(ClientLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class PrintedAddressTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    [Fact]
    public async Task Open_in_a_browser_of_this_machine() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        var printed = await lab.UpAsync([], ct); // with the stack
        output.WriteLine(printed.Output);
        using var machine = await NamespaceThread.StartAsync("browser", "/proc/self/ns/net");
        await using (var browser = await Browser.StartAsync(machine, ct))
        {
            await browser.VisitAsync(AddressOf("Page", printed), "Visit", ct);
            await browser.VisitAsync(AddressOf("Dashboard", printed), DashboardTests.EverythingRuns, ct);

            await using var dashboard = await RunningProgram.StartAsync(
                machine, Lab.Script, ["--name", lab.Name, "exec", lab.Managers[0], "cluster", "dashboard"], "http://", ct);
            var named = dashboard.Greeting.Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
            await browser.VisitAsync(named, DashboardTests.EverythingRuns, ct);
        }

        await new HelloStack(lab).RemoveAsync(ct);
    });

    private static string AddressOf(string title, CommandResult printed) =>
        printed.Lines.Single(line => line.StartsWith($"{title}:", StringComparison.Ordinal)).Split(' ')[^1];
}
