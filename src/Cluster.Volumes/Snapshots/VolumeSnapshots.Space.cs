using Cluster.Containers.Mounts;
using Cluster.Containers.Volumes;
using Cluster.Model.Volumes;
using Cluster.Volumes.Pool;

namespace Cluster.Volumes.Snapshots;

/// <summary>Runs the work of <see cref="VolumeLimits"/> and <see cref="ReserveAccess"/> in a volume's turn.</summary>
internal sealed partial class VolumeSnapshots
{
    private readonly ReserveAccess _reserve = new(pool, freezer);
    private VolumeLimits? _limits;

    public VolumeLimits Limits =>
        LazyInitializer.EnsureInitialized(ref _limits, () => new VolumeLimits(store, pool, EnrollAsync));

    public Task LimitAsync(string volume, string size, CancellationToken ct)
    {
        // This refuses a volume that is missing, or that mounts other storage.
        PathOf(Checked(volume));
        return Limits.OverrideAsync(volume, size, ct);
    }

    /// <summary>
    /// Copies a volume to a tree that has a project quota. The container that is being created holds the volume, so
    /// only running containers are a reason to refuse.
    /// </summary>
    private Task EnrollAsync(string volume, CancellationToken ct) =>
        InTurnAsync(
            volume,
            "limit the size of",
            async state =>
            {
                if (ProjectQuotas.UsageOf(PathOf(volume)) is not null)
                {
                    return true;
                }

                await RequireStoppedAsync(volume, ct);
                using WorkDirectory work = await BlockingWork.RunAsync(pool.Begin);
                string spare = store.CreateSpare(pool.IsMounted ? pool.Trees : null);
                try
                {
                    await BlockingWork.RunAsync(() => CopyToEnrolledTree(volume, spare));
                    await SwapAsync(volume, spare, state, ct);
                    return true;
                }
                finally
                {
                    await BlockingWork.RunAsync(() => Try(() => VolumeStore.DeleteTree(spare)));
                }
            },
            ct
        );

    /// <summary>
    /// Gives a tree the limit of the volume that it will become. The tree is filled first, because a limit must not
    /// keep data from arriving.
    /// </summary>
    private void LimitSpare(string volume, string spare, Labels labelsIfNew)
    {
        Labels labels = store.Has(volume) ? store.SettingsOf(volume).Labels : labelsIfNew;
        ProjectQuotas.TryLimit(spare, SizeLimit.Of(labels));
    }

    private bool CopyToEnrolledTree(string volume, string spare)
    {
        pool.Quotas.Enroll(spare);
        FileTrees.Copy(PathOf(volume), spare);
        Interop.SyncFileSystem(spare);
        return true;
    }

    private async Task SwapAsync(string volume, string spare, VolumeState state, CancellationToken ct)
    {
        await store.ReplaceAsync(volume, spare, Labels.Empty, store.IdentityOf(volume), CheckAsync, ct);
        state.Known = [];

        async Task CheckAsync()
        {
            // The volume may have been removed meanwhile.
            PathOf(volume);
            await RequireStoppedAsync(volume, ct);
        }
    }

    private async Task RequireStoppedAsync(string volume, CancellationToken ct)
    {
        if ((await RunningAsync(volume, ct)).Count > 0)
        {
            throw new RuntimeException(
                $"volume {volume} is in use, and is copied into the pool for its first size limit: "
                    + "stop its containers first",
                IsTemporary: true
            );
        }
    }

    /// <summary>Works on a snapshot in the volume's turn.</summary>
    private Task<T> InTurnForAsync<T>(
        string? snapshot,
        string volume,
        string what,
        Func<VolumeState, Task<T>> workAsync,
        CancellationToken ct
    ) =>
        InTurnAsync(
            volume,
            what,
            state => WithReserveAsync([new(volume, snapshot ?? "")], () => workAsync(state), ct),
            ct
        );

    /// <summary>If the snapshots belong to a move or a replica, the work also succeeds on a full pool.</summary>
    private Task<T> WithReserveAsync<T>(
        IReadOnlyList<SnapshotKey> snapshots,
        Func<Task<T>> workAsync,
        CancellationToken ct
    )
    {
        // The reserve cannot hold the full copy that a volume outside the pool needs.
        bool isOutside = snapshots.Any(one => store.Has(one.Volume) && !IsInPool(one.Volume));
        bool areCopies = snapshots.All(static one => VolumeSnapshotNames.IsCopy(one.Name));
        return areCopies && !isOutside ? _reserve.RunAsync(workAsync, () => FindWritersAsync(ct), ct) : workAsync();
    }

    private bool IsInPool(string volume) => !pool.IsMounted || store.IsLinked(volume);

    private async Task<IReadOnlyList<string>> FindWritersAsync(CancellationToken ct)
    {
        SortedSet<string> writers = new(StringComparer.Ordinal);
        foreach (string volume in store.Named().Select(static directory => directory.Name).Where(IsInPool))
        {
            writers.UnionWith(await RunningAsync(volume, ct));
        }

        return [.. writers];
    }
}
