using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Disorder;

/// <summary>A database keeps all that it has acknowledged, whatever people and accidents do to the cluster, in an order that a seed gives.</summary>
[Collection(QuorumLabCollection.Name)]
[Trait("Suite", "cluster")]
[Trait("Suite", "long")]
public sealed class CountedWritesTests(QuorumLabFixture fixture, ITestOutputHelper output)
{
    private const int RoundsBetweenLooks = 10, MostWritesBetween = 10;

    private static readonly TimeSpan LimitOfRound = TimeSpan.FromSeconds(40);

    /// <summary>300 rounds take about ten minutes.</summary>
    [Fact]
    public async Task No_acknowledged_write_is_missing_while_the_disk_of_its_node_lives()
    {
        int rounds = Repetitions.Of("LAB_DATABASE_ROUNDS", 10), seed = Repetitions.Seed();
        output.WriteLine($"seed {seed.ToString(CultureInfo.InvariantCulture)}");
        await fixture.RunAsync(output, async (lab, ct) =>
        {
            Ledger ledger = new(lab);
            await ledger.CreateAsync(ct);
            using CancellationTokenSource enough = CancellationTokenSource.CreateLinkedTokenSource(ct);
            Task writing = ledger.WriteAsync(enough.Token);
            Random random = new(seed);
            DatabaseTroubles troubles = new(lab, random, output.WriteLine);
            for (int round = 1; round <= rounds; round++)
            {
                await troubles.BefallAsync(ct);
                await ledger.GoesOnAsync(random.Next(MostWritesBetween), ct); // none: the next trouble meets this one
                if (round % RoundsBetweenLooks != 0 && round != rounds) continue;
                await troubles.MendAllAsync(ct);
                await ledger.HasAllAsync(ct);
                output.WriteLine($"after round {round}: {ledger.Acknowledged} writes, none is missing");
            }

            await enough.CancelAsync();
            await writing;
            await ledger.HasAllAsync(ct);
            await QuorumState.IsWholeAsync(lab, ct);
            await troubles.RemoveAsync(ct);
        }, (rounds + RoundsBetweenLooks) * LimitOfRound);
    }
}
