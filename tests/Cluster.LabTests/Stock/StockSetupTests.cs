using Cluster.LabTests.Tour;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stock;

/// <summary>Three stock machines with ufw, one of them with Docker, become a cluster in one command.</summary>
[Collection(StockMachines.Collection)]
[Trait("Suite", "stock")]
public sealed class StockSetupTests(ITestOutputHelper output)
{
    private const string Nodes = "cluster node ls --format '{{.Hostname}} {{.Status}} {{.Availability}}' | sort";
    private const string AllReady = "vm1 Ready Active\nvm2 Ready Active\nvm3 Ready Active";
    private const string BootId = "cat /proc/sys/kernel/random/boot_id";

    private const int WithDocker = 3;

    private static readonly int[] All = [1, 2, 3];

    [Fact]
    public Task The_cluster_runs_the_quick_start_and_survives_a_reboot() =>
        StockMachines.RunAsync(output, async (machines, ct) =>
        {
            await PrepareHostsAsync(machines, ct);
            await SetUpAsync(machines, ct);
            await RunQuickStartAsync(machines, ct);
            await DeploySiteAsync(machines, ct);
            await AssertConfinedAsync(machines, ct);
            await AssertSiteAnswersEverywhereAsync(machines, ct);
            await RebootAsync(machines, ct);
            await AssertSiteAnswersEverywhereAsync(machines, ct);
            await AssertHealthyAsync(machines, ct);
        });

    private static async Task PrepareHostsAsync(StockMachines machines, CancellationToken ct)
    {
        await Task.WhenAll(All.Select(machine => machines.BootAsync(machine, "amd64", ct)));
        await Task.WhenAll(
            All.Select(machine => machines.AsRootAsync(machine, "ufw allow ssh; ufw --force enable", ct))
        );

        const string InstallDocker = "apt-get update -q; apt-get install -qy docker.io; systemctl is-active docker";
        await machines.AsRootAsync(WithDocker, InstallDocker, ct);
    }

    private static async Task SetUpAsync(StockMachines machines, CancellationToken ct)
    {
        await machines.OperateAsync(
            $"""
            cluster node init ssh://vm1 ssh://vm2 ssh://vm3 {StockMachines.SlowHeartbeat} \
                --package {StockMachines.Packages} {StockMachines.SudoPassword}
            cluster image load --input {StockMachines.WebImage}
            """,
            ct
        );

        Assert.Equal(AllReady, await machines.OperateAsync(Nodes, ct));
        string roles = await machines.OperateAsync("cluster node ls --format '{{.ManagerStatus}}' | sort", ct);
        Assert.Equal("Leader\nReachable\nReachable", roles);
        Assert.StartsWith("Status: active", await machines.AsRootAsync(1, "ufw status", ct), StringComparison.Ordinal);
        await AssertHealthyAsync(machines, ct);
    }

    /// <summary>The machines reach no time server, and are slow. Only these two warnings are allowed.</summary>
    private static Task AssertHealthyAsync(StockMachines machines, CancellationToken ct)
    {
        const string OtherFindings = """
            cluster doctor --all | sed -E '/clock is not synchronized|did not finish within|^  Fix: |^0 failures/d'
            """;
        return machines.WaitForAsync(OtherFindings, "", ct);
    }

    private static async Task RunQuickStartAsync(StockMachines machines, CancellationToken ct)
    {
        IEnumerable<string> commands = PageCommands.Read("docs/quickstart.md").Select(static typed => typed.Command);

        string printed = await machines.AsRootAsync(1, string.Join('\n', ["set -x", .. commands]), ct);

        Assert.Contains("TaskTemplate.ContainerSpec.Env: + COLOUR=blue", printed, StringComparison.Ordinal);
        Assert.Contains("shop_front.2", printed, StringComparison.Ordinal);
    }

    private static async Task DeploySiteAsync(StockMachines machines, CancellationToken ct) =>
        await machines.OperateAsync(
            """
            cluster service create --quiet --name site --hostname site --publish 8090:80 --route site.test,tls=off lab/web:1
            """,
            ct
        );

    private static async Task AssertConfinedAsync(StockMachines machines, CancellationToken ct)
    {
        string profile = await machines.OperateAsync("cluster task exec site.1 cat /proc/1/attr/current", ct);
        Assert.Equal("cluster-default (enforce)", profile);
    }

    /// <summary>The site has one task, so two of the three nodes must forward.</summary>
    private static async Task AssertSiteAnswersEverywhereAsync(StockMachines machines, CancellationToken ct)
    {
        foreach (string address in All.Select(StockMachines.AddressOf))
        {
            await machines.WaitForAsync($"curl -fsS -m 60 http://{address}:8090/", "site 192.168.77.254", ct);
            string route = $"curl -fsS -m 60 -H 'Host: site.test' http://{address}/ | cut -d ' ' -f 1";
            await machines.WaitForAsync(route, "site", ct);
        }
    }

    /// <summary>This host has both ufw and Docker, which load their rules again at each boot.</summary>
    private static async Task RebootAsync(StockMachines machines, CancellationToken ct)
    {
        string before = await machines.AsRootAsync(WithDocker, BootId, ct);

        string reboot = $"cluster node reboot vm{WithDocker} --timeout 20m {StockMachines.SudoPassword}";
        await machines.OperateAsync(reboot, ct);

        Assert.NotEqual(before, await machines.AsRootAsync(WithDocker, BootId, ct));
        await machines.WaitForAsync($"ssh root@vm{WithDocker} systemctl is-active docker", "active", ct);
        Assert.Equal(AllReady, await machines.OperateAsync(Nodes, ct));
    }
}
