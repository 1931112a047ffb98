using Cluster.Model.Validation;

namespace Cluster.Model.Volumes;

/// <summary>What the files of a mount are. The numbers are stored and sent.</summary>
public enum DataUse
{
    Unspecified = 0,

    /// <summary>Data that only one task at a time may write.</summary>
    Exclusive = 1,

    /// <summary>Data that all replicas must see.</summary>
    Shared = 2,

    /// <summary>Files that can be lost. No task waits for them, and no backup saves them.</summary>
    Scratch = 3,
}

/// <summary>Decides from a spec alone which mounts hold data, and who may write to them. Pure.</summary>
public static class MountData
{
    /// <summary>The name under which <c>inspect</c> and Docker's API show <see cref="Format"/>.</summary>
    public const string FieldName = "MountData";

    private const string Separator = ", ";
    private static readonly DataUse[] Uses = [DataUse.Exclusive, DataUse.Shared, DataUse.Scratch];

    public static Result<DataUse> Parse(string text) =>
        Array.Find(Uses, use => NameOf(use) == text) is not DataUse.Unspecified and var found
            ? found
            : ClusterError.Invalid($"'{text}' is not allowed: exclusive, shared or scratch");

    public static string NameOf(DataUse use) => use.ToString().ToLowerInvariant();

    /// <summary>Returns a text such as <c>/cache=scratch, /data=exclusive</c>. Empty if no mount has the key.</summary>
    public static string Format(IEnumerable<Mount> mounts) =>
        string.Join(
            Separator,
            mounts
                .Where(static mount => mount.Data != DataUse.Unspecified)
                .Select(static mount => Entry(mount, mount.Data))
        );

    /// <summary>Returns the mount with the use that a text of <see cref="Format"/> gives its target.</summary>
    public static Mount Apply(string text, Mount mount)
    {
        string entries = Separator + text + Separator;
        return mount with
        {
            Data = Array.Find(Uses, use =>
                entries.Contains(Separator + Entry(mount, use) + Separator, StringComparison.Ordinal)
            ),
        };
    }

    /// <summary>Whether it is a named volume whose files are meant to last. It may still be a share on the node.</summary>
    public static bool IsNamedVolume(this Mount mount) =>
        mount is { Type: MountType.Volume, Source.Length: > 0, Storage: null, Data: not DataUse.Scratch };

    public static bool IsAnonymousVolume(this Mount mount) =>
        mount is { Type: MountType.Volume, Source: "", Storage: null };

    /// <summary>Returns a volume with the option <c>o=bind</c> as the bind mount that it is, and any other mount as it is.</summary>
    public static Mount AsBind(this Mount mount) =>
        mount.Storage is { IsDirectory: true } storage && HostPaths.IsPath(storage.Device)
            ? mount with
            {
                Type = MountType.Bind,
                Source = storage.Device,
                Storage = null,
            }
            : mount;

    /// <summary>Whether it is a bind mount with data. The key overrides the list of system paths.</summary>
    public static bool IsDataPath(this Mount mount) =>
        mount.MayBeDataPath() && (mount.Data != DataUse.Unspecified || !HostPaths.IsSystem(mount.AsBind().Source));

    /// <summary>Whether tasks can write files there that are meant to last: in a volume on disk, or in a bind mount with data.</summary>
    public static bool MayHoldData(this Mount mount) =>
        mount.AsBind() switch
        {
            { ReadOnly: true } or { Data: DataUse.Scratch } => false,
            { Type: MountType.Volume } volume => volume.Storage is not { FileSystem: "tmpfs" },
            var other => other.IsDataPath(),
        };

    /// <summary>Also true for a source that is only named like a socket. Its node knows whether it has files instead.</summary>
    public static bool MayBeDataPath(this Mount mount) =>
        mount.AsBind() switch
        {
            { Type: not MountType.Bind } or { ReadOnly: true } or { Data: DataUse.Scratch } => false,
            { Data: DataUse.Unspecified } bind => !HostPaths.BelongsToNode(bind.Source),
            _ => true,
        };

    /// <summary>Whether the source has the task's slot or id, so that no two replicas get the same one.</summary>
    public static bool IsOfEachTask(this Mount mount) => HasPlaceholder(mount, ".Task");

    /// <summary>Whether the source has the task's id, so that the next task gets another one.</summary>
    public static bool IsOfOneTask(this Mount mount) =>
        HasPlaceholder(mount, ".Task.ID") || HasPlaceholder(mount, ".Task.Name");

    public static bool IsOfEachNode(this Mount mount) => HasPlaceholder(mount, ".Node");

    /// <summary>
    /// Whether the service's tasks stay with the files of this bind mount. Several replicas without the key may each have
    /// a directory of their own, as for logs, and keep moving freely.
    /// </summary>
    public static bool HoldsTasks(ServiceSpec service, Mount mount)
    {
        mount = mount.AsBind();
        if (!mount.IsDataPath() || service.Mode.IsGlobal() || mount.IsOfOneTask() || mount.IsOfEachNode())
        {
            return false;
        }

        if (mount.Data != DataUse.Unspecified)
        {
            return true;
        }

        return !service.Mode.IsJob() && (VolumeSplit.MaxReplicasOf(service) <= 1 || mount.IsOfEachTask());
    }

    /// <summary>Returns the mounts to which an old and a new task would both write during an update, against their nature.</summary>
    public static IEnumerable<Mount> FindSingleWriters(ServiceSpec service) =>
        service.Container.Mounts.Where(mount =>
            mount.Data switch
            {
                DataUse.Unspecified when mount.ReadOnly || mount.IsOfOneTask() => false,
                DataUse.Unspecified => mount.IsNamedVolume() || HoldsTasks(service, mount),
                _ => mount.Data == DataUse.Exclusive,
            }
        );

    /// <summary>Whether an update or a rollback starts the new task while the old one runs.</summary>
    public static bool StartsFirst(ServiceSpec service) =>
        service.Update.Order == UpdateOrder.StartFirst
        || service.Rollback.Order == UpdateOrder.StartFirst
        || service.Update.Strategy != UpdateStrategy.Rolling;

    /// <summary>Returns <c>volume NAME</c> or <c>directory PATH</c>.</summary>
    public static string Describe(string source) =>
        HostPaths.IsPath(source) ? $"directory {source}" : $"volume {source}";

    private static string Entry(Mount mount, DataUse use) => $"{mount.Target}={NameOf(use)}";

    private static bool HasPlaceholder(Mount mount, string field) =>
        mount.Source.Contains(TextRules.Placeholder, StringComparison.Ordinal)
        && mount.Source.Contains(field, StringComparison.Ordinal);
}
