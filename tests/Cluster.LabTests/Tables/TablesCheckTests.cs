using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Tables;

/// <summary>The check that follows every test proves something only if it sees what is wrong.</summary>
[Collection(StackLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class TablesCheckTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const string Network = "looked-at", Service = "looked";

    /// <summary>Missing and surplus entries. The node itself would restore a route that is missing.</summary>
    private const string Damage = """
        inside="nsenter --net=$0"
        $inside bridge fdb delete "$($inside bridge fdb show dev tunnel | grep -m1 ' dst ' | cut -d' ' -f1)" dev tunnel self
        $inside ip neighbour replace 10.0.0.250 lladdr 02:42:0a:00:00:fa dev tunnel nud permanent
        ip route add 10.255.255.250 via 169.254.77.1 dev cluster-mesh onlink proto static
        nft add element ip cluster_tunnels cl_nodes '{ 10.99.0.99 }'
        """;

    [Fact]
    public async Task Finds_what_a_kernel_lacks_and_what_it_has_too_much() => await fixture.RunAsync(output, async (lab, ct) =>
    {
        string host = lab.Workers[0];
        (await lab.ClusterAsync(["network", "create", Network], ct)).OrThrow();
        string[] create = ["service", "create", "--name", Service, "--mode", "global", "--network", Network, "--publish", "8087:80"];
        (await lab.ClusterAsync([.. create, "lab/web:1"], ct)).OrThrow();
        await TablesCheck.RunAsync(lab, ct);

        string id = (await lab.ClusterAsync(["network", "inspect", "--format", "{{.Id}}", Network], ct)).OrThrow().Output;
        (await lab.ExecuteAsync(host, ["bash", "-ec", Damage, $"{lab.RunDirectory}/{host}/networks/{id}"], ct)).OrThrow();

        Assert.Collection(
            await TablesCheck.CompareAsync(lab, ct),
            row => Assert.StartsWith($"{host} lacks networks/{id}: tunnel: 10.", row, StringComparison.Ordinal),
            row => Assert.Equal($"{host} should not have networks/{id}: neighbour: 10.0.0.250", row),
            row => Assert.StartsWith($"{host} should not have node: route: 10.255.255.250", row, StringComparison.Ordinal),
            row => Assert.Equal($"{host} should not have node: rules ip cluster_tunnels nodes: 10.99.0.99", row));
        (await lab.ClusterAsync(host, ["network", "verify"], ct)).OrThrow();
        Assert.Empty(await TablesCheck.CompareAsync(lab, ct));

        (await lab.ClusterAsync(["service", "rm", "--wait", Service], ct)).OrThrow();
        (await lab.ClusterAsync(["network", "rm", Network], ct)).OrThrow();
    });
}
