using Cluster.Compose.Volumes;
using Cluster.Model.Csi;
using Cluster.Model.Volumes;

namespace Cluster.Compose.Sections;

/// <summary>
/// Reads a service's <c>volumes</c> and <c>tmpfs</c>. Host paths are treated as paths on the container's node.
/// </summary>
internal sealed class ServiceMounts(VolumeSection declared, SourceFiles files, StackNames names)
{
    private const string SharedMemory = "/dev/shm", DockersFiles = "/var/lib/docker/";

    public const string DataKey = "x-cluster-data";
    private const string NoSelinux = "this has no effect: containers have no SELinux labels";

    public ValueList<Mount> Read(Field volumes, Field tmpfs, Field sharedMemory)
    {
        IEnumerable<Mount?> mounts = volumes.Items().Select(item => item.IsMap ? ReadLong(item) : ReadShort(item))
            .Concat(tmpfs.OneOrMore().Select(ReadTmpfs));
        if (sharedMemory.Bytes() is { } bytes)
            mounts = mounts.Append(new Mount { Type = MountType.Tmpfs, Target = SharedMemory, TmpfsSizeBytes = bytes });
        return mounts.OfType<Mount>()
            .Select(mount => mount.Type == MountType.Volume && declared.Csi.Has(mount.Source) ? mount with { Type = MountType.Cluster } : mount)
            .Select(mount => mount.Type == MountType.Volume ? Declared(mount) : mount)
            .OrderBy(mount => mount.Target, StringComparer.Ordinal).ToValueList();
    }

    private Mount Declared(Mount mount) => mount with
    {
        Storage = declared.StorageOf(mount.Source),
        IsExternal = declared.IsExternal(mount.Source),
        Data = mount is { Data: DataUse.Unspecified, ReadOnly: false } ? declared.UseOf(mount.Source) : mount.Data,
        VolumeLabels = Labels.From(declared.LabelsOf(mount.Source).Items.Concat(mount.VolumeLabels.Items)),
    };

    private Mount? ReadShort(Field item)
    {
        if (item.Text() is not { } text) return null;
        string[] parts = text.Split(':');
        if (parts.Length > 3 || parts.Contains(""))
        {
            item.Error($"'{text}' is not a volume: {VolumeSyntax.Advice}");
            return null;
        }

        if (parts.Length == 1) return new Mount { Type = MountType.Volume, Target = parts[0] };
        bool isPath = VolumeSyntax.IsPath(parts[0]);
        Mount mount = new() { Type = isPath ? MountType.Bind : MountType.Volume, Source = SourceOf(item, isPath, parts[0]), Target = parts[1] };
        if (isPath) mount = WithDirectory(item, mount, parts[0]);
        foreach (string option in parts.Length < 3 ? [] : parts[2].Split(',')) mount = WithOption(item, mount, option);
        return mount;
    }

    /// <summary>
    /// Docker Compose creates a missing source directory, and existing files rely on that; in Swarm the task fails.
    /// Nodes create it too, unless the source is a file, which the directory would only block.
    /// </summary>
    private Mount WithDirectory(Field field, Mount mount, string source)
    {
        bool isFile = files.IsFile(mount.Source) || VolumeSyntax.IsSocket(mount.Source);
        if (isFile && source[0] != '/')
            field.Warn($"{mount.Source} must exist on the nodes, because local files are not copied: declare it under 'configs' to distribute it");
        else if (!isFile && source[0] != '/')
            field.Warn($"{mount.Source} is a separate path on each node, created if missing: its local content is not copied");
        return mount with { CreatesSource = !isFile };
    }

    private static Mount WithOption(Field item, Mount mount, string option)
    {
        if (option is "z" or "Z") item.Warn($"{option}: {NoSelinux}");
        Result<Mount> next = VolumeSyntax.WithOption(mount, option);
        if (next.IsOk) return next.Value;
        item.Error(next.Error!.Message);
        return mount;
    }

    private static Mount? ReadTmpfs(Field item)
    {
        if (item.Text() is not { } text) return null;
        Result<Mount> mount = TmpfsSyntax.Parse(text);
        if (mount.IsOk) return mount.Value;
        item.Error(mount.Error!.Message);
        return null;
    }

