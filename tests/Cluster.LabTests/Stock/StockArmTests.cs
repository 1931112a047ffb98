using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Stock;

/// <summary>An arm64 machine joins an amd64 one that has firewalld.</summary>
[Collection(StockMachines.Collection)]
[Trait("Suite", "stock")]
public sealed class StockArmTests(ITestOutputHelper output)
{
    /// <summary>An image for the machine's own architecture, whose page names that architecture.</summary>
    private const string BuildImage = """
        cd "$(mktemp -d)"
        cp /usr/bin/busybox .
        cat >Dockerfile <<'TEXT'
        FROM scratch
        COPY busybox /busybox
        RUN ["/busybox", "sh", "-c", "/busybox mkdir /www && /busybox uname -m >/www/index.html"]
        CMD ["/busybox", "httpd", "-f", "-h", "/www"]
        TEXT
        cluster image build --tag machine:1 .
        """;

    [Fact]
    public Task An_arm64_node_joins_and_serves_its_image_on_a_published_port() =>
        StockMachines.RunAsync(output, async (machines, ct) =>
        {
            await Task.WhenAll(machines.BootAsync(1, "amd64", ct), machines.BootAsync(2, "arm64", ct));
            await machines.AsRootAsync(1, "apt-get update -q; apt-get install -qy firewalld", ct);
            await machines.WaitForAsync("ssh root@vm1 firewall-cmd --state", "running", ct);
            await machines.OperateAsync(
                $"""
                cluster node init ssh://vm1 {StockMachines.SlowHeartbeat} \
                    --package {StockMachines.Packages} {StockMachines.SudoPassword}
                cluster node add ssh://vm2 --package {StockMachines.Packages} {StockMachines.SudoPassword}
                """,
                ct
            );
            await machines.AsRootAsync(2, BuildImage, ct);

            // No constraint: the image's platform alone must keep both tasks off the amd64 node.
            await machines.OperateAsync(
                """
                ssh root@vm2 cluster image save machine:1 | cluster image load
                cluster service create --quiet --name machine --replicas 2 --init --publish 8090:80 machine:1
                """,
                ct
            );

            Assert.Equal(
                "vm2\nvm2",
                await machines.OperateAsync("cluster service ps machine --format '{{.Node}}'", ct)
            );
            await machines.WaitForAsync($"curl -fsS -m 60 http://{StockMachines.AddressOf(2)}:8090/", "aarch64", ct);
            await machines.WaitForAsync($"curl -fsS -m 60 http://{StockMachines.AddressOf(1)}:8090/", "aarch64", ct);
        });
}
