using Cluster.Agent.Metrics;
using Cluster.Agent.Runtime;
using Cluster.Containers.Mounts;
using Cluster.Containers.Spec;
using Cluster.Model.Logs;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Volumes;

/// <summary>
/// Looks after the anonymous volumes of tasks, which are mostly an image's <c>VOLUME</c>. Each task starts with new ones.
/// One that has changed outlives its task within the limits of <see cref="TaskData"/>. Thread-safe.
/// </summary>
internal sealed class TaskVolumes(VolumeStore store, VolumeOrigins origins, TimeProvider time)
{
    private const string OriginLabel = "cluster.volume.kept-from";
    private const int MaxKept = 200;

    /// <summary>Kept volumes must not be what fills a disk.</summary>
    private const int MinFreePercent = 10;

    public VolumeOrigins Origins => origins;

    /// <summary>Lists the volumes of existing tasks, and the newest kept one of each mount.</summary>
    public IEnumerable<TaskData> List() =>
        origins
            .All.Where(origin => !origin.IsTaken && store.Has(origin.StoredName))
            .DistinctBy(static origin =>
                (origin.Service, origin.Slot, origin.Target, origin.Kept is null ? origin.Name : "")
            )
            .GroupBy(static origin => (origin.Service, origin.Slot, origin.Target))
            .SelectMany(static ofMount => ofMount.Index())
            .OrderBy(static one => one.Index)
            .Select(static one => Describe(one.Item));

    /// <summary>Returns the mount with the files that a restore has for it, if there are any.</summary>
    public VolumeUse WithRestored(LogSource task, VolumeUse volume)
    {
        string restored = RestoredVolumes.NameOf(task.ServiceName, task.Slot, volume.Target);
        return store.Has(restored) ? volume with { Seed = store.PathOf(restored) } : volume;
    }

    /// <summary>Must be called when the volume is filled, and before its container starts.</summary>
    public void Note(LogSource task, VolumeUse volume) =>
        origins.Add(
            new VolumeOrigin(volume.Name, task.TaskId, task.ServiceName, task.Slot, volume.Target)
            {
                // Files are dated by the machine's clock.
                CreatedAt = TimeProvider.System.GetUtcNow(),
                IsFromImage = volume.Seed is null,
            }
        );

    /// <summary>Notes the volumes of a task that an older version has started.</summary>
    public void Adopt(LogSource task, IEnumerable<OciMount> mounts)
    {
        string prefix = VolumeStore.AnonymousPrefixOf(task.TaskId);
        foreach ((string target, _, string source, _) in mounts)
        {
            string name = Path.GetFileName(source);
            if (name.StartsWith(prefix, StringComparison.Ordinal) && store.Has(name))
            {
                origins.Add(
                    new VolumeOrigin(name, task.TaskId, task.ServiceName, task.Slot, target)
                    {
                        CreatedAt = Interop.BirthOf(source) ?? Directory.GetCreationTimeUtc(source),
                    }
                );
            }
        }
    }

    /// <summary>Whether the volume has anything but the image's files. It visits every file.</summary>
    public bool HasData(VolumeOrigin origin) =>
        store.Has(origin.StoredName) && (origin.Kept is not null || Measure(origin) is not null);

    /// <summary>Keeps the changed volumes of a task that is gone, and deletes its others.</summary>
    public async Task RetireAsync(TaskId task, CancellationToken ct)
    {
        VolumeOrigin[] own = [.. origins.All.Where(origin => origin.TaskId == task)];
        foreach (VolumeOrigin origin in own.Where(origin => store.Has(origin.Directory)))
        {
            if (await Task.Run(() => Measure(origin), ct) is not { } kept)
            {
                origins.Remove(origin);
                continue;
            }

            try
            {
                origins.Update(origin.Name, stored => stored with { Kept = kept });
                string name = await store.KeepAsync(origin.Directory, ct);
                await store.RelabelAsync(
                    name,
                    labels => labels.With(OriginLabel, $"{origin.Service}.{origin.Slot}:{origin.Target}"),
                    ct
                );
            }
            catch (Exception e) when (e is IOException or RuntimeException && IsDiskAlmostFull())
            {
                // It would expire at once, and the disk needs the space.
                origins.Remove(origin);
            }
        }

        store.RemoveAnonymous(task);
    }

    /// <summary>Deletes the kept volumes beyond the limits. Those of a crash loop go first, as they were used briefly.</summary>
    /// <param name="removeAsync">Removes a volume, unless a container has mounted it by its name.</param>
    /// <param name="ct">Cancels the operation.</param>
    public async Task ExpireAsync(Func<string, Task> removeAsync, CancellationToken ct)
    {
        foreach (
            VolumeOrigin gone in origins.All.Where(origin => !store.Has(origin.Directory) && !store.Has(origin.Name))
        )
        {
            origins.Remove(gone);
        }

        long bytes = 0;
        int count = 0;
        VolumeOrigin[] all = [.. origins.All.Where(origin => origin.Kept is not null && store.Has(origin.Name))];
        Stack<VolumeOrigin> remaining = [];
        foreach (VolumeOrigin origin in all.OrderByDescending(static origin => origin.Kept!.UsedFor))
        {
            ct.ThrowIfCancellationRequested();
            bool isRecent = time.GetUtcNow() - origin.Kept!.Since < TaskData.KeptFor;
            if (isRecent && count < MaxKept && bytes + origin.Kept.SizeBytes <= TaskData.MaxKeptBytes)
            {
                bytes += origin.Kept.SizeBytes;
                count++;
                remaining.Push(origin);
            }
            else
            {
                await removeAsync(origin.Name);
            }
        }

        while (remaining.TryPop(out VolumeOrigin? origin) && IsDiskAlmostFull())
        {
            await removeAsync(origin.Name);
        }
    }

    private static TaskData Describe(VolumeOrigin origin) =>
        new(
            origin.Kept is null ? TaskDataKind.Volume : TaskDataKind.Kept,
            origin.TaskId,
            origin.Service,
            origin.Slot,
            origin.Target,
            origin.Name
        );

    /// <summary>Returns null if the volume is empty, or still as the image has filled it.</summary>
    private KeptVolume? Measure(VolumeOrigin origin)
    {
        TreeUsage usage = TreeUsage.Of(store.PathOf(origin.Directory));
        bool isChanged = usage.ChangedAt > (origin.IsFromImage ? origin.CreatedAt : default);
        TimeSpan usedFor = usage.ChangedAt > origin.CreatedAt ? usage.ChangedAt - origin.CreatedAt : TimeSpan.Zero;
        return isChanged ? new KeptVolume(time.GetUtcNow(), usage.SizeBytes, usedFor) : null;
    }

    private bool IsDiskAlmostFull() => DiskUsage.Of(store.PathOf(".")).HasLessFreeThan(MinFreePercent);
}
