using System.Globalization;
using Cluster.Containers.Images;
using Cluster.Containers.Spec;
using Cluster.Containers.Volumes;
using Cluster.Model.States;
using Cluster.Model.Volumes;

namespace Cluster.Containers.Mounts;

/// <summary>
/// A volume mount: the store's volume <paramref name="Name"/> at <paramref name="Target"/> in the container.
/// </summary>
internal sealed record VolumeUse(string Name, string Target, bool IsReadOnly, bool Copies)
{
    /// <summary>The part of the volume to mount. Empty means all of it.</summary>
    public string Subpath { get; init; } = "";

    /// <summary>A directory from which a new volume is filled instead of the image. Null if there is none.</summary>
    public string? Seed { get; init; }

    public bool IsScratch { get; init; }

    /// <summary>The volume must already exist, and is not created here.</summary>
    public bool IsExternal { get; init; }

    /// <summary>The data that the volume must have. Null if any will do, also a new volume.</summary>
    public ExpectedVolume? Expected { get; init; }

    /// <summary>The labels to apply if the volume is new, or if its own stack has changed them.</summary>
    public Labels Labels { get; init; } = Labels.Empty;

    /// <summary>
    /// An existing volume is filled from the image again when it is empty. This excludes anonymous volumes, which their
    /// own container may have emptied.
    /// </summary>
    public bool IsFilledAgain => Copies && VolumeStore.IsName(Name) && !AnonymousVolume.Is(Labels);
}

/// <summary>
/// An image mount: the image's files, or those under <paramref name="Subpath"/>, at a target in the container.
/// </summary>
internal sealed record ImageUse(string Image, string Target, string Subpath);

/// <summary>
/// A container's bind and tmpfs mounts, ready for its OCI spec, and the volumes and images that must still be prepared.
/// Pure, except for checking that sources exist.
/// </summary>
internal sealed record MountPlan(IReadOnlyList<OciMount> Mounts, IReadOnlyList<VolumeUse> Volumes, IReadOnlyList<ImageUse> Images)
{
    private static readonly string[] Propagations = ["rprivate", "private", "rshared", "shared", "rslave", "slave"];

    /// <summary>
    /// Host directories used as volumes. An empty one is filled with the image's content at the target, like a new
    /// volume.
    /// </summary>
    public IReadOnlyList<(string Directory, string Target)> Filled { get; init; } = [];

    /// <summary>Null for a standalone container.</summary>
    public Model.Logs.LogSource? Owner { get; init; }

    public static MountPlan Of(ContainerPlan plan, ImageConfig image)
    {
        MountPlan mounts = Of(plan.TaskId, plan.Container, image, Path.Exists, plan.SharedMounts);
        return mounts with { Volumes = [.. mounts.Volumes.Select(WithExpected)], Owner = plan.LogSource };

        VolumeUse WithExpected(VolumeUse use) => use with { Expected = plan.ExpectedVolumes.FirstOrDefault(expected => expected.Name == use.Name) };
    }

    /// <summary>Returns the mounts that other containers can share.</summary>
    public static ValueList<Mount> SharedOf(ContainerPlan plan, ImageConfig image) =>
    [
        .. plan.Container.Mounts.Concat(plan.SharedMounts).Where(static mount => mount.Type == MountType.Bind || mount.Storage is not null),
        .. Of(plan.TaskId, plan.Container, image, static _ => true, plan.SharedMounts).Volumes.Select(static volume => new Mount
        {
            Type = MountType.Volume, Source = volume.Name, Target = volume.Target, ReadOnly = volume.IsReadOnly, NoCopy = !volume.Copies,
            Subpath = volume.Subpath, IsExternal = volume.IsExternal, VolumeLabels = volume.Labels,
        }),
    ];

