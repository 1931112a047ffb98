using Cluster.LabTests.Labs;

namespace Cluster.LabTests.Soak.Actions;

/// <summary>Cluster backups into a directory that all hosts share, and restore drills.</summary>
internal sealed class BackupActions(Stage stage, Lab lab, Terminal terminal)
{
    /// <summary>The seed decides when backups run, not the time of day.</summary>
    private const string Never = "--schedule @yearly";

    private string Repository => Path.Combine(lab.StateDirectory, "repository");

    public async Task BackUpAsync() => await stage.CompleteUnderFaultAsync(await PrepareBackupAsync());

    public async Task DrillAsync()
    {
        await ScheduleAsync();
        if ((await ListCompleteAsync()).Count == 0)
            await stage.CompleteAsync(await PrepareBackupAsync());
        await stage.CompleteUnderFaultAsync(new($"backup verify {stage.Round.Stack}", FindDrillWithoutPassAsync));
    }

    private async Task<Operation> PrepareBackupAsync()
    {
        await ScheduleAsync();
        IReadOnlyList<string> before = await ListCompleteAsync();
        return new("backup run", async () => await HasNewAsync() ? null : "there is no new complete backup")
        {
            FindSignOfSuccess = async () => await HasNewAsync() ? "there is a new complete backup" : null,
        };

        async Task<bool> HasNewAsync() => (await ListCompleteAsync()).Except(before).Any();
    }

    private async Task ScheduleAsync()
    {
        if (Directory.Exists(Repository))
            return;

        Directory.CreateDirectory(Repository);
        await stage.CompleteAsync(new($"backup schedule --to {Repository} {Never}", FindMissingScheduleAsync));
    }

    private async Task<string?> FindMissingScheduleAsync() =>
        (await terminal.AskAsync("backup status")).Any(line => line.Contains(Repository, StringComparison.Ordinal))
            ? null
            : "'backup status' does not name the repository";

    private async Task<string?> FindDrillWithoutPassAsync()
    {
        IReadOnlyList<string> status = await terminal.AskAsync("backup status");
        string? result = status
            .SkipWhile(line =>
                line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not ["Drill:", string name, ..]
                || name != stage.Round.Stack
            )
            .FirstOrDefault(static line => line.StartsWith("Result:", StringComparison.Ordinal));
        bool hasPassed = result?.Contains("passed", StringComparison.Ordinal) == true;
        return hasPassed ? null : $"'backup status' says:\n{string.Join('\n', status)}";
    }

    private async Task<IReadOnlyList<string>> ListCompleteAsync()
    {
        IReadOnlyList<string> backups = await terminal.AskAsync("backup ls --format {{.ID}}={{.Status}}");
        return [.. backups.Where(static backup => backup.EndsWith("=complete", StringComparison.Ordinal))];
    }
}
