using Cluster.Containers.Files;
using Cluster.Containers.Images;
using Cluster.Containers.Mounts;
using Cluster.Containers.Spec;
using Cluster.Containers.Volumes;
using Cluster.Model.Logs;
using Cluster.Model.Volumes;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Containers.Runtime;

/// <summary>Prepares a container's mounts: volumes, images, and subpaths of them.</summary>
internal sealed class MountMaker(VolumeStore volumes, ImageStore images, TaskSnapshots snapshots, TaskMounts parts, EtcFiles files)
{
    private const string Memory = "tmpfs";

    /// <summary>
    /// The tmpfs(5) options that have no value. All other options without a value are generic mount options.
    /// </summary>
    private static readonly string[] MemoryWords = ["noswap", "inode32", "inode64"];

    /// <summary>Null if this engine has no volume snapshots.</summary>
    public IVolumeBackups? Backups { get; set; }

    /// <summary>Null if this engine has no volume pool.</summary>
    public IVolumeLimits? Limits { get; set; }

    public required TaskVolumes Anonymous { get; init; }

    public required VolumeTakeovers Takeovers { get; init; }

    /// <summary>Waits while a command replaces the files of one of the container's volumes.</summary>
    public async Task WaitForVolumesAsync(ContainerPlan plan, CancellationToken ct)
    {
        if (Backups is not { } backups) return;
        foreach (Mount mount in plan.Container.Mounts.Concat(plan.SharedMounts))
            if (mount is { Type: Model.States.MountType.Volume, Storage: null }) await backups.WaitUntilOpenAsync(mount.Source, ct);
    }

    /// <summary>Prevents the removal of the volumes until the container has been created.</summary>
    public IDisposable Hold(MountPlan plan) => volumes.Hold(plan.Volumes.Select(static volume => volume.Name));

    /// <param name="root">The container's root, from which a new volume is filled.</param>
    public async Task<List<OciMount>> MakeAsync(TaskId taskId, MountPlan plan, OverlayMount root, CancellationToken ct)
    {
        parts.Remove(taskId);
        foreach ((string directory, string target) in plan.Filled)
            await volumes.FillAsync(directory, target, root, files.MountPoint(taskId), ct);

        // All are checked first, so that a task which has to wait creates none of its other volumes.
        foreach (ExpectedVolume expected in plan.Volumes.Select(static volume => volume.Expected).OfType<ExpectedVolume>())
            await volumes.VerifyAsync(expected, ct);
        List<OciMount> mounts = [.. plan.Mounts];
        foreach (VolumeUse volume in plan.Volumes) mounts.Add(await MakeAsync(taskId, plan.Owner, volume, root, mounts, ct));
        for (int i = 0; i < plan.Images.Count; i++) mounts.Add(await MakeAsync(taskId, plan.Images[i], $"{taskId}-{i}", ct));
        return mounts;
    }

    /// <summary>Creates the tmpfs mounts of a container that is being started.</summary>
    public List<OciMount> MakeMemory(TaskId taskId, IEnumerable<OciMount> mounts) =>
        [.. mounts.Select(mount => mount.Type == Memory ? MakeMemory(taskId, mount) : mount)];

    /// <summary>Removes the temporary mounts once the container has its own.</summary>
    public void Finish(TaskId taskId) => parts.Remove(taskId);

    /// <param name="others">Gets the mount that describes a snapshot.</param>
    private async Task<OciMount> MakeAsync(
        TaskId taskId, LogSource? owner, VolumeUse volume, OverlayMount root, List<OciMount> others, CancellationToken ct)
    {
        if (volume.IsExternal && !volumes.Has(volume.Name))
            throw new RuntimeException($"there is no volume {volume.Name} on this node, and it is external: create it first", IsTemporary: false);
        if (volumes.SettingsOf(volume.Name).Storage is { } storage)
        {
            if (volume.Subpath.Length > 0)
            {
                throw new RuntimeException(
                    $"volume {volume.Name} has options on this node, so volume-subpath is not allowed: put the path in its device option",
                    IsTemporary: false);
            }

            if (SizeLimit.Validate(volume.Labels, storage) is { } wrong)
                throw new RuntimeException($"volume {volume.Name}: {wrong.Message}", IsTemporary: false);
            if (storage.IsDirectory && volume.Copies) await volumes.FillAsync(storage.Device, volume.Target, root, files.MountPoint(taskId), ct);
            return StorageMount.Of(storage, volume.Target, volume.IsReadOnly);
        }

        if (volume.Subpath == VolumeSnapshotNames.Subpath && Backups is { } backups)
        {
            SnapshotView view = await backups.ViewAsync(volume.Name, taskId, ct);
            others.Add(MountPlan.Of(volume with { Target = $"{BackupTags.Directory}/{volume.Name}", IsReadOnly = true }, view.Tags));
            return MountPlan.Of(volume, view.Tree);
        }

        if (Limits is not null) volume = await Limits.AdmitAsync(volume, ct);
        string path = await EnsureAsync(taskId, owner, volume, root, ct);
        if (Limits is not null) await Limits.EnforceAsync(volume, ct);
        if (volume.Subpath.Length == 0) return MountPlan.Of(volume, path);
        using SafeFileHandle directory = Interop.OpenDirectoryPath(path);
        return MountPlan.Of(volume, parts.MountPart(taskId, directory, volume.Subpath)
            ?? throw new RuntimeException($"there is no {volume.Subpath} in volume {volume.Name} of this node: create it first", IsTemporary: false));
    }

    private async Task<string> EnsureAsync(TaskId taskId, LogSource? owner, VolumeUse volume, OverlayMount root, CancellationToken ct)
    {
        if (owner is null || volume.IsScratch) return await volumes.EnsureAsync(volume, root, files.MountPoint(taskId), ct);
        if (!VolumeStore.IsName(volume.Name))
        {
            volume = Anonymous.WithRestored(owner, volume);
            string own = await volumes.EnsureAsync(volume, root, files.MountPoint(taskId), ct);
            if (!volume.IsReadOnly) Anonymous.Note(owner, volume);
            return own;
        }

        // A volume that waits for its data stays empty, also for the containers of other services.
        bool takesOver = await Task.Run(() => Takeovers.IsDue(owner, volume), ct);
        if (takesOver || Takeovers.IsPlanned(volume.Name)) volume = volume with { Copies = false };
        string path = await volumes.EnsureAsync(volume, root, files.MountPoint(taskId), ct);
        if (takesOver) Takeovers.Plan(owner, volume);
        return path;
    }

    private OciMount MakeMemory(TaskId taskId, OciMount mount)
    {
        ILookup<bool, string> options = mount.Options.ToLookup(
            static option => option.Contains('=', StringComparison.Ordinal) || MemoryWords.Contains(option));
        string source = parts.MountMemory(taskId, string.Join(',', options[true]));
        return new OciMount(mount.Destination, "bind", source, ["rbind", "rprivate", .. options[false]]);
    }

    private async Task<OciMount> MakeAsync(TaskId taskId, ImageUse use, string key, CancellationToken ct)
    {
        ImageLayers image = await images.FindAsync(use.Image, ct);
        OverlayMount layers = OverlayMount.Of(await snapshots.PrepareAsync(taskId, key, image, ct));
        string source = await parts.MountImageAsync(taskId, layers, use.Subpath)
            ?? throw new RuntimeException($"there is no {use.Subpath} in image {use.Image}", IsTemporary: false);
        return new OciMount(use.Target, "bind", source, ["rbind", "rprivate", "ro", "nodev"]);
    }
}
