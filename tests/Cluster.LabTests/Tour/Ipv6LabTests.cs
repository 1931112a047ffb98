using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tour;

/// <summary>A cluster of hosts that have only IPv6.</summary>
[Trait("Suite", "setup")]
public sealed class Ipv6LabTests(Ipv6LabFixture fixture, ITestOutputHelper output) : IClassFixture<Ipv6LabFixture>
{
    private const string Page = "cgi-bin/ready.cgi";

    [Fact]
    public Task A_site_responds_through_an_update_and_with_encrypted_traffic() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            foreach (string host in lab.Hosts)
                Assert.Empty(
                    (await lab.ExecuteAsync(host, ["ip", "-4", "address", "show", "eth0"], ct)).OrThrow().Output
                );

            await RunAsync(lab, "network create site", ct);
            const string create = "service create --network site --constraint node.hostname==";
            await RunAsync(lab, $"{create}w1 --name site --publish 8080:80 --route site.test,tls=off lab/web:1", ct);
            await RunAsync(lab, $"{create}m2 --name caller lab/web:1", ct);
            await RunAsync(lab, "service update --env-add VERSION=2 site", ct);
            await RunAsync(lab, "service logs site", ct);
            await AssertIgnoresTemporaryAddressAsync(lab, ct);
            await AssertHealthyAsync(lab, ct);

            await RunAsync(lab, "node update --encrypt-traffic --timeout 5m", ct);
            await lab.RebootAsync("w1", ct);
            await AssertHealthyAsync(lab, ct);
            await RunAsync(lab, "node update --encrypt-traffic=false --timeout 5m", ct);
            await lab.CheckAsync(ct);
            await PageTyping.CleanUpAsync(lab, ct);
        });

    private static async Task RunAsync(Lab lab, string command, CancellationToken ct) =>
        (await lab.ClusterAsync(command.Split(' '), ct)).OrThrow();

    /// <summary>The session of w1 then comes from an address that expires, and the other nodes must not send there.</summary>
    private static async Task AssertIgnoresTemporaryAddressAsync(Lab lab, CancellationToken ct)
    {
        string lasting = lab.HostInUrl("w1").Trim('[', ']');
        string script =
            "cd /proc/sys/net/ipv6/conf/eth0; echo 0 >accept_dad; echo 2 >use_tempaddr; "
            + $"ip address change {lasting}/64 dev eth0 nodad mngtmpaddr; "
            + "while ip address show eth0 tentative | grep -q inet6; do sleep 0.1; done";
        (await lab.ExecuteAsync("w1", ["sh", "-ec", script], ct)).OrThrow();
        await lab.KillDaemonAsync("w1", ct);
        await lab.StartAsync("w1", ct);
        string[] inspect = ["node", "inspect", "w1", "--format", "{{.Status.Addr}} {{.Status.DataPathAddr}}"];
        await Eventually.HoldsAsync(
            "w1 keeps its lasting address for overlay traffic",
            Eventually.Patience,
            async token =>
            {
                string said = (await lab.ClusterAsync(inspect, token)).OrThrow().Output.Trim();
                string[] addresses = said.Split(' ');
                return addresses[0] != lasting && addresses[1] == lasting ? null : said;
            },
            ct
        );
    }

    private static async Task AssertHealthyAsync(Lab lab, CancellationToken ct)
    {
        string[] curl = ["curl", "-fsS", "--max-time", "30", "-H", "Host: site.test"];
        foreach (string host in lab.Hosts.Select(lab.HostInUrl))
        {
            await AssertRespondsAsync(lab, "lan", [.. curl, $"http://{host}:8080/{Page}"], ct);
            await AssertRespondsAsync(lab, "lan", [.. curl, $"http://{host}/{Page}"], ct);
        }

        await AssertRespondsAsync(
            lab,
            "m1",
            ["cluster", "task", "exec", "caller.1", "wget", "-qO-", $"http://site/{Page}"],
            ct
        );
        await RunAsync(lab, "doctor --all", ct);
    }

    private static Task AssertRespondsAsync(Lab lab, string host, string[] command, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"{command[^1]} responds",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ExecuteAsync(host, command, token);
                return result is { ExitCode: 0, Output: "ready" } ? null : result.Output + result.Errors;
            },
            ct
        );
}
