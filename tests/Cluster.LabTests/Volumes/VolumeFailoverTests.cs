using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Volumes;

/// <summary>Postgres under steady writes loses its node, by a drain, a shutdown or a power cut.</summary>
[Collection(VolumeLabCollection.Name)]
[Trait("Suite", "data")]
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
    public Task A_shutdown_sends_the_last_writes_so_that_the_failover_loses_no_row() =>
        WithDatabaseOnWorkerAsync(
            ["cluster.copies=2", "cluster.copies.every=1h"],
            async (lab, database, ct) =>
            {
                // With this interval, only the final sync can replicate the rows that follow.
                await database.ExplainsAsync(ReplicaChecks.HasCopy, ct);
                await database.WritesAgainAsync(ct);
                await ShutDownAsync(lab, Worker, ct);
                await database.ExplainsAsync("has failed over: no writes were lost", ct);
                await database.WritesAgainAsync(ct);

                Assert.Equal(Manager, await database.HostAsync(ct));
                Assert.Empty(await database.TakeMissingAsync(ct));
                CommandResult log = await lab.RunAsync(["logs", Worker], ct);
                Assert.Contains("the final sync is complete", log.Output, StringComparison.Ordinal);

                await lab.RebootAsync(Worker, ct);
                foreach (string volume in database.Volumes)
                {
                    await database.ExplainsAsync(
                        $"volume {volume} has failed over: no writes were lost, because {Worker} completed a final sync "
                            + "when it shut down; it keeps its old volume in the snapshot",
                        ct
                    );
                }
            },
            hasLogVolume: true
        );

    [Fact]
    public Task A_power_cut_loses_only_what_the_replica_lacks_and_keeps_that_in_a_snapshot() =>
        WithDatabaseOnWorkerAsync(ReplicaChecks.Copies, async (lab, database, ct) =>
        {
            await ReplicaChecks.HasCopyWithRowsAsync(database, ct);
            DateTimeOffset askedAt = TimeProvider.System.GetUtcNow();
            CommandResult forecast = await database.ClusterAsync(
                ct,
                "explain",
                "--without",
                Worker,
                "--format=json",
                CopiedDatabase.Name
            );
            await lab.KillAllAsync(Worker, ct);
            string explanation = await database.ExplainsAsync("has failed over", ct);
            await database.WritesAgainAsync(ct);

            Assert.Equal(Manager, await database.HostAsync(ct));
            CheckForecast(JsonNode.Parse(forecast.Output)!, askedAt, explanation);
            int[] missing = await ReplicaChecks.CheckLossAsync(database, explanation, ct);
            output.WriteLine($"{missing.Length} rows are missing:\n{explanation}");
            Metrics.Scrape metrics = await Metrics.Scrape.ReadAsync(lab, Manager, ct);
            string labels = $$"""{volume="{{CopiedDatabase.Name}}",node="{{Manager}}"}""";
            Assert.Equal(1, metrics["cluster_volume_failovers_total" + labels]);

            await lab.RebootAsync(Worker, ct);
            await CheckSnapshotAsync(lab, database, missing, ct);
        });

    private static void CheckForecast(JsonNode forecast, DateTimeOffset askedAt, string explanation)
    {
        JsonNode service = Assert.Single(forecast["Services"]!.AsArray())!;
        JsonNode volume = Assert.Single(forecast["Volumes"]!.AsArray())!;
        Assert.Equal(("interrupted", 1), ((string?)service["Effect"], (int?)service["Targets"]![Manager]));
        Assert.Equal(("fails-over", Manager), ((string?)volume["Effect"], (string?)volume["Target"]));

        // The replica may have advanced before the power cut. One interval allows for late reports on a busy machine.
        DateTimeOffset replica = DateTimeOffset.Parse(
            ReplicaChecks.LossIn(explanation),
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal
        );
        long predicted = (long)volume["LostSeconds"]! + (long)volume["IntervalSeconds"]!;
        Assert.True(
            replica >= askedAt.AddSeconds(-predicted),
            $"{volume} was predicted at {askedAt:O}, but: {explanation}"
        );
    }

    private Task WithDatabaseOnWorkerAsync(
        string[] labels,
        Func<Lab, CopiedDatabase, CancellationToken, Task> test,
        bool hasLogVolume = false
    ) =>
        fixture.RunAsync(
            output,
            async (lab, ct) =>
            {
                // Each write starts processes, and other labs need the CPUs too.
                CopiedDatabase database = new(lab)
                {
                    WriteInterval = TimeSpan.FromSeconds(1),
                    HasLogVolume = hasLogVolume,
                };
                await database.ClusterAsync(ct, "node", "update", "--volume-failover-timeout", "15s");
                await database.ClusterAsync(ct, "node", "update", "--availability", "pause", Manager);
                await database.CreateAsync(labels, ct);
                await database.ClusterAsync(ct, "node", "update", "--availability", "active", Manager);
                Assert.Equal(Worker, await database.HostAsync(ct));

                await database.WriteDuringAsync(() => test(lab, database, ct), ct);
                await database.RemoveAsync(ct);
                await database.ClusterAsync(ct, "node", "update", "--volume-failover-timeout", "42s");
            },
            more: Eventually.Patience
        );

    /// <summary>A lab has no systemd, but the daemon takes the same path when its package is being removed.</summary>
    private static async Task ShutDownAsync(Lab lab, string host, CancellationToken ct)
    {
        const string Script = """
            read -r pid _ <"$0.pid"
            touch "$0/removing"
            kill "$pid"
            while [ -e "/proc/$pid/exe" ]; do sleep 0.2; done
            rm "$0/removing"
            """;
        (await lab.ExecuteAsync(host, ["sh", "-ec", Script, $"{lab.RunDirectory}/{host}"], ct)).OrThrow();
        await lab.KillAllAsync(host, ct);
    }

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
