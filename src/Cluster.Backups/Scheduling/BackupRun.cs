using Cluster.Backups.Catalog;
using Cluster.Backups.Volumes;

namespace Cluster.Backups.Scheduling;

/// <summary>
/// Makes one cluster backup: the state, the images and data that this state needs, and last the record. A part that
/// fails does not stop the others, but it fails the run, and then nothing expires.
/// </summary>
internal sealed class BackupRun(
    DaemonConnection daemon,
    CliContext context,
    SavedState state,
    BackupSchedule schedule,
    LocalRepository repository
)
{
    private const int MaxAttempts = 3;

    /// <summary>How long the next attempt waits for the end of a deployment.</summary>
    private static readonly TimeSpan DeploymentTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan PollPeriod = TimeSpan.FromSeconds(2);

    private readonly string _id = daemon.NewName()[^8..];
    private readonly List<string> _errors = [];
    private SavedState _state = state;

    private string[] Tags => [ClusterBackup.IdTag + _id, ClusterBackup.ClusterTag + _state.ClusterId];

    /// <exception cref="CliException">The backup is not complete, or old ones could not be deleted.</exception>
    public async Task RunAsync(CancellationToken ct)
    {
        (IReadOnlyList<SavedImage> images, IReadOnlyList<PlaceResult> saved) = await SaveAsync(ct);
        VolumeBackup[] own =
        [
            .. (await repository.ListAsync(ct)).Snapshots.Where(one => one.Tags.Contains(ClusterBackup.IdTag + _id)),
        ];
        PlaceResult[] results = [.. saved.Select(result => Confirm(result, own))];
        _errors.AddRange(results.Select(static result => result.Error).OfType<string>());
        BackupRecord record = new(
            BackupRecord.CurrentFormat,
            [.. results.Select(static one => one.Volume)],
            images,
            _errors
        );
        await repository.WriteAsync(
            ClusterBackup.RecordFile,
            [.. Tags, .. ClusterBackup.TagsOf(record, own.Length)],
            output => output.WriteAsync(record.ToJson(), ct).AsTask(),
            ct
        );
        IReadOnlyList<Model.Backups.Omission> omissions = _state.FindOmissions(record.Volumes);
        await DataReport.PrintOmissionsAsync(context.Output, omissions, _state.Nodes, _state.Mounted);
        if (record.Errors.Count > 0)
        {
            throw new CliException(
                $"backup {_id} is not complete, and no backup was deleted: {string.Join("; ", _errors)}"
            );
        }

        await context.Output.WriteLineAsync(new BackupCompletion(_id, HasOmissions: omissions.Count > 0).ToLine());
        await ExpireAsync(ct);
    }

    private async Task<(IReadOnlyList<SavedImage> Images, IReadOnlyList<PlaceResult> Places)> SaveAsync(
        CancellationToken ct
    )
    {
        BackupCatalog before = await repository.OpenAsync(ct);
        DataBackup data = new(daemon, context, schedule, Tags);
        for (int attempt = 1; ; attempt++)
        {
            _errors.Clear();
            await WriteAsync(ClusterBackup.StateFile, output => output.WriteAsync(_state.Content, ct).AsTask(), ct);
            await context.Output.WriteLineAsync($"Saved the cluster state, with {_state.Services.Count} services");
            IReadOnlyList<SavedImage> images = await SaveImagesAsync(before, ct);
            DataAttempt saved = await data.SaveAsync(_state, isLastAttempt: attempt == MaxAttempts, ct);
            if (saved.Changed.Count == 0)
            {
                return (images, saved.Results);
            }

            string names = string.Join(", ", saved.Changed.Select(static group => group.Name));
            await context.Output.WriteLineAsync($"{names} changed meanwhile, so the state is saved again");
            _state = await WaitForDeploymentsAsync(saved.Changed, ct);
        }
    }

    private async Task<SavedState> WaitForDeploymentsAsync(IReadOnlyList<BackupGroup> groups, CancellationToken ct)
    {
        long started = context.Time.GetTimestamp();
        while (true)
        {
            SavedState now = await SavedState.ReadAsync(daemon, ct);
            bool isChanging = groups.Any(group => group.IsChangingIn(now) || group.FindRolledBack(now) is not null);
            if (!isChanging || context.Time.GetElapsedTime(started) >= DeploymentTimeout)
            {
                return now;
            }

            await Task.Delay(PollPeriod, context.Time, ct);
        }
    }

    private Task WriteAsync(string file, Func<Stream, Task> writeAsync, CancellationToken ct) =>
        repository.WriteAsync(
            file,
            [.. Tags, ClusterBackup.TagOfFile(file), $"{ClusterBackup.IncarnationTag}{_state.Incarnation}"],
            writeAsync,
            ct
        );

    private async Task<IReadOnlyList<SavedImage>> SaveImagesAsync(BackupCatalog catalog, CancellationToken ct)
    {
        ImageSelection selection = new(daemon, context, _state);
        try
        {
            IReadOnlyList<SavedImage> images = await selection.GatherAsync(
                await ReadEarlierImagesAsync(catalog, ct),
                ct
            );
            foreach (string error in selection.Errors)
            {
                _errors.Add(error);
            }

            if (images.Count > 0)
            {
                await WriteAsync(ClusterBackup.ImagesFile, output => selection.WriteAsync(images, output, ct), ct);
                await context.Output.WriteLineAsync($"Saved {images.Count} images that exist in no registry");
            }

            return images;
        }
        catch (Exception e) when (!ct.IsCancellationRequested && ErrorText.Describe(e) is { } error)
        {
            _errors.Add($"images: {error}");
            return [];
        }
    }

    private async Task<IReadOnlyList<SavedImage>> ReadEarlierImagesAsync(BackupCatalog catalog, CancellationToken ct)
    {
        ClusterBackup? last = catalog.Backups.LastOrDefault(one => one.IsComplete && one.ClusterId == _state.ClusterId);
        if (last is not { Images: not null, Record: { } record })
        {
            return [];
        }

        return BackupRecord.Parse(await repository.ReadAsync(record, ClusterBackup.RecordFile, ct), last.Id).Images;
    }

    /// <summary>Only a snapshot that this manager sees, and that has the expected data, counts.</summary>
    private PlaceResult Confirm(PlaceResult result, VolumeBackup[] own)
    {
        SavedVolume volume = result.Volume;
        if (result.Error is not null)
        {
            return result;
        }

        if (Array.Find(own, one => one.Id.StartsWith(volume.Snapshot, StringComparison.Ordinal)) is not { } snapshot)
        {
            return result.Fail($"{schedule.Repository.Address} is another repository there: all nodes must share it");
        }

        string id = ClusterBackup.DataIdOf(snapshot);
        return volume.Id.Length == 0 || volume.Id == id
            ? new PlaceResult(volume with { Snapshot = snapshot.Id, Id = id })
            : result.Fail("it was replaced by another volume during the backup");
    }

    private async Task ExpireAsync(CancellationToken ct)
    {
        try
        {
            IReadOnlyList<VolumeBackup> expired = (await repository.ListAsync(ct)).FindExpired(
                _state.ClusterId,
                _state.Incarnation,
                schedule.Keep
            );
            if (expired.Count == 0)
            {
                return;
            }

            await context.Output.WriteLineAsync(
                await repository.DeleteAsync(expired, ct)
                    ? $"Deleted {expired.Count(ClusterBackup.IsState)} expired backups"
                    : "Others have locked the repository, so a later run deletes the expired backups"
            );
        }
        catch (CliException e)
        {
            throw new CliException($"backup {_id} is complete, but expired backups were not deleted: {e.Message}");
        }
    }
}
