using System.Globalization;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stacks;

/// <summary>What was asked of a network when it was created, as its containers find it.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class InternalNetworkTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const string Network = "vaults", Service = "vault", Beside = "beside", Page = "cgi-bin/ready.cgi";
    private const int Port = 8090;
    private static readonly TimeSpan Limit = Eventually.Patience;

    [Fact]
    public async Task Containers_get_addresses_of_the_range_and_answer_but_never_call_out() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string[] network = ["--internal", "--subnet", "10.77.0.0/24", "--ip-range", "10.77.0.64/29", "--gateway", "10.77.0.65", "--opt", "mtu=1300"];
        (await lab.ClusterAsync(["network", "create", .. network, Network], ct)).OrThrow();
        string[] flags = ["--replicas", "3", "--publish", string.Create(CultureInfo.InvariantCulture, $"{Port}:80"), "--network", Network];
        (await lab.ClusterAsync(["service", "create", "--name", Service, .. flags, "lab/web:1"], ct)).OrThrow();
        (await lab.ClusterAsync(["service", "create", "--name", Beside, "lab/web:1"], ct)).OrThrow();

        var vaults = await ContainersAsync(lab, Service, ct);
        var beside = Assert.Single(await ContainersAsync(lab, Beside, ct));
        var addresses = new List<string>();
        foreach (var vault in vaults)
        {
            var device = (await InsideAsync(vault, "--net", ["ip", "-o", "address", "show", "dev", "eth1"], ct)).OrThrow().Output;
            addresses.Add(device.Split("inet ")[1].Split('/')[0]);
            Assert.Contains("mtu 1300 ", (await InsideAsync(vault, "--net", ["ip", "link", "show", "dev", "eth1"], ct)).OrThrow().Output);
        }

        // Its first address is the service's own, and the second the gateway's.
        Assert.Equal(["10.77.0.66", "10.77.0.67", "10.77.0.68"], addresses.Order(StringComparer.Ordinal));
        foreach (var vault in vaults)
        {
            foreach (var name in addresses.Append(Service))
            {
                await ReachesAsync(vault, name, ct);
            }
        }

        foreach (var host in lab.Hosts)
        {
            var url = string.Create(CultureInfo.InvariantCulture, $"{Lab.AddressOf(host)}:{Port}");
            await Eventually.HoldsAsync($"{host} has the page", Limit, async token =>
            {
                var page = await lab.FetchAsync(host, Port, token);
                return page.ExitCode == 0 ? null : page.Errors;
            }, ct);
            await ReachesAsync(beside, url, ct);
            var refused = await FetchAsync(vaults[0], url, ct);
            Assert.True(refused.Errors.Contains("No route to host", StringComparison.Ordinal), $"{host}: {refused.Output}{refused.Errors}");
        }

        Assert.Contains("bad address", (await FetchAsync(vaults[0], "example.com", ct)).Errors);
        (await lab.ClusterAsync(["service", "rm", Service, Beside], ct)).OrThrow();
        await Eventually.HoldsAsync("nothing uses the network", Limit, async token =>
        {
            var removed = await lab.ClusterAsync(["network", "rm", Network], token);
            return removed.ExitCode == 0 ? null : removed.Errors;
        }, ct);
    });

    private static async Task<List<ContainerRow>> ContainersAsync(Lab lab, string service, CancellationToken ct)
    {
        var tasks = await lab.TasksAsync(service, ct);
        return [.. (await lab.ContainersAsync(ct)).Where(container => tasks.Any(task => task.IsRunning && task.Id == container.Id))];
    }

    private static async Task ReachesAsync(ContainerRow container, string name, CancellationToken ct) =>
        await Eventually.HoldsAsync($"{container} reaches {name}", Limit, async token =>
        {
            var answer = await FetchAsync(container, name, token);
            return answer.Output == "ready" ? null : answer.Output + answer.Errors;
        }, ct);

    private static async Task<CommandResult> FetchAsync(ContainerRow container, string name, CancellationToken ct) =>
        await InsideAsync(container, "--all", ["timeout", "30", "wget", "-q", "-O", "-", $"http://{name}/{Page}"], ct);

    private static async Task<CommandResult> InsideAsync(ContainerRow container, string namespaces, string[] command, CancellationToken ct) =>
        await Command.RunAsync(
            "nsenter", ["--target", container.ProcessId.ToString(CultureInfo.InvariantCulture), namespaces, .. command], ct);
}
