using Cluster.LabTests.Labs;
using Xunit;

namespace Cluster.LabTests.Upgrades;

/// <summary>A replicated volume with a snapshot and a backup job that the release creates, and a service that uses it on two workers.</summary>
internal sealed class UpgradedVolume(Lab lab, string password)
{
    private const string Name = "ledger";
    private const string Job = $"backup-{Name}";
    private const string FirstLine = "before-the-snapshot";

    private readonly List<string> _lines = [];

    /// <summary>All hosts of the lab share it.</summary>
    private string Repository => Path.Combine(lab.StateDirectory, "backups");

    public async Task CreateAsync(CancellationToken ct)
    {
        string mount =
            $"source={Name},target=/data,volume-label=cluster.copies=2,volume-label=cluster.copies.every=10s";
        string[] options = ["--mount", mount, "--constraint", "node.role==worker", "--stop-grace-period", "1s"];
        await RunAsync(["service", "create", "--name", Name, .. options, "lab/web:1"], ct);
        await WaitForReplicationAsync(ct);
        await AppendAsync(FirstLine, ct);
        await RunAsync(["volume", "snapshot", "create", Name, "released"], ct);
        await AppendAsync("after-the-snapshot", ct);
    }

    /// <summary>Writes a line, promotes the replica, and checks that the service finds all lines there.</summary>
    public async Task MoveAsync(CancellationToken ct)
    {
        string primary = await WaitForReplicationAsync(ct);
        string replica = lab.Workers.Single(worker => worker != primary);
        await AppendAsync($"move-{_lines.Count}-from-{primary}", ct);
        await MoveToAsync(replica, ct);
        Assert.Equal(replica, await WaitForReplicationAsync(ct));
        Assert.Equal(_lines, await ExecAsync("cat /data/lines", ct));
    }

    /// <summary>The release's snapshot has followed the move between two upgraded nodes.</summary>
    public async Task AssertSnapshotRestoresAsync(CancellationToken ct)
    {
        string primary = await WaitForReplicationAsync(ct);
        await RunAsync(["volume", "restore", "--node", primary, "--to", "restored", Name, "released"], ct);
        string file = Path.Combine(lab.HostOf(primary).StateDirectory, "volumes/restored/lines");
        Assert.Equal([FirstLine], await File.ReadAllLinesAsync(file, ct));
    }

    public async Task ScheduleBackupAsync(CancellationToken ct)
    {
        Directory.CreateDirectory(Repository);
        string[] schedule = ["--to", Repository, "--password-secret", "password", "--schedule", "0 0 29 2 *"];
        await RunAsync(["volume", "backup", "create", .. schedule, Name], ct);
    }

    /// <summary>Uses today's command line, whichever build the volume's node runs.</summary>
    public async Task AssertBackupHasAllLinesAsync(string programs, CancellationToken ct)
    {
        string[] command = [Path.Combine(programs, "cluster"), "volume", "backup", "create", "--keep-last", "1", Name];
        (await lab.ExecuteAsync(lab.Managers[0], command, ct)).OrThrow();
        Assert.Equal(_lines, await ReadNewestBackupAsync(ct));
    }

    public async Task AssertScheduledBackupRunsAsync(CancellationToken ct)
    {
        await RunAsync(["service", "update", "--schedule", "*/2 * * * * *", Job], ct);
        await Eventually.HoldsAsync(
            $"{Job} saves all lines",
            Eventually.Patience,
            async token =>
            {
                IReadOnlyList<string> saved = await ReadNewestBackupAsync(token);
                return saved.SequenceEqual(_lines) ? null : string.Join(' ', saved);
            },
            ct
        );
        await RunAsync(["service", "rm", "--wait", Job], ct);
    }

    public Task RemoveServiceAsync(CancellationToken ct) => RunAsync(["service", "rm", "--wait", Name], ct);

    /// <summary>The managers refuse a move back until the former primary reports that its volume is gone.</summary>
    private Task MoveToAsync(string node, CancellationToken ct) =>
        Eventually.HoldsAsync(
            $"{Name} moves to {node}",
            Eventually.Patience,
            async token =>
            {
                CommandResult move = await lab.ClusterAsync(["volume", "move", Name, node], token);
                if (move.Errors.Contains("has another volume", StringComparison.Ordinal))
                {
                    return move.Errors;
                }

                move.OrThrow();
                return null;
            },
            ct
        );

    /// <summary>Returns the primary's node once the other worker has a replica.</summary>
    private async Task<string> WaitForReplicationAsync(CancellationToken ct)
    {
        string[] list = ["volume", "ls", "--filter", $"name={Name}", "--format", "{{.Node}} {{.Copies}}"];
        string? row = null;
        await Eventually.HoldsAsync(
            $"{Name} has a replica",
            Eventually.Patience,
            async token =>
            {
                CommandResult volumes = await lab.ClusterAsync(list, token);
                row = volumes.Lines.FirstOrDefault(line => line.Contains(" 2/2:", StringComparison.Ordinal));
                return row is null ? volumes.Output + volumes.Errors : null;
            },
            ct
        );
        return row!.Split(' ')[0];
    }

    private async Task<IReadOnlyList<string>> ReadNewestBackupAsync(CancellationToken ct)
    {
        string[] restic = ["env", $"RESTIC_PASSWORD={password}", "restic", "--no-cache", "--no-lock", "-r", Repository];
        return (await lab.ExecuteAsync(lab.Managers[0], [.. restic, "dump", "latest", "/data/lines"], ct))
            .OrThrow()
            .Lines;
    }

    private async Task AppendAsync(string line, CancellationToken ct)
    {
        await ExecAsync($"grep -qsx {line} /data/lines || echo {line} >>/data/lines", ct);
        _lines.Add(line);
    }

    /// <summary>Retries while the task restarts, so the script must be idempotent.</summary>
    private async Task<IReadOnlyList<string>> ExecAsync(string script, CancellationToken ct)
    {
        IReadOnlyList<string> lines = [];
        await Eventually.HoldsAsync(
            $"{Name} runs '{script}'",
            Eventually.Patience,
            async token =>
            {
                CommandResult result = await lab.ClusterAsync(["task", "exec", $"{Name}.1", "sh", "-c", script], token);
                lines = result.Lines;
                return result.ExitCode == 0 ? null : result.Errors;
            },
            ct
        );
        return lines;
    }

    private async Task RunAsync(string[] arguments, CancellationToken ct) =>
        (await lab.ClusterAsync(arguments, ct)).OrThrow();
}
