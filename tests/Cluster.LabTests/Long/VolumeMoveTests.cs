using System.Globalization;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Cluster.LabTests.Volumes;
using Xunit;
using Xunit.Abstractions;
using static Cluster.LabTests.Volumes.ReplicaChecks;

namespace Cluster.LabTests.Long;

/// <summary>Three managers, as docs/volumes.md has them.</summary>
public sealed class ThreeMachinesFixture() : LabFixture(managers: 3, workers: 0);

/// <summary>
/// Postgres under steady writes follows a drain without a loss, and survives the loss of its machine.
/// </summary>
[Trait("Suite", "long")]
public sealed class VolumeMoveTests(ThreeMachinesFixture fixture, ITestOutputHelper output)
    : IClassFixture<ThreeMachinesFixture>
{
    private const string Name = CopiedDatabase.Name;

    private static readonly TimeSpan More = TimeSpan.FromMinutes(15), LimitOfRound = TimeSpan.FromMinutes(3);

    [Fact]
    public Task A_drain_takes_the_volume_along_and_loses_no_row() =>
        WithDatabaseAsync([], More, async (lab, database, ct) =>
    {
        int rows = Repetitions.Of("LAB_VOLUME_MEGABYTES", 1000) * 1000;
        await database.AskAsync(FormattableString.Invariant(
            $"create table if not exists ballast as select repeat(md5(i::text), 30) from generate_series(1, {rows}) i"),
                ct);
        await database.AskAsync("checkpoint", ct);
        TimeSpan restart = await DowntimeAsync(database, ["service", "update", "--force", Name], ct);
        string home = await database.HostAsync(ct);
        TimeSpan move = await DowntimeAsync(database, ["node", "update", "--availability", "drain", "--wait", home],
            ct);
        output.WriteLine(
            $"away for {restart.TotalSeconds:0.0} s in a restart, and for {move.TotalSeconds:0.0} s in a move");
        Assert.NotEqual(home, await database.HostAsync(ct));
        Assert.Empty(await database.TakeMissingAsync(ct));
        await database.ClusterAsync(ct, "node", "update", "--availability", "active", home);
        Assert.True(move - restart < TimeSpan.FromSeconds(5), $"the move took {move - restart} longer than a restart");
    });

    /// <summary>One round in eight lasts until the failover, so 100 rounds take about 20 minutes.</summary>
    [Fact]
    public Task Cuts_kills_and_reboots_never_leave_two_writers()
    {
        int rounds = Repetitions.Of("LAB_VOLUME_ROUNDS", 10), seed = Repetitions.Seed();
        output.WriteLine($"seed {seed.ToString(CultureInfo.InvariantCulture)}");
        return WithDatabaseAsync(Copies, More + (rounds * LimitOfRound), async (lab, database, ct) =>
        {
            Random random = new(seed);
            await HasCopyWithRowsAsync(database, ct);
            for (int round = 1; round <= rounds; round++)
            {
                string before = LossIn(await database.ExplainsAsync(HasCopy, ct)), home = await database.HostAsync(ct);
                bool lasts = round % 8 == 2;
                string host = database.Broken = lasts ? home : lab.Hosts[random.Next(lab.Hosts.Count)];
                int kind = random.Next(3);
                output.WriteLine(
                    $"round {round}: {host} loses its {(kind == 0 ? "cable" : kind == 1 ? "daemon" : "power")}, on {home}, lasts: {lasts}");
                await (kind == 0 ? lab.CutAsync(host, ct) : kind == 1
                    ? lab.KillDaemonAsync(host, ct) : lab.KillAllAsync(host, ct));
                if (lasts) await FailsOverAsync(lab, database, home, hasPower: kind < 2, ct);
                else await Task.Delay(TimeSpan.FromMilliseconds(random.Next(3_000)), TimeProvider.System,
                    ct); // chance decides what the repair meets
                await (kind == 0 ? lab.HealAsync(host, ct) : kind == 1
                    ? lab.StartAsync(host, ct) : lab.RebootAsync(host, ct));
                await database.WritesAgainAsync(ct);
                await QuorumState.IsWholeAsync(lab, ct);
                database.Broken = null;
                string told = await database.ExplainsAsync(HasCopy, ct);
                if (LossIn(told) != before) await CheckLossAsync(database, told, ct);
                else Assert.Empty(await database.TakeMissingAsync(ct));
            }
        });
    }

    /// <summary>No container may run on the old home when a task has another node.</summary>
    private static async Task FailsOverAsync(Lab lab, CopiedDatabase database, string home, bool hasPower,
        CancellationToken ct)
    {
        long lost = TimeProvider.System.GetTimestamp();
        await Eventually.HoldsAsync($"the database leaves {home}", Eventually.Patience, async token =>
        {
            string manager = lab.Managers.First(one => one != home);
            CommandResult nodes = await lab.ClusterAsync(
                manager, ["service", "ps", "--filter", "desired-state=running", "--format", "{{.Node}}", Name], token);
            return nodes.ExitCode == 0 && nodes.Lines.Any(node => node != home) ? null : nodes.Output + nodes.Errors;
        }, ct);
        if (hasPower)
            Assert.DoesNotContain(
            await lab.ContainersAsync(home, ct), static container => container.State == "RUNNING");
        await database.WritesAgainAsync(ct);
        TimeSpan downtime = TimeProvider.System.GetElapsedTime(lost);
        if (!hasPower) Assert.True(downtime < TimeSpan.FromSeconds(60), $"the failover took {downtime}");
    }

    /// <summary>
    /// Returns the time from the last row before the command's restart to the start of Postgres after it.
    /// </summary>
    private async Task<TimeSpan> DowntimeAsync(CopiedDatabase database, string[] command, CancellationToken ct)
    {
        await database.AskAsync("alter table writes add if not exists at timestamptz default clock_timestamp()", ct);
        await database.WritesAgainAsync(ct);
        output.WriteLine((await database.ClusterAsync(ct, command)).Errors);
        await database.WritesAgainAsync(ct);
        IReadOnlyList<string> seconds = await database.AskAsync(
            "select extract(epoch from pg_postmaster_start_time() - max(at)) from writes where at < pg_postmaster_start_time()", ct);
        return TimeSpan.FromSeconds(double.Parse(seconds[0], CultureInfo.InvariantCulture));
    }

    private Task WithDatabaseAsync(string[] labels, TimeSpan more, Func<Lab, CopiedDatabase, CancellationToken,
        Task> test) =>
        fixture.RunAsync(output, async (lab, ct) =>
        {
            CopiedDatabase database = new(lab);
            await database.CreateAsync(labels, ct);
            await database.WriteDuringAsync(() => test(lab, database, ct), ct);
            await database.RemoveAsync(ct);
        }, more);
}
