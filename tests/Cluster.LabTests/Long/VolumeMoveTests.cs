using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.LabTests.Labs;
using Cluster.LabTests.Quorum;
using Cluster.LabTests.Volumes;
using Xunit;
using Xunit.Abstractions;

namespace Cluster.LabTests.Long;

/// <summary>Three managers, as docs/volumes.md has them.</summary>
public sealed class ThreeMachinesFixture() : LabFixture(managers: 3, workers: 0);

/// <summary>
/// Postgres under steady writes follows a drain without a loss, and survives the loss of its machine.
/// </summary>
public sealed partial class VolumeMoveTests(ThreeMachinesFixture fixture, ITestOutputHelper output)
    : IClassFixture<ThreeMachinesFixture>
{
    private const string Name = CopiedDatabase.Name, HasCopy = "has a copy that is";

    private static readonly string[] Copies = ["cluster.copies=2", "cluster.copies.every=10s"];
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

    [Fact]
    public Task A_power_cut_loses_only_what_the_copy_lacks_and_keeps_that() =>
        WithDatabaseAsync(Copies, More, async (lab, database, ct) =>
    {
        await HasCopyWithRowsAsync(database, ct);
        string home = database.Broken = await database.HostAsync(ct);
        await lab.KillAllAsync(home, ct);
        DateTimeOffset cut = TimeProvider.System.GetUtcNow();
        await database.WritesAgainAsync(ct);
        TimeSpan away = TimeProvider.System.GetUtcNow() - cut;
        string told = await database.ExplainsAsync("has failed over", ct);
        int[] missing = await CheckLossAsync(database, told, ct);
        output.WriteLine($"runs again after {away.TotalSeconds:0.0} s, without {missing.Length} rows:\n{told}");

        await lab.RebootAsync(home, ct);
        database.Broken = null;
        string snapshot = Kept().Match(await database.ExplainsAsync($"{home} keeps it in the snapshot", ct))
            .Groups[1].Value;
        await database.ClusterAsync(ct, "volume", "restore", "--node", home, "--to", "before", Name, snapshot);
        await database.ClusterAsync(
            ct, "service", "create", "--name", "before", "--env", "POSTGRES_HOST_AUTH_METHOD=trust",
            "--mount", "source=before,target=/var/lib/postgresql/data", "postgres:15");
        await Eventually.HoldsAsync("the snapshot has the missing rows", Eventually.Patience, async token =>
        {
            CommandResult rows = await lab.ClusterAsync(
                ["task", "exec", "before.1", "psql", "-U", "postgres", "-tAqc", "select n from writes"], token);
            return rows.ExitCode == 0 && missing.All(n => rows.Lines.Contains(n.ToString(CultureInfo.InvariantCulture)))
                ? null : rows.Errors;
        }, ct);
        await database.ClusterAsync(ct, "service", "rm", "--wait", "before");
        await database.ClusterAsync(ct, "volume", "rm", "--node", home, "before");
        Assert.True(away < TimeSpan.FromSeconds(60), $"the failover took {away}");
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

    /// <summary>The first copy can be older than the table, and a failover to it would end all writes.</summary>
    private static async Task HasCopyWithRowsAsync(CopiedDatabase database, CancellationToken ct)
    {
        await database.WritesAgainAsync(ct);
        long written = TimeProvider.System.GetTimestamp();
        await Eventually.HoldsAsync("a copy is newer than a row", Eventually.Patience, async token =>
        {
            double since = TimeProvider.System.GetElapsedTime(written).TotalSeconds;
            string told = await database.ExplainsAsync(HasCopy, token);
            return int.TryParse(Age().Match(told).Groups[1].Value, CultureInfo.InvariantCulture, out int age)
                && age + 2 < since ? null : told;
        }, ct);
    }

    /// <summary>No container may run on the old home when a task has another node.</summary>
    private static async Task FailsOverAsync(Lab lab, CopiedDatabase database, string home, bool hasPower,
        CancellationToken ct)
    {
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
    }

    /// <summary>Every missing row was acknowledged after the copy that <c>explain</c> names was taken.</summary>
    private static async Task<int[]> CheckLossAsync(CopiedDatabase database, string told, CancellationToken ct)
    {
        DateTimeOffset copy = DateTimeOffset.Parse(
            LossIn(told), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        IReadOnlyDictionary<int, DateTimeOffset> missing = await database.TakeMissingAsync(ct);
        Assert.All(missing,
            row => Assert.True(row.Value >= copy, $"row {row.Key} of {row.Value} is older than the copy of {copy}"));
        return [.. missing.Keys];
    }

    private static string LossIn(string told) => Loss().Match(told).Groups[1].Value;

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
            using CancellationTokenSource enough = CancellationTokenSource.CreateLinkedTokenSource(ct);
            Task writing = database.WriteAsync(enough.Token);
            try
            {
                await test(lab, database, ct);
            }
            finally
            {
                await enough.CancelAsync();
                await writing;
            }

            await database.RemoveAsync(ct);
        }, more);

    [GeneratedRegex(@"after (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d) UTC is missing")]
    private static partial Regex Loss();

    [GeneratedRegex(HasCopy + @" (\d+)s old")]
    private static partial Regex Age();

    [GeneratedRegex(@"keeps it in the snapshot (\S+)")]
    private static partial Regex Kept();
}