    /// <param name="exists">Returns whether a host path exists.</param>
    /// <param name="shared">Mounts from other containers, which may include anonymous volumes.</param>
    public static MountPlan Of(
        TaskId taskId, ContainerSpec container, ImageConfig image, Func<string, bool> exists, ValueList<Mount> shared = default)
    {
        List<OciMount> mounts = [];
        List<VolumeUse> volumes = [];
        List<ImageUse> images = [];
        List<(string, string)> filled = [];
        SortedSet<string> targets = new(StringComparer.Ordinal);
        foreach ((Mount mount, bool isShared) in container.Mounts.Select(static own => (own, false)).Concat(shared.Select(static one => (one, true))))
        {
            string target = Target(mount.Target);
            if (!targets.Add(target)) throw Wrong($"duplicate mount point: {target}");
            switch (mount.Type)
            {
                case MountType.Bind: mounts.Add(Bind(mount, target, exists)); break;
                case MountType.Tmpfs: mounts.Add(Tmpfs(mount, target)); break;
                case MountType.Volume when mount.Storage is { } storage:
                    mounts.Add(StorageMount.Of(storage, target, mount.ReadOnly));
                    if (storage.IsDirectory && !mount.NoCopy) filled.Add((storage.Device, target));
                    break;
                case MountType.Volume: volumes.Add(Volume(taskId, mount, target, volumes.Count, isShared)); break;
                case MountType.Image: images.Add(new ImageUse(mount.Source, target, mount.Subpath)); break;
                default: throw Wrong($"unknown mount type {mount.Type}");
            }
        }

        foreach (string path in image.Volumes)
        {
            string target = Target(path);
            if (targets.Add(target))
                volumes.Add(new VolumeUse(VolumeStore.Anonymous(taskId, volumes.Count), target, IsReadOnly: false, Copies: true));
        }

        return new MountPlan(mounts, volumes, images) { Filled = filled };
    }

    public static OciMount Of(VolumeUse volume, string source) =>
        new(volume.Target, "bind", source, ["rbind", "rprivate", volume.IsReadOnly ? "ro" : "rw"]);

    private static OciMount Bind(Mount mount, string target, Func<string, bool> exists)
    {
        if (!mount.Source.StartsWith('/')) throw Wrong($"invalid mount config for type \"bind\": the source path '{mount.Source}' is not absolute");
        if (!exists(mount.Source))
        {
            // The install command of Portainer's agent has this mount. An empty directory would mislead a backup tool.
            string advice = mount.Source.TrimEnd('/') == "/var/lib/docker/volumes" ? "; volumes are not kept there: leave this mount out" : "";
            throw Wrong($"invalid mount config for type \"bind\": bind source path does not exist: {mount.Source}{advice}");
        }

        string propagation = mount.Propagation is { Length: > 0 } given ? given : "rprivate";
        if (!Propagations.Contains(propagation, StringComparer.Ordinal))
            throw Wrong($"the bind propagation '{propagation}' is not one of {string.Join(", ", Propagations)}");
        return new OciMount(target, "bind", mount.Source, ["rbind", propagation, mount.ReadOnly ? "ro" : "rw"]);
    }

    private static OciMount Tmpfs(Mount mount, string target)
    {
        List<string> options = ["noexec", "nosuid", "nodev"];
        options.RemoveAll(option => mount.TmpfsOptions.Contains(option[2..]));
        options.AddRange(mount.TmpfsOptions);
        if (mount.ReadOnly) options.Add("ro");
        if (mount.TmpfsSizeBytes > 0) options.Add(string.Create(CultureInfo.InvariantCulture, $"size={mount.TmpfsSizeBytes}"));
        options.Add("mode=" + (mount.TmpfsMode is { } mode ? Convert.ToString(mode, 8) : "1777"));
        return new OciMount(target, "tmpfs", "tmpfs", options);
    }

    /// <summary>
    /// A subpath mount is not filled from the image: the content at the target does not belong at the volume's root.
    /// </summary>
    private static VolumeUse Volume(TaskId taskId, Mount mount, string target, int index, bool isShared)
    {
        if (mount.Source.Length > 0 && !isShared && !VolumeStore.IsName(mount.Source))
            throw Wrong($"'{mount.Source}' is not a volume name: letters, digits, _ . - and a letter or digit first");
        string name = mount.Source.Length > 0 ? mount.Source : VolumeStore.Anonymous(taskId, index);
        return new VolumeUse(name, target, mount.ReadOnly, Copies: !mount.NoCopy && mount.Subpath.Length == 0)
        {
            Subpath = mount.Subpath,
            IsExternal = mount.IsExternal,
            IsScratch = mount.Data == DataUse.Scratch,
            Labels = mount.VolumeLabels,
        };
    }

    private static string Target(string text)
    {
        if (!text.StartsWith('/')) throw Wrong($"invalid mount path: '{text}' mount path must be absolute");
        string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(text));
        return target.Length > 1 ? target : throw Wrong("invalid mount path: the destination cannot be '/'");
    }

    private static RuntimeException Wrong(string message) => new(message, IsTemporary: false);
}
