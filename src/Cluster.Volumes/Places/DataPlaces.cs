using Cluster.Containers.Volumes;
using Cluster.Volumes.Backups;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;

namespace Cluster.Volumes.Places;

/// <summary>Shows, measures and restores the volumes and host paths of this node, for backups.</summary>
internal sealed class DataPlaces(
    VolumeSnapshots snapshots,
    VolumeStore store,
    VolumePool pool,
    RestoreStages stages,
    IPlaceUsers users,
    TimeProvider time
) : IDataPlaces
{
    public static string Describe(string place) => Path.IsPathRooted(place) ? place : $"volume {place}";

    public Task<IPlaceViews> ViewAsync(IReadOnlyList<string> places, ISharedPause shared, CancellationToken ct) =>
        VolumeSnapshots.GuardAsync<IPlaceViews>("take the snapshots", async () =>
        {
            ViewGroup group = new(await BlockingWork.RunAsync(pool.Begin), pool, time);
            try
            {
                await snapshots.InTurnsAsync(
                    places.Where(VolumeStore.IsName),
                    () => FillAsync(group, places, shared, ct),
                    ct
                );
                return group;
            }
            catch
            {
                await group.DisposeAsync();
                throw;
            }
        });

    public async Task<IReadOnlyDictionary<string, long>> MeasureAsync(
        IReadOnlyList<string> places,
        CancellationToken ct
    )
    {
        PlaceFinder finder = new(store);
        Dictionary<string, long> sizes = new(StringComparer.Ordinal);
        foreach (string name in places)
        {
            long? bytes = await VolumeSnapshots.GuardAsync($"measure {Describe(name)}", () =>
                BlockingWork.RunAsync(() => Measure(name))
            );
            if (bytes is not null)
            {
                sizes[name] = bytes.Value;
            }
        }

        return sizes;

        long? Measure(string name)
        {
            try
            {
                return finder.Find(name) is { } place ? TreeSize.Of(place.Root, ct).Bytes : null;
            }
            catch (NoFilesException)
            {
                return null;
            }
        }
    }

    public Task<string[]> FindPathsAsync(IReadOnlyList<string> paths)
    {
        IEnumerable<string> found = paths.Where(static path =>
            Path.IsPathRooted(path) && HostPath.Find(path) is not null
        );
        return VolumeSnapshots.GuardAsync("look for paths", () => BlockingWork.RunAsync(found.ToArray));
    }

    public Task<string?> DeliverAsync(string stage, string path, bool isFile, string keepAs, CancellationToken ct) =>
        VolumeSnapshots.GuardAsync($"restore {path}", async () =>
        {
            PathDelivery delivery = await BlockingWork.RunAsync(() =>
                new PathDelivery(path, keepAs, Path.GetDirectoryName(pool.Root)!)
            );
            await RequireUnmountedAsync(delivery.Target, ct);
            string spare = stages.Take(stage);
            try
            {
                await BlockingWork.RunAsync(() =>
                    delivery.Receive(isFile ? Path.Combine(spare, PlaceView.FileName) : spare, isFile, ct)
                );
                await RequireUnmountedAsync(delivery.Target, ct);
                ct.ThrowIfCancellationRequested();
                return await BlockingWork.RunAsync(delivery.Commit);
            }
            finally
            {
                await BlockingWork.RunAsync(() =>
                {
                    delivery.DeleteIncoming();
                    VolumeStore.DeleteTree(spare);
                });
            }
        });

    private async Task<bool> FillAsync(
        ViewGroup group,
        IReadOnlyList<string> places,
        ISharedPause shared,
        CancellationToken ct
    )
    {
        IReadOnlyList<string> replaced = await users.FindReplacedAsync([.. places.Where(Path.IsPathRooted)], ct);
        await BlockingWork.RunAsync(() => group.Open(places, new PlaceFinder(store), replaced));

        // A backup has no other way to a consistent copy, so it may pause for as long as the freezer allows.
        await snapshots.CaptureAsync(group.Members, GroupCapture.LongestPause, shared, ct);
        await BlockingWork.RunAsync(() => group.Build(places, DescribeBusy, ct));
        return true;
    }

    private string DescribeBusy(string place) =>
        store.Has(place) && VolumeStore.IsName(place)
            ? snapshots.DescribeBusy(place)
            : $"{Describe(place)} changes too much to be copied in a pause of {GroupCapture.LongestPause.TotalSeconds:0} s: "
                + "stop its containers first, or keep the data in a named volume and run 'cluster volume snapshot prepare'";

    /// <summary>The container would go on with the files that were put aside.</summary>
    private async Task RequireUnmountedAsync(string path, CancellationToken ct)
    {
        if (await users.IsMountedAsync(path, ct))
        {
            throw new RuntimeException($"{path} is in use: stop its containers first", IsTemporary: true);
        }
    }
}
