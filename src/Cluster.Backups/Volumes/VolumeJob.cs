using System.Globalization;
using Cluster.Backups.Catalog;
using Cluster.Model.Backups;
using Cluster.Model.Volumes;

namespace Cluster.Backups.Volumes;

/// <summary>
/// What the container of a job of <see cref="BackupRepository"/> does. It needs no daemon: its settings are variables
/// and mounts, as <see cref="BackupJobLayout"/> describes them.
/// </summary>
/// <param name="context">Has the job's environment.</param>
/// <param name="root">Comes before the paths of the mounts. It is empty in a container.</param>
internal sealed class VolumeJob(CliContext context, string root)
{
    private const string NotInJob = "only backup jobs run this command: use 'cluster volume backup'";

    private bool MustExist => context.Environment(BackupJobLayout.MustExistVariable) is { Length: > 0 };

    /// <summary>Null for a job that may read the whole repository.</summary>
    private TeamShare? Share => context.Environment(TeamShare.Variable) is { } value ? TeamShare.Parse(value) : null;

    /// <param name="words">One of <see cref="BackupActions"/>, and its arguments.</param>
    /// <param name="ct">Stops restic, and removes its lock.</param>
    /// <exception cref="CliException">The job has failed.</exception>
    public async Task RunAsync(string[] words, CancellationToken ct)
    {
        string location = context.Environment(BackupJobLayout.LocationVariable)
            ?? throw new CliException(Share is null ? NotInJob : BackupJobs.NoClusterRepository);
        string address = context.Environment(BackupJobLayout.AddressVariable) ?? location;
        Dictionary<Credential, byte[]> credentials = Credential.ReadSecrets(location, root + BackupJobLayout.Secrets);
        using LocalRepository repository = new(context, address, location, credentials);

        TimeSpan timeout = ReadTimeout();
        using CancellationTokenSource limit = new(timeout, context.Time);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(ct, limit.Token);
        try
        {
            await RunAsync(repository, words, ending.Token);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new CliException($"timed out after {timeout.TotalSeconds} s (--time-limit){repository.RetryNote}");
        }
    }

    private TimeSpan ReadTimeout()
    {
        string text = context.Environment(BackupJobLayout.TimeoutVariable) ?? "0";
        if (!uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint seconds))
        {
            throw new CliException(
                $"{BackupJobLayout.TimeoutVariable}={text}: give a number of seconds, or 0 for no limit"
            );
        }

        // A timer counts milliseconds in 32 bits, which is 49 days.
        bool isEndless = seconds is 0 or >= uint.MaxValue / 1000;
        return isEndless ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(seconds);
    }

    private Task RunAsync(LocalRepository repository, string[] words, CancellationToken ct) =>
        words switch
        {
            [BackupActions.Backup, var volume, .. var keep] => BackUpAsync(repository, volume, keep, ct),
            [BackupActions.Check] => CheckAsync(repository, ct),
            [BackupActions.Check, BackupActions.WriteMark, var mark] => CheckAndMarkAsync(repository, mark, ct),
            [BackupActions.Check, BackupActions.ExpectMark, var mark] => CheckSharedAsync(repository, mark, ct),
            [BackupActions.List, .. var filters] => ListAsync(repository, filters, ct),
            [BackupActions.Restore, var id] => RestoreAsync(repository, id, ct),
            _ => throw new CliException(
                $"this node does not know the backup job '{string.Join(' ', words)}': upgrade it"
            ),
        };

    private async Task BackUpAsync(LocalRepository repository, string volume, string[] keep, CancellationToken ct)
    {
        string series =
            BackupTags.Series + (context.Environment(BackupJobLayout.SeriesVariable) ?? BackupJobs.DefaultSeries);
        string given = context.Environment(BackupJobLayout.TagsVariable) ?? "";
        string[] tags = [series, .. given.Split(',', StringSplitOptions.RemoveEmptyEntries), .. ReadTagsOfNode(volume)];
        await repository.CreateAndRunAsync(MustExist, SaveAsync, ct);
        if (keep.Length == 0)
        {
            return;
        }

        // A copy of the volume in another cluster may have the same id.
        string[] own = Share is { } share ? [series, share.OwnTag] : [series];
        if (BackupTags.ValueOf(tags, BackupTags.VolumeId) is not { } id)
        {
            await NoteAsync(
                "no backup is deleted: the volume has no id, which tells its backups from those of a namesake"
            );
        }
        else if (!await repository.ExpireAsync(volume, [BackupTags.VolumeId + id, .. own], keep, ct))
        {
            await NoteAsync("the repository is still locked, so a later run deletes the old backups");
        }

        async Task SaveAsync() =>
            await context.RawOutput.WriteAsync(
                await repository.SaveAsync(root + BackupJobLayout.Data, volume, tags, ct)
            );
    }

    /// <summary>The node describes a snapshot that it takes for the job. Any other data may have a path as its name.</summary>
    private string[] ReadTagsOfNode(string volume)
    {
        string path = $"{root}{BackupTags.Directory}/{volume}";
        bool isDescribed = VolumeValidator.IsName(volume) && File.Exists(path);
        return isDescribed ? File.ReadAllText(path).Split('\n', StringSplitOptions.RemoveEmptyEntries) : [];
    }

    private Task CheckAsync(LocalRepository repository, CancellationToken ct) =>
        repository.CreateAndRunAsync(MustExist, () => repository.CheckWritableAsync(ct), ct);

    private async Task CheckAndMarkAsync(LocalRepository repository, string mark, CancellationToken ct)
    {
        await CheckAsync(repository, ct);
        await File.WriteAllTextAsync(MarkPath(), mark + "\n", ct);
    }

    private async Task CheckSharedAsync(LocalRepository repository, string mark, CancellationToken ct)
    {
        string found = File.Exists(MarkPath()) ? await File.ReadAllTextAsync(MarkPath(), ct) : "";
        if (found.Trim() != mark)
        {
            throw new CliException(BackupJobLayout.NotShared);
        }

        await CheckAsync(repository, ct);
    }

    private async Task ListAsync(LocalRepository repository, string[] filters, CancellationToken ct)
    {
        await repository.RequireAsync(ct);
        string json = await repository.ListAsJsonAsync(filters, ct);
        await context.RawOutput.WriteAsync(Share is { } share ? VolumeBackup.FilterList(json, share) : json);
    }

    private async Task RestoreAsync(LocalRepository repository, string id, CancellationToken ct)
    {
        if (Share is { } share)
        {
            string json = VolumeBackup.FilterList(await repository.ListAsJsonAsync(filters: [], ct), share);
            if (VolumeBackup.ParseList(json).All(backup => backup.Id != id))
            {
                throw new CliException($"{id} is not a backup of volume {share.Volume}");
            }
        }

        await new LeasedRestore(context, root).RunAsync(repository, id, ct);
    }

    private string MarkPath() => $"{root}{BackupJobLayout.Repository}/{BackupJobLayout.MarkFile}";

    private Task NoteAsync(string note) => context.Error.WriteLineAsync(BackupJobLayout.NotePrefix + note);
}
