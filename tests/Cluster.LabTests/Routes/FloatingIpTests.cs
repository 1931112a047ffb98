using System.Text;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Routes;

/// <summary>The stack deploy/stacks/floating-ip with Debian's keepalived, in front of a site with one task.</summary>
[Collection(RouteLabCollection.Name)]
[Trait("Suite", "clients")]
public sealed class FloatingIpTests(RouteLabFixture fixture, ITestOutputHelper output)
{
    private const string Address = "10.99.0.100";

    [Fact]
    public Task The_address_leaves_a_node_that_is_cut_off_from_the_tasks_or_from_the_network() =>
        fixture.RunAsync(output, RunAsync);

    private static async Task RunAsync(Lab lab, CancellationToken ct)
    {
        string image = Environment.GetEnvironmentVariable("CLUSTER_TEST_KEEPALIVED_IMAGE")
            ?? throw new InvalidOperationException("CLUSTER_TEST_KEEPALIVED_IMAGE is not set: run deploy/test");
        LabStack stack = new(lab, "floating", ct);
        await stack.RunAsync($"image load -i {image}");
        await stack.RunAsync("route config --health-port 8081");
        await stack.RunAsync(
            "service create -d --name floated --constraint node.hostname==m1 --route floated.test,tls=off lab/web:1"
        );

        await DeployAsync(peers: "");
        string first = await FindHolderAsync(lab, lab.Hosts, ct);
        await DropAsync($"oifname {first} udp dport 4789");
        await stack.BecomesAsync("the health port", "the node cannot reach the tasks of most other nodes", async () =>
            (await lab.FetchAsync(first, 8081, ct)).Output.Trim()
        );
        await stack.BecomesAsync("the holder", first == "m2" ? "m3" : "m2", () => FindHolderAsync(lab, lab.Hosts, ct));
        await RepairAsync();
        await stack.BecomesAsync("the health port", "ok", async () =>
            (await lab.FetchAsync(first, 8081, ct)).Output.Trim()
        );
        await RemoveAsync();

        await DropAsync("ip daddr 224.0.0.18");
        await DeployAsync(peers: $"{Lab.AddressOf("m2")},{Lab.AddressOf("m3")}");
        string second = await FindHolderAsync(lab, lab.Hosts, ct);
        await lab.CutAsync(second, ct);
        await FindHolderAsync(lab, [.. lab.Hosts.Except([second])], ct);
        await lab.HealAsync(second, ct);
        await FindHolderAsync(lab, lab.Hosts, ct);
        await RepairAsync();

        await Quorum.QuorumState.IsWholeAsync(lab, ct);
        await RemoveAsync();
        await stack.RunAsync("service rm --wait floated");
        await stack.RunAsync("route config --health-port off");

        async Task DeployAsync(string peers)
        {
            string variables =
                $"KEEPALIVED_IMAGE=lab/keepalived:1 FLOATING_IP={Address} FLOATING_NODES=node.hostname!=m1 VRRP_PEERS={peers}";
            string[] deploy = ["cluster", "stack", "deploy", "-c", Lab.StackFile("floating-ip/stack.yml"), stack.Name];
            (await lab.ExecuteAsync("m1", ["env", .. variables.Split(' '), .. deploy], ct)).OrThrow();
        }

        async Task RemoveAsync()
        {
            await stack.RemoveAsync();
            await stack.BecomesAsync("the holder", "", async () =>
                string.Join(' ', await ListHoldersAsync(lab, lab.Hosts, ct))
            );
        }

        async Task DropAsync(string match)
        {
            string rules =
                $"table bridge floating {{ chain pass {{ type filter hook forward priority 0; {match} drop; }}; }}\n";
            (await lab.ExecuteAsync("lan", ["nft", "-f", "-"], Encoding.ASCII.GetBytes(rules), ct)).OrThrow();
        }

        async Task RepairAsync() =>
            (await lab.ExecuteAsync("lan", ["nft", "delete table bridge floating"], ct)).OrThrow();
    }

    /// <summary>Waits until exactly one of the hosts has the address, and the site responds there.</summary>
    private static async Task<string> FindHolderAsync(Lab lab, IReadOnlyList<string> hosts, CancellationToken ct)
    {
        string[] curl = $"curl -fsS -m 2 --noproxy * -H Host:floated.test http://{Address}/cgi-bin/ready.cgi".Split(
            ' '
        );
        List<string> holders = [];
        await Eventually.HoldsAsync(
            $"one node serves the site at {Address}",
            Eventually.Patience,
            async token =>
            {
                CommandResult page = await lab.ExecuteAsync("lan", curl, token);
                holders = await ListHoldersAsync(lab, hosts, token);
                return holders.Count == 1 && page.ExitCode == 0
                    ? null
                    : $"held by [{string.Join(' ', holders)}] {page.Errors}";
            },
            ct
        );
        return holders[0];
    }

    private static async Task<List<string>> ListHoldersAsync(Lab lab, IReadOnlyList<string> hosts, CancellationToken ct)
    {
        List<string> holders = [];
        foreach (string host in hosts)
        {
            CommandResult shown = await lab.ExecuteAsync(host, ["ip", "-o", "address", "show", "to", Address], ct);
            if (shown.OrThrow().Output.Length > 0)
            {
                holders.Add(host);
            }
        }

        return holders;
    }
}
