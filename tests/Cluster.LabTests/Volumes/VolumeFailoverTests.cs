using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>Postgres under steady writes loses its node, by a drain or by a power cut.</summary>
[Collection(VolumeLabCollection.Name)]
public sealed partial class VolumeFailoverTests(TwoMachinesFixture fixture, ITestOutputHelper output)
{
    private const string Manager = "m1";
    private const string Worker = "w1";
    private const string Restored = "restored";

    [Fact]
    public Task A_drain_moves_the_volume_and_loses_no_row() => WithDatabaseOnWorkerAsync([], async (_, database, ct) =>
        {
            await database.WritesAgainAsync(ct);
            await database.ClusterAsync(ct, "node", "update", "--availability", "drain", "--wait", Worker);
            await database.WritesAgainAsync(ct);

            Assert.Equal(Manager, await database.HostAsync(ct));
            Assert.Empty(await database.TakeMissingAsync(ct));
            await database.ClusterAsync(ct, "node", "update", "--availability", "active", Worker);
        });

    [Fact]
    public Task A_power_cut_loses_only_what_the_replica_lacks_and_keeps_that_in_a_snapshot() =>
        WithDatabaseOnWorkerAsync(ReplicaChecks.Copies, async (lab, database, ct) =>
        {
            await ReplicaChecks.HasCopyWithRowsAsync(database, ct);
            await lab.KillAllAsync(Worker, ct);
            string explanation = await database.ExplainsAsync("has failed over", ct);
            await database.WritesAgainAsync(ct);

            Assert.Equal(Manager, await database.HostAsync(ct));
            int[] missing = await ReplicaChecks.CheckLossAsync(database, explanation, ct);
            output.WriteLine($"{missing.Length} rows are missing:\n{explanation}");

            await lab.RebootAsync(Worker, ct);
            await CheckSnapshotAsync(lab, database, missing, ct);
        });

    private Task WithDatabaseOnWorkerAsync(string[] labels, Func<Lab, CopiedDatabase, CancellationToken, Task> test) =>
        fixture.RunAsync(
            output,
            async (lab, ct) =>
            {
                // Each write starts processes, and other labs need the CPUs too.
                CopiedDatabase database = new(lab) { WriteInterval = TimeSpan.FromSeconds(1) };
                await database.ClusterAsync(ct, "node", "update", "--availability", "pause", Manager);
                await database.CreateAsync(labels, ct);
                await database.ClusterAsync(ct, "node", "update", "--availability", "active", Manager);
                Assert.Equal(Worker, await database.HostAsync(ct));

                await database.WriteDuringAsync(() => test(lab, database, ct), ct);
                await database.RemoveAsync(ct);
            },
            more: Eventually.Patience
        );

    /// <summary>Starts a second database on the snapshot of the former primary, and looks for the rows there.</summary>
    private static async Task CheckSnapshotAsync(Lab lab, CopiedDatabase database, int[] rows, CancellationToken ct)
    {
        string explanation = await database.ExplainsAsync($"{Worker} keeps it in the snapshot", ct);
        string snapshot = KeptSnapshot().Match(explanation).Groups[1].Value;
        await database.ClusterAsync(
            ct,
            "volume",
            "restore",
            "--node",
            Worker,
            "--to",
            Restored,
            CopiedDatabase.Name,
            snapshot
        );
        await database.ClusterAsync(
            ct,
            "service",
            "create",
            $"--name={Restored}",
            "--env=POSTGRES_HOST_AUTH_METHOD=trust",
            $"--constraint=node.hostname=={Worker}",
            $"--mount=source={Restored},target=/var/lib/postgresql/data",
            "postgres:15"
        );

        string[] query = ["task", "exec", $"{Restored}.1", "psql", "-U", "postgres", "-tAqc", "select n from writes"];
        IReadOnlyList<string> found = [];
        await Eventually.HoldsAsync(
            "the restored database responds",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(query, token);
                found = result.Lines;
                return result.ExitCode == 0 ? null : result.Errors;
            },
            ct
        );
        Assert.All(rows, row => Assert.Contains(row.ToString(CultureInfo.InvariantCulture), found));

        await database.ClusterAsync(ct, "service", "rm", "--wait", Restored);
        await database.ClusterAsync(ct, "volume", "rm", "--node", Worker, Restored);
    }

    [GeneratedRegex(@"keeps it in the snapshot (\S+)")]
    private static partial Regex KeptSnapshot();
}