    private Mount? ReadLong(Field item)
    {
        FieldMap map = item.Map();
        MountType? type = map["type"].Parse(TypeOf);
        if (!map["type"].IsPresent) item.Error("type is missing: volume, bind, tmpfs or image");
        Field source = map["source"], target = map["target"];
        FieldMap bind = map["bind"].Map(), volume = map["volume"].Map(), tmpfs = map["tmpfs"].Map(), image = map["image"].Map();
        Mount mount = new()
        {
            Type = type ?? MountType.Volume,
            Source = type is not null && source.Text() is { } text
                ? type == MountType.Image || (type == MountType.Cluster && CsiVolumeSpecValidator.GroupOf(text) is not null) ? text
                    : SourceOf(source, type == MountType.Bind, text)
                : "",
            Target = target.Text() ?? "",
            ReadOnly = map["read_only"].Flag() ?? false,
            Data = map[DataKey].Parse(MountData.Parse) ?? default,
            VolumeLabels = volume["labels"].Pairs(),
            Subpath = (type == MountType.Image ? image : volume)["subpath"].Text() ?? "",
            Propagation = bind["propagation"].Text(),
            NoCopy = volume["nocopy"].Flag() ?? false,
            TmpfsSizeBytes = tmpfs["size"].Bytes() ?? 0,
            TmpfsMode = tmpfs["mode"].FileMode(),
        };
        if (bind["create_host_path"].Flag() ?? type == MountType.Bind)
            mount = WithDirectory(source, mount, source.Text() is { Length: > 0 } path ? path : "/");
        if (bind["selinux"].IsPresent) bind["selinux"].Warn(NoSelinux);
        bind["recursive"].Parse(text => CheckRecursive(text, mount.ReadOnly));
        map["consistency"].Choice(("consistent", true), ("cached", true), ("delegated", true));
        bind.Done();
        volume.Done();
        image.Done();
        tmpfs.Done();
        map.Done();
        if (target.IsPresent) return mount;
        item.Error("target is missing: a path in the container");
        return null;
    }

    private static Result<MountType> TypeOf(string text) => text switch
    {
        "volume" => MountType.Volume,
        "bind" => MountType.Bind,
        "tmpfs" => MountType.Tmpfs,
        "image" => MountType.Image,
        "npipe" => ClusterError.Invalid("npipe is for Windows containers: write type: bind for a socket of the node"),
        "cluster" => MountType.Cluster,
        _ => ClusterError.Invalid($"'{text}' is not allowed: volume, bind, tmpfs, image, cluster"),
    };

    /// <summary>Submounts are always included, and are read-only if the mount is.</summary>
    private static Result<bool> CheckRecursive(string text, bool isReadOnly) => text switch
    {
        "disabled" => ClusterError.Invalid("submounts are always included: bind directories that have no submounts"),
        "writable" when isReadOnly => ClusterError.Invalid(
            "the submounts of a read-only mount are read-only: bind the writable ones separately, and leave this out"),
        "readonly" when !isReadOnly => ClusterError.Invalid("readonly needs read_only: true"),
        "enabled" or "writable" or "readonly" => true,
        _ => ClusterError.Invalid($"'{text}' is not allowed: enabled, readonly, writable"),
    };

    private string SourceOf(Field field, bool isPath, string source)
    {
        if (!isPath) return declared.Declared.Use(field, source)?.Name ?? names.Scoped(source);
        if (source.Contains("{{", StringComparison.Ordinal)) return source;
        string path = files.ResolveOnNodes(field, source);
        if (path is "/var/run/docker.sock" or "/run/docker.sock" && !files.IsFile(path))
            field.Warn($"only nodes with a Docker engine, or with clusterd --docker-socket {path}, have this socket: tasks fail on others");
        if (path.StartsWith(DockersFiles, StringComparison.Ordinal))
        {
            field.Warn(
                "containers store nothing there: the logging drivers syslog and journald forward logs, and cluster volume ls shows volumes");
        }

        return path;
    }
}
