using System.Globalization;
using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Volumes;

/// <summary>Postgres on a volume, with a writer that remembers when each row was acknowledged.</summary>
internal sealed class CopiedDatabase(Lab lab)
{
    public const string Name = "accounts";

    private const string LogVolume = "journal";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100), CallLimit = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly Dictionary<int, DateTimeOffset> _acknowledged = [];
    private int _last;

    /// <summary>The host that the test has broken, and through which nothing is asked.</summary>
    public string? Broken { get; set; }

    /// <summary>The pause before each write.</summary>
    public TimeSpan WriteInterval { get; init; }

    /// <summary>Whether the write-ahead log is in a second volume.</summary>
    public bool HasLogVolume { get; init; }

    public string[] Volumes => HasLogVolume ? [Name, LogVolume] : [Name];

    private string Manager => lab.Managers.First(manager => manager != Broken);

    public async Task CreateAsync(string[] volumeLabels, CancellationToken ct)
    {
        (await lab.RunAsync(["images"], ct)).OrThrow();
        string labels = string.Concat(volumeLabels.Select(static one => $",volume-label={one}"));
        string[] log = HasLogVolume ? ["--env=POSTGRES_INITDB_WALDIR=/wal", $"--mount=source={LogVolume},target=/wal{labels}"] : [];
        await ClusterAsync(ct, ["service", "create", "--name", Name, "--env", "POSTGRES_HOST_AUTH_METHOD=trust",
            "--mount", $"source={Name},target=/var/lib/postgresql/data{labels}", .. log, "postgres:15"]);
        await AskAsync("create table if not exists writes (n int primary key)", ct);
    }

    public async Task RemoveAsync(CancellationToken ct)
    {
        await ClusterAsync(ct, "service", "rm", "--wait", Name);
        CommandResult volumes = await ClusterAsync(ct, "volume", "ls", "--format", "{{.Name}} {{.Node}}");
        foreach (string volume in Volumes)
        {
            string home = volumes.Lines.Select(static line => line.Split(' ')).First(row => row[0] == volume)[1];
            await ClusterAsync(ct, "volume", "rm", "--node", home, volume);
            foreach (string host in lab.Hosts) await ClusterAsync(ct, "volume", "rm", "--force", "--node", host, volume);
        }
    }

    public async Task<CommandResult> ClusterAsync(CancellationToken ct, params string[] command) =>
        (await lab.ClusterAsync(Manager, command, ct)).OrThrow();

    /// <summary>Repeats the statement until the database has answered.</summary>
    public async Task<IReadOnlyList<string>> AskAsync(string sql, CancellationToken ct)
    {
        IReadOnlyList<string> lines = [];
        await Eventually.HoldsAsync($"the database answers {sql}", Eventually.Patience, async token =>
        {
            CommandResult result = await RunAsync(sql, token);
            lines = result.Lines;
            return result.ExitCode == 0 ? null : result.Errors;
        }, ct);
        return lines;
    }

    /// <summary>Writes rows for as long as a test runs.</summary>
    public async Task WriteDuringAsync(Func<Task> test, CancellationToken ct)
    {
        using CancellationTokenSource enough = CancellationTokenSource.CreateLinkedTokenSource(ct);
        Task writing = WriteAsync(enough.Token);
        try
        {
            await test();
        }
        finally
        {
            await enough.CancelAsync();
            await writing;
        }
    }

    /// <summary>Writes one row after the other, until it is cancelled.</summary>
    private async Task WriteAsync(CancellationToken ct)
    {
        while (!ct.IsCancellationRequested)
        {
            int number = ++_last;
            using CancellationTokenSource limit = new(CallLimit, TimeProvider.System);
            using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
            try
            {
                await Task.Delay(WriteInterval, TimeProvider.System, ct);
                if ((await RunAsync(FormattableString.Invariant($"insert into writes values ({number})"), either.Token))
                    .ExitCode == 0)
                    lock (_lock) _acknowledged[number] = TimeProvider.System.GetUtcNow();
                else await Task.Delay(Pause, TimeProvider.System, ct);
            }
            catch (Exception e) when (e is OperationCanceledException or TimeoutException)
            {
                // A write that was cut off may be there or not.
            }
        }
    }

    /// <summary>Waits until a row has been acknowledged that was not when this was called.</summary>
    public Task WritesAgainAsync(CancellationToken ct)
    {
        int after = _last;
        return Eventually.HoldsAsync("the database takes a write", Eventually.Patience, _ =>
        {
            lock (_lock) return Task.FromResult(
                _acknowledged.Keys.Any(number => number > after) ? null : "no write yet");
        }, ct);
    }

    /// <summary>Returns the acknowledged rows that the database lacks, with their times, and forgets them.</summary>
    public async Task<IReadOnlyDictionary<int, DateTimeOffset>> TakeMissingAsync(CancellationToken ct)
    {
        Dictionary<int, DateTimeOffset> missing;
        lock (_lock) missing = new(_acknowledged);
        foreach (string line in await AskAsync("select n from writes", ct))
            missing.Remove(int.Parse(line, CultureInfo.InvariantCulture));
        lock (_lock)
            foreach (int number in missing.Keys) _acknowledged.Remove(number);
        return missing;
    }

    public async Task<string> HostAsync(CancellationToken ct) =>
        (await ClusterAsync(ct, "service", "ps", "--filter", "desired-state=running", "--format", "{{.Node}}", Name))
            .Lines[0];

    /// <summary>Waits until <c>explain</c> prints a text, and returns all of it.</summary>
    public async Task<string> ExplainsAsync(string text, CancellationToken ct)
    {
        string told = "";
        await Eventually.HoldsAsync($"explain says '{text}'", Eventually.Patience, async token =>
            (told = (await lab.ClusterAsync(Manager, ["explain", Name], token)).Output)
                .Contains(text, StringComparison.Ordinal) ? null : told, ct);
        return told;
    }

    private Task<CommandResult> RunAsync(string sql, CancellationToken ct) =>
        lab.ClusterAsync(Manager, ["task", "exec", $"{Name}.1", "psql", "-U", "postgres", "-tAqc", sql], ct);
}
