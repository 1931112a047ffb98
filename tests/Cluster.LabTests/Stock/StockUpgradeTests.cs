using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stock;

/// <summary>A cluster of the last release, set up by hand as its manual said, is upgraded in one command.</summary>
[Collection(StockMachines.Collection)]
[Trait("Suite", "stock")]
public sealed class StockUpgradeTests(ITestOutputHelper output)
{
    private const string ReleasedFirewallRules = """
        ufw allow ssh
        ufw allow 2377/tcp
        ufw allow 4789:4792/udp
        ufw allow 8090/tcp
        for device in cluster0 cluster-mesh; do ufw route allow in on $device; ufw route allow out on $device; done
        ufw --force enable
        """;

    private const string Tasks = "cluster service ps --quiet --filter desired-state=running front back | sort";

    [Fact]
    public Task An_upgrade_keeps_the_tasks_and_their_data() => StockMachines.RunAsync(output, async (machines, ct) =>
        {
            await Task.WhenAll(InstallReleaseAsync(machines, 1, ct), InstallReleaseAsync(machines, 2, ct));
            await FormClusterAsync(machines, ct);
            string tasks = await machines.AsRootAsync(1, Tasks, ct);

            await machines.OperateAsync(
                $"""
                echo 'a passphrase for the backup' >passphrase
                cluster upgrade ssh://vm1 ssh://vm2 --package {StockMachines.Packages} --passphrase-file passphrase \
                    --timeout 20m {StockMachines.SudoPassword}
                """,
                ct
            );

            string version = await machines.OperateAsync("cluster --version", ct);
            string nodes = await machines.AsRootAsync(
                1,
                "cluster node ls --format '{{.Hostname}} {{.Status}} {{.EngineVersion}}' | sort",
                ct
            );
            Assert.Equal($"vm1 Ready {version}\nvm2 Ready {version}", nodes);
            Assert.Equal(tasks, await machines.AsRootAsync(1, Tasks, ct));
            Assert.Equal("kept", await machines.AsRootAsync(1, "cluster task exec back.1 cat /data/file", ct));
            await AssertServesAsync(machines, ct);
        });

    private static async Task InstallReleaseAsync(StockMachines machines, int machine, CancellationToken ct)
    {
        await machines.BootAsync(machine, "amd64", ct);
        await machines.OperateAsync($"ssh root@vm{machine} 'cat >/tmp/old.deb' <{StockMachines.ReleasedPackage}", ct);
        await machines.AsRootAsync(machine, "apt-get update -q; apt-get install -qy /tmp/old.deb", ct);
        await machines.AsRootAsync(machine, ReleasedFirewallRules, ct);
    }

    private static async Task FormClusterAsync(StockMachines machines, CancellationToken ct)
    {
        await machines.AsRootAsync(1, $"cluster node init --advertise-addr eth1 {StockMachines.SlowHeartbeat}", ct);
        string token = await machines.AsRootAsync(1, "cluster node join-token --quiet worker", ct);
        await machines.AsRootAsync(2, $"cluster node join --token {token} {StockMachines.AddressOf(1)}:2377", ct);
        await machines.OperateAsync($"ssh root@vm1 cluster image load <{StockMachines.WebImage}", ct);
        await machines.AsRootAsync(
            1,
            """
            cluster network create inner
            create() { cluster service create --quiet --name "$1" --hostname "$1" --network inner "${@:2}" lab/web:1; }
            create back --constraint node.hostname==vm2 --mount type=volume,source=files,target=/data
            create front --constraint node.hostname==vm1 --publish 8090:80
            cluster task exec back.1 sh -c 'echo kept >/data/file'
            """,
            ct
        );
        await AssertServesAsync(machines, ct);
    }

    private static async Task AssertServesAsync(StockMachines machines, CancellationToken ct)
    {
        string throughOtherNode = $"curl -fsS -m 60 http://{StockMachines.AddressOf(2)}:8090/";
        await machines.WaitForAsync(throughOtherNode, "front 192.168.77.254", ct);
        const string ByName = "ssh root@vm1 cluster task exec front.1 wget -qO- http://back/ | cut -d ' ' -f 1";
        await machines.WaitForAsync(ByName, "back", ct);
    }
}
