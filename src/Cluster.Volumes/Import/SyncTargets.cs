using System.Text;
using Cluster.Agent.Import;
using Cluster.Containers.Volumes;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Import;

/// <summary>
/// Lets imports write into volumes. Unlike a restore, an import writes in place, so that an interrupted pass keeps what
/// it has received. It holds no state between passes.
/// </summary>
internal sealed class SyncTargets(VolumeSnapshots snapshots, VolumeStore store, VolumePool pool, TimeProvider time)
    : ISyncTargets
{
    /// <summary>An import gives up before it takes the last space from running services.</summary>
    private const long MinFreeBytes = 128L << 20;

    private const int BlockBytes = 512;
    private const int MaxExamples = 5;

    /// <summary>The kernel dates changes by a clock that lags by up to 10 ms.</summary>
    private static readonly TimeSpan ClockLag = TimeSpan.FromMilliseconds(20);

    public Task<TargetSpace> MeasureAsync(string volume, CancellationToken ct) => ReadAsync(volume, () =>
        {
            pool.Attach();
            if (!store.Has(volume))
            {
                return new TargetSpace(
                    pool.IsMounted ? RoomInPool() : FreeBytesAt(store.PathOf("")),
                    0,
                    HasFiles: false
                );
            }

            string root = snapshots.PathOf(volume);
            long used = TargetTree
                .Walk(root, ct)
                .Where(static entry => entry.IsFile)
                .Sum(static entry => entry.Status.Blocks * BlockBytes / Math.Max(entry.Status.Links, 1));
            long free = store.IsLinked(volume) ? RoomInPool() : FreeBytesAt(root);
            return new TargetSpace(free, used, HasFiles: !VolumeStore.IsEmpty(root));
        });

    public Task<DateTimeOffset> WriteAsync(SyncPlan plan, Func<SyncTarget, Task> writeAsync, CancellationToken ct) =>
        snapshots.OverwriteAsync(plan.Volume, plan.Labels, uses => WriteUnusedAsync(plan, uses, writeAsync, ct), ct);

    public Task<TargetChanges> FindChangesAsync(string volume, DateTimeOffset mark, CancellationToken ct) =>
        ReadAsync(volume, () =>
        {
            long count = 0;
            long sizeBytes = 0;
            DateTimeOffset newest = mark;
            List<string> examples = [];
            foreach (
                TargetEntry entry in TargetTree
                    .Walk(snapshots.PathOf(volume), ct)
                    .Where(entry => entry.ChangedAt >= mark)
            )
            {
                count++;
                sizeBytes += entry.IsFile ? entry.Status.Size : 0;
                newest = entry.ChangedAt > newest ? entry.ChangedAt : newest;
                if (examples.Count < MaxExamples)
                {
                    examples.Add("/" + Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(entry.Path)));
                }
            }

            return new TargetChanges(count, sizeBytes, newest, examples);
        });

    private static Task<T> ReadAsync<T>(string volume, Func<T> read) =>
        VolumeSnapshots.GuardAsync($"read volume {VolumeSnapshots.Checked(volume)}", () => BlockingWork.RunAsync(read));

    private static long FreeBytesAt(string path) => Math.Max(new DriveInfo(path).AvailableFreeSpace - MinFreeBytes, 0);

    /// <summary>The pool's image grows while its disk has room.</summary>
    private long RoomInPool() =>
        Math.Max(FreeBytesAt(pool.Root), FreeBytesAt(store.PathOf("")) - PoolBudget.DiskReserve);

    private async Task<DateTimeOffset> WriteUnusedAsync(
        SyncPlan plan,
        int uses,
        Func<SyncTarget, Task> writeAsync,
        CancellationToken ct
    )
    {
        string root = snapshots.PathOf(plan.Volume);
        string work = store.CreateSpare(trees: null);
        try
        {
            await BlockingWork.RunAsync(() => TargetPreparation.Apply(plan, root, ct));
            await writeAsync(new SyncTarget(root, work, RequireWritable));
        }
        finally
        {
            VolumeStore.DeleteTree(work);
        }

        DateTimeOffset mark = time.GetUtcNow();
        await Task.WhenAll(BlockingWork.RunAsync(() => Interop.SyncFileSystem(root)), Task.Delay(ClockLag, time, ct));
        RequireWritable();
        return mark;

        void RequireWritable()
        {
            if (store.UsesOf(plan.Volume) != uses || !store.Has(plan.Volume))
            {
                throw new IOException("it was used or removed during the copy");
            }

            // The free space of a volume with a size limit says nothing about the disk.
            if (FreeBytesAt(store.IsLinked(plan.Volume) ? pool.Root : store.PathOf("")) == 0)
            {
                throw new IOException($"its disk is almost full, and {MinFreeBytes >> 20} MiB must stay free");
            }
        }
    }
}
