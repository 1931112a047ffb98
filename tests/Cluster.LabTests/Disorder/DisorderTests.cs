using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Disorder;

/// <summary>
/// Whatever befalls the cluster, and in whatever order: afterwards every replica reaches every other, and no kernel has too much or too little.
/// </summary>
[Collection(QuorumLabCollection.Name)]
[Trait("Suite", "cluster")]
[Trait("Suite", "long")]
public sealed class DisorderTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private static readonly TimeSpan LimitOfOrder = TimeSpan.FromMinutes(8);

    [Fact]
    public Task Every_replica_reaches_every_other_after_troubles_in_any_order() => RunAsync(fixture, output, Repetitions.Of("LAB_ORDERS", 1));

    internal static async Task RunAsync(LabFixture fixture, ITestOutputHelper output, int orders)
    {
        int seed = Repetitions.Seed();
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            Troubles troubles = new(lab, output.WriteLine);
            Replicas replicas = new(lab);
            await troubles.MakeNetworkAsync(ct);
            for (int order = 0; order <= orders; order++)
            {
                if (order > 0) await troubles.BefallAsync(seed + order - 1, ct);
                await replicas.ReachEachOtherAsync(5, ct);
                await lab.CheckAsync(ct);
                await Task.WhenAll(lab.Hosts.Select(host => HasNothingToMendAsync(lab, host, ct)));
            }

            await troubles.RemoveNetworkAsync(ct);
        }, (orders + 1) * LimitOfOrder);
    }

    /// <summary>What is the same on every host, and in no other comparison.</summary>
    private static async Task HasNothingToMendAsync(Lab lab, string host, CancellationToken ct) =>
        Assert.StartsWith(
            "No differences found", (await lab.ExecuteAsync(host, ["cluster", "network", "verify"], ct)).OrThrow().Output, StringComparison.Ordinal);
}
