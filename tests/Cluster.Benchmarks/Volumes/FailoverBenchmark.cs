using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Benchmarks.Labs;
using Cluster.Benchmarks.Swarm;

namespace Cluster.Benchmarks.Volumes;

/// <summary>
/// Measures the time from a power cut until Postgres takes a write on another node, with the default failover timeout
/// and with the shortest. Needs root.
/// </summary>
public static partial class FailoverBenchmark
{
    private const string Service = "db";

    public static async Task RunAsync(TextWriter output, CancellationToken ct)
    {
        int rounds = int.Parse(Environment.GetEnvironmentVariable("LAB_ROUNDS") ?? "3", CultureInfo.InvariantCulture);
        await using BenchmarkLab lab = await BenchmarkLab.StartAsync(managers: 1, workers: 2, ct);
        await lab.RunAsync(["images"], ct);

        // The short timeout comes first, because a longer one takes effect at once, and a shorter one does not.
        await SetTimeoutAsync(lab, "15s", ct);
        await CreateDatabaseAsync(lab, ct);
        foreach (string timeout in (string[])["15s", "42s"])
        {
            await SetTimeoutAsync(lab, timeout, ct);
            List<double> seconds = [];
            for (int round = 0; round < rounds; round++)
            {
                seconds.Add((await MeasureAsync(lab, ct)).TotalSeconds);
            }

            seconds.Sort();
            await output.WriteLineAsync(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"--volume-failover-timeout {timeout}: power cut to first write {seconds[rounds / 2]:0.0} s "
                        + $"({seconds[0]:0.0} to {seconds[^1]:0.0} s, {rounds} rounds)"
                )
            );
        }
    }

    private static async Task CreateDatabaseAsync(BenchmarkLab lab, CancellationToken ct)
    {
        string[] create =
        [
            "service",
            "create",
            $"--name={Service}",
            "--env=POSTGRES_HOST_AUTH_METHOD=trust",
            "--constraint=node.role==worker",
            "--mount=source=db,target=/var/lib/postgresql/data,"
                + "volume-label=cluster.copies=2,volume-label=cluster.copies.every=10s",
            "postgres:15",
        ];
        await ClusterAsync(lab, create, ct);
        await QueryAsync(lab, "create table if not exists writes (id text)", ct);
    }

    private static async Task<TimeSpan> MeasureAsync(BenchmarkLab lab, CancellationToken ct)
    {
        string row = TimeProvider.System.GetTimestamp().ToString(CultureInfo.InvariantCulture);
        await QueryAsync(lab, $"insert into writes values ('{row}')", ct);
        string primary = await WaitForReplicaAsync(lab, ct);
        TimeSpan time = await HostFailure.MeasureAsync(lab, primary, MeasureRecoveryAsync, ct);

        string found = await QueryAsync(lab, $"select id from writes where id = '{row}'", ct);
        if (!found.Contains(row, StringComparison.Ordinal))
        {
            throw new InvalidOperationException("the failover has lost a row that was replicated");
        }

        await lab.RunAsync(["heal", primary], ct);
        await lab.RunAsync(["reboot", primary], ct);
        return time;

        async Task<TimeSpan> MeasureRecoveryAsync(long failedAt)
        {
            // A call to the failed node would hang, perhaps until after the recovery.
            await Poll.UntilAsync("the task runs on another node", () => RunsElsewhereAsync(lab, primary, ct), ct);
            await QueryAsync(lab, "insert into writes values ('recovered')", ct);
            return TimeProvider.System.GetElapsedTime(failedAt);
        }
    }

    /// <summary>Waits for a replica that is newer than this call, and returns the primary.</summary>
    private static async Task<string> WaitForReplicaAsync(BenchmarkLab lab, CancellationToken ct)
    {
        long since = TimeProvider.System.GetTimestamp();
        Match state = Match.Empty;
        await Poll.UntilAsync("the replica is up to date", IsNewerAsync, ct);
        return state.Groups["primary"].Value;

        async Task<bool> IsNewerAsync()
        {
            double waited = TimeProvider.System.GetElapsedTime(since).TotalSeconds;
            state = Replication().Match(await ClusterAsync(lab, ["explain", Service], ct));
            return state.Success && int.Parse(state.Groups["age"].Value, CultureInfo.InvariantCulture) + 1 < waited;
        }
    }

    private static async Task<bool> RunsElsewhereAsync(BenchmarkLab lab, string failed, CancellationToken ct)
    {
        string[] list = ["service", "ps", "--filter=desired-state=running", "--format={{.Node}} {{.CurrentState}}"];
        string task = await ClusterAsync(lab, [.. list, Service], ct);
        return task.Contains(" Running", StringComparison.Ordinal)
            && !task.StartsWith(failed, StringComparison.Ordinal);
    }

    /// <summary>Repeats the statement until it succeeds. The server that initializes a database has no TCP port.</summary>
    private static async Task<string> QueryAsync(BenchmarkLab lab, string sql, CancellationToken ct)
    {
        string result = "";
        await Poll.UntilAsync($"the database executes {sql}", TryAsync, ct);
        return result;

        async Task<bool> TryAsync()
        {
            try
            {
                string[] psql = ["psql", "-h", "127.0.0.1", "-U", "postgres", "-tAqc", sql];
                result = await ClusterAsync(lab, ["exec", Service, .. psql], ct);
                return true;
            }
            catch (InvalidOperationException)
            {
                return false;
            }
        }
    }

    private static Task<string> SetTimeoutAsync(BenchmarkLab lab, string timeout, CancellationToken ct) =>
        ClusterAsync(lab, ["node", "update", "--volume-failover-timeout", timeout], ct);

    private static Task<string> ClusterAsync(BenchmarkLab lab, string[] arguments, CancellationToken ct) =>
        lab.RunAsync(["exec", "m1", "cluster", .. arguments], ct);

    [GeneratedRegex(@"written on (?<primary>\w+); \w+ has a copy that is (?<age>\d+)s old")]
    private static partial Regex Replication();
}
