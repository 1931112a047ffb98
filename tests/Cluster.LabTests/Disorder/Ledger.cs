using System.Globalization;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Disorder;

/// <summary>A database with one table of numbers, in a volume, and who remembers each number that it has acknowledged.</summary>
internal sealed class Ledger(Lab lab)
{
    public const string Service = "ledger", Volume = "ledger";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5), Pause = TimeSpan.FromMilliseconds(100), Respite = TimeSpan.FromSeconds(4);

    private readonly Lock _lock = new();
    private readonly HashSet<int> _acknowledged = [];
    private int _last;

    public int Acknowledged
    {
        get
        {
            lock (_lock) return _acknowledged.Count;
        }
    }

    public async Task CreateAsync(CancellationToken ct)
    {
        (await lab.RunAsync(["images"], ct)).OrThrow();
        string[] create = ["service", "create", "--name", Service, "--env", "POSTGRES_HOST_AUTH_METHOD=trust"];
        string[] volume = ["--mount", $"type=volume,source={Volume},target=/var/lib/postgresql/data"];
        (await lab.ClusterAsync([.. create, .. volume, "postgres:15"], ct)).OrThrow();
        await Eventually.HoldsAsync("the database has its table", Limit, async token =>
        {
            CommandResult made = await AskAsync("create table if not exists writes (n int primary key)", token);
            return made.ExitCode == 0 ? null : made.Errors;
        }, ct);
    }

    /// <summary>One number after the other, until it is cancelled. What is not acknowledged may be there, or not.</summary>
    public async Task WriteAsync(CancellationToken ct)
    {
        while (!ct.IsCancellationRequested)
        {
            int number = ++_last;
            try
            {
                CommandResult written = await AskAsync(string.Create(CultureInfo.InvariantCulture, $"insert into writes values ({number})"), ct);
                if (written.ExitCode == 0)
                {
                    lock (_lock) _acknowledged.Add(number);
                }
                else await Task.Delay(Pause, TimeProvider.System, ct);
            }
            catch (Exception e) when (e is OperationCanceledException or TimeoutException)
            {
                // What is cut off in the middle of a write hangs, and nobody knows what became of it.
            }
        }
    }

    /// <summary>Waits for some more writes; not for long, since the database may be away.</summary>
    public async Task GoesOnAsync(int writes, CancellationToken ct)
    {
        long begun = TimeProvider.System.GetTimestamp();
        int wanted = Acknowledged + writes;
        while (Acknowledged < wanted && TimeProvider.System.GetElapsedTime(begun) < Respite) await Task.Delay(Pause, TimeProvider.System, ct);
    }

    /// <summary>Waits until the database answers, and holds against it all that it had acknowledged before it was asked.</summary>
    public async Task HasAllAsync(CancellationToken ct)
    {
        int[] expected;
        lock (_lock) expected = [.. _acknowledged];
        await Eventually.HoldsAsync("the database answers", Limit, async token =>
        {
            CommandResult found = await AskAsync("select n from writes", token);
            if (found.ExitCode != 0 && !found.Errors.Contains("does not exist", StringComparison.Ordinal)) return found.Errors;
            IEnumerable<string> there = found.ExitCode == 0 ? found.Lines : [];
            int[] missing = [.. expected.Except(there.Select(static line => int.Parse(line, CultureInfo.InvariantCulture)))];
            return missing.Length == 0
                ? null
                : throw new InvalidOperationException($"{missing.Length} of {expected.Length} acknowledged writes are missing, such as {missing[0]}");
        }, ct);
    }

    private async Task<CommandResult> AskAsync(string sql, CancellationToken ct)
    {
        CommandResult result = new(sql, 1, "", "no manager answers");
        foreach (string manager in lab.Managers)
        {
            result = await lab.ClusterAsync(manager, ["task", "exec", $"{Service}.1", "psql", "-U", "postgres", "-tAqc", sql], ct);
            if (result.ExitCode == 0 || !result.Errors.Contains("does not respond", StringComparison.Ordinal)) break;
        }

        return result;
    }
}
