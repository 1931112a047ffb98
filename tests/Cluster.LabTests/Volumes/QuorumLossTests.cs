using Cluster.LabTests.Labs;
using Cluster.Model.Volumes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

[Collection(ManualLabCollection.Name)]
[Trait("Suite", "cluster")]
public sealed class QuorumLossTests(SmallLabFixture fixture, ITestOutputHelper output)
{
    private const string Manager = "m1";
    private const string StartTime = "select pg_postmaster_start_time()";

    [Fact]
    public Task A_replicated_database_keeps_running_while_the_only_manager_is_off() =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            CopiedDatabase database = new(lab);
            await database.ClusterAsync(ct, "node", "update", "--availability", "pause", Manager);
            await database.CreateAsync(ReplicaChecks.Copies, ct);
            await database.ExplainsAsync(ReplicaChecks.HasCopy, ct);
            await database.ClusterAsync(ct, "node", "update", "--availability", "active", Manager);
            string startedAt = Assert.Single(await database.AskAsync(StartTime, ct));

            // Without promises, both the agent and the watchdog would stop the database in this time.
            await lab.KillAllAsync(Manager, ct);
            await Task.Delay(VolumeLease.KillAfter + (2 * VolumeLease.Period), TimeProvider.System, ct);
            await lab.RebootAsync(Manager, ct);
            await Eventually.HoldsAsync(
                "the manager reaches both nodes of the volume",
                Eventually.Patience,
                async token =>
                {
                    CommandResult verified = await lab.ClusterAsync(["volume", "verify", CopiedDatabase.Name], token);
                    return verified.ExitCode == 0 ? null : verified.Output + verified.Errors;
                },
                ct
            );

            Assert.Equal(startedAt, Assert.Single(await database.AskAsync(StartTime, ct)));
            await database.RemoveAsync(ct);
        });
}
