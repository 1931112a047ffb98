using System.Collections.Concurrent;
using Cluster.Backups.Catalog;

namespace Cluster.Backups.Scheduling;

/// <summary>
/// Saves the data of all stacks so that it fits a cluster state. If a stack is deployed between that state and its
/// snapshots, the run goes on with a newer state, and saves again only what does not fit that one.
/// </summary>
internal sealed class DataBackup(
    DaemonConnection daemon,
    CliContext context,
    BackupSchedule schedule,
    IReadOnlyList<string> tags
)
{
    private const int MaxGroupsAtOnce = 4;

    /// <summary>The results without errors, by <see cref="KeyOf"/>.</summary>
    private readonly ConcurrentDictionary<string, IReadOnlyList<PlaceResult>> _saved = [];

    /// <summary>A node works on one group at a time, because the snapshots of each may be full copies.</summary>
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = [];

    /// <param name="state">The state that the repository has.</param>
    /// <param name="isLastAttempt">Whether a stack that has changed is saved nevertheless, with an error.</param>
    /// <param name="ct">Cancels the work.</param>
    public async Task<DataAttempt> SaveAsync(SavedState state, bool isLastAttempt, CancellationToken ct)
    {
        ConcurrentQueue<PlaceResult> results = [];
        ConcurrentQueue<BackupGroup> changed = [];
        await Parallel.ForEachAsync(
            BackupGroup.Of(state, await VolumeSelection.FindAsync(daemon, state, schedule.Scope, ct)),
            new ParallelOptions { MaxDegreeOfParallelism = MaxGroupsAtOnce, CancellationToken = ct },
            async (group, token) =>
            {
                string key = KeyOf(group, state);
                IReadOnlyList<PlaceResult>? saved = _saved.GetValueOrDefault(key)
                    ?? await InTurnAsync(group, () => SaveAsync(state, group, isLastAttempt, token), token);
                if (saved is null)
                {
                    changed.Enqueue(group);
                    return;
                }

                if (saved.All(static result => result.Error is null))
                {
                    _saved[key] = saved;
                }

                saved.ToList().ForEach(results.Enqueue);
            }
        );
        return new DataAttempt(
            [.. results.OrderBy(static result => result.Volume.Label, StringComparer.Ordinal)],
            [.. changed]
        );
    }

    private static string KeyOf(BackupGroup group, SavedState state) =>
        string.Join(
            '\n',
            [
                group.ReleaseIn(state),
                .. group.Places.Select(static place => $"{place.Volume.Host} {place.Volume.NodeId}"),
            ]
        );

    /// <summary>Returns null if the group's release has changed since the state was read.</summary>
    private async Task<IReadOnlyList<PlaceResult>?> SaveAsync(
        SavedState state,
        BackupGroup group,
        bool isLastAttempt,
        CancellationToken ct
    )
    {
        if (group.FindRolledBack(state) is { } stack)
        {
            string reason = $"stack {stack} was being rolled back with its data: back up again when that has ended";
            return [.. group.Places.Select(place => new PlaceResult(place.Volume).Fail(reason))];
        }

        await using GroupBackup backup = new(daemon, context, state, schedule, group, tags);
        await backup.TakeSnapshotsAsync(ct);
        SavedState now = await SavedState.ReadAsync(daemon, ct);
        if (!isLastAttempt && !Fits())
        {
            return null;
        }

        IReadOnlyList<PlaceResult> results = await backup.UploadAsync(now, ct);
        now = backup.IsOfOneInstant ? now : await SavedState.ReadAsync(daemon, ct);
        if (Fits())
        {
            return results;
        }

        string changing = $"{group.Name} changed during each attempt, so the data may not fit the saved release";
        return isLastAttempt
            ? [.. results.Select(result => result.Error is null ? result.Fail(changing) : result)]
            : null;

        bool Fits() => group.ReleaseIn(now) == group.ReleaseIn(state);
    }

    private async Task<T> InTurnAsync<T>(BackupGroup group, Func<Task<T>> work, CancellationToken ct)
    {
        List<SemaphoreSlim> taken = [];
        try
        {
            // All groups wait for their nodes in the same order, so that none waits for another in a circle.
            foreach (
                string node in group
                    .Places.Select(static place => place.Volume.NodeId)
                    .Distinct()
                    .Order(StringComparer.Ordinal)
            )
            {
                SemaphoreSlim turn = _turns.GetOrAdd(node, static _ => new SemaphoreSlim(1, 1));
                await turn.WaitAsync(ct);
                taken.Add(turn);
            }

            return await work();
        }
        finally
        {
            taken.ForEach(static turn => turn.Release());
        }
    }
}

/// <param name="Results">The places of the groups that have not changed.</param>
/// <param name="Changed">The groups that need a newer state.</param>
internal sealed record DataAttempt(IReadOnlyList<PlaceResult> Results, IReadOnlyList<BackupGroup> Changed);
