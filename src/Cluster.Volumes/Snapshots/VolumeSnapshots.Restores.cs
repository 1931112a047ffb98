using Cluster.Containers.Volumes;
using Cluster.Model.Volumes;
using Cluster.Volumes.Backups;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Volumes.Snapshots;

/// <summary>Describes snapshots for backups, and makes volumes of restored backups.</summary>
internal sealed partial class VolumeSnapshots
{
    /// <summary>Smaller files have no holes worth looking for.</summary>
    public const long MinSparseBytes = 1 << 20;

    private const int BlockBytes = 512;

    private readonly RestoreStages _stages = new(store, pool, time);

    public VolumeGates Gates { get; } = new();

    public IDataPlaces Places => new Places.DataPlaces(this, store, pool, _stages, placeUsers, time);

    public IDisposable Close(string volume) => Gates.Close(Checked(volume));

    public async Task<bool> IsInUseAsync(string volume, CancellationToken ct) =>
        store.UsesOf(volume) < 0 || (await RunningAsync(volume, ct)).Count > 0;

    public bool IsPrepared(string volume) => store.IsLinked(volume) || (!pool.IsMounted && pool.CanShare);

    public string DescribeBusy(string volume)
    {
        string remedy = Lack is { } lack
            ? $"stop its containers first, because on this node {lack}"
            : $"run 'cluster volume snapshot prepare {volume}', which moves it into the pool with one restart";
        return $"volume {volume} changes too much to be copied consistently without reflinks: {remedy}";
    }

    public Task<IVolumeStage> StageAsync(string volume, long sizeBytes, CancellationToken ct) =>
        GuardAsync(volume.Length > 0 ? $"restore volume {volume}" : "receive the backup", () => BlockingWork.RunAsync(
                () =>
                {
                    pool.Attach();
                    bool exists = volume.Length > 0 && store.Has(Checked(volume));
                    if (exists)
                    {
                        // Refuses a volume whose files are elsewhere.
                        PathOf(volume);
                    }

                    return _stages.Create(replaces: exists, Math.Max(sizeBytes, 0));
                }
            ));

    public Task CommitAsync(string stage, string volume, string? keepAs, BackupTags origin, CancellationToken ct) =>
        InTurnAsync(
            volume,
            "restore",
            async state =>
            {
                RequireExistence(volume, mustExist: keepAs is not null);
                int uses = await RequireUnusedAsync(volume, ct);
                string tree = _stages.Take(stage);
                try
                {
                    await KeepingAsync(volume, state, keepAs, () => SwapAsync(tree, uses, state), ct);
                    state.Known = [];
                    return true;
                }
                finally
                {
                    // After the swap, these are the replaced files.
                    await BlockingWork.RunAsync(() => Try(() => VolumeStore.DeleteTree(tree)));
                }

                async Task<bool> SwapAsync(string spare, int usesBefore, VolumeState replaced)
                {
                    LimitSpare(volume, spare, origin.Labels);
                    await Task.Run(() => Interop.SyncFileSystem(spare), ct);
                    StoredIdentity identity = IdentityAfterRestore(volume, origin.Identity);
                    await store.ReplaceAsync(volume, spare, origin.Labels, identity, CheckAsync, ct);
                    return true;

                    async Task CheckAsync()
                    {
                        RequireExistence(volume, mustExist: keepAs is not null);
                        if (await RequireUnusedAsync(volume, ct) != usesBefore)
                        {
                            throw InUse(volume);
                        }

                        replaced.Swaps++;
                    }
                }
            },
            ct
        );

    private void RequireExistence(string volume, bool mustExist)
    {
        if (store.Has(volume) == mustExist)
        {
            return;
        }

        string change = mustExist ? "has left this node" : "was created on this node";
        throw new RuntimeException($"volume {volume} {change} during the download: restore again", IsTemporary: false);
    }

    private BackupTags TagsOf(string volume, Manifest manifest)
    {
        VolumeIdentity identity = StoredIdentity.FromLabels(volume, manifest.Labels).Identity;
        return new BackupTags(identity, manifest.Head.SizeBytes, store.SettingsOf(volume).Labels)
        {
            UsedBytes = manifest.Entries.Where(static entry => entry is { IsFile: true, LinkTo: 0 }).Sum(UsedBy),
        };

        long UsedBy(TreeEntry file)
        {
            if (file.Size < MinSparseBytes)
            {
                return file.Size;
            }

            using SafeFileHandle content = StateOf(volume).Shelf.Open(file.Content);
            return Math.Min(file.Size, Interop.InodeOf(content, "")!.Value.Blocks * BlockBytes);
        }
    }
}
