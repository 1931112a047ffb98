using System.Text.Json;
using Cluster.Containers.Containerd;
using Cluster.Containers.Runtime;
using Cluster.Containers.Volumes;
using Cluster.Containers.Wire.Containers;
using Cluster.Model.Volumes;
using Cluster.Volumes.Pool;
using Cluster.Volumes.Snapshots;
using Grpc.Core;

namespace Cluster.Volumes;

/// <summary>
/// The user-facing store of this node's volumes, in which each has a name. Volumes that a container uses cannot be
/// removed.
/// </summary>
internal sealed class NamedVolumes(VolumeStore store, ContainerdClient client, Func<IEnumerable<ContainerNeeds>> needs) : IVolumeStore
{
    /// <summary>Volumes with snapshots are not pruned, and only the managers remove those that they copy or move.</summary>
    public VolumeSnapshots? Snapshots { get; init; }

    public async Task<IReadOnlyList<VolumeInfo>> ListAsync(bool withSize, CancellationToken ct)
    {
        IReadOnlyList<Container> containers = await GuardAsync(client.ListContainersAsync(ct), ct);
        return await Task.Run(() => All().Select(Describe).ToList(), ct);

        VolumeInfo Describe(DirectoryInfo volume) => new(
            NameOf(volume), volume.FullName, Interop.BirthOf(volume.FullName) ?? volume.CreationTimeUtc,
            UsersOf(volume.FullName, containers, needs()),
            withSize ? SizeOf(volume) : null)
        {
            Settings = SettingsOf(volume),
            Identity = IdentityOf(volume),
        };
    }

    public async Task CreateAsync(string name, VolumeSettings settings, CancellationToken ct)
    {
        if (!VolumeStore.IsName(name))
            throw new RuntimeException(
                $"'{name}' is not the name of a volume: letters, digits, '_', '.' and '-', the first a letter or digit", IsTemporary: false);
        VolumeLimits? limits = SizeLimit.Of(settings.Labels) > 0 ? Snapshots?.Limits : null;
        if (limits is not null) await limits.RequireAsync(name, settings.Labels, ct);
        await store.CreateAsync(name, settings, ct);
        if (limits is not null) await limits.EnforceAsync(name, ct);
    }

    public async Task RemoveAsync(string name, CancellationToken ct)
    {
        DirectoryInfo volume = All().FirstOrDefault(volume => NameOf(volume) == name)
            ?? throw new RuntimeException($"No such volume on this node: {name}", IsTemporary: false);
        if (Snapshots?.IsCopied(name) == true)
            throw new RuntimeException($"volume {name} has copies or is moving: run 'cluster volume rm' on a manager", IsTemporary: false);
        IReadOnlyList<string> users = await store.RemoveAsync(volume.Name, path => UsersAsync(path, ct), ct);
        if (users.Count > 0)
            throw new RuntimeException($"volume {name} is in use by {string.Join(", ", users)}: remove its service first", IsTemporary: false);
    }

    public async Task<IReadOnlyList<string>> PruneAsync(Func<string, Labels, bool> isMeant, CancellationToken ct)
    {
        List<string> removed = [];
        IEnumerable<DirectoryInfo> meant = All().Where(volume => isMeant(NameOf(volume), SettingsOf(volume).Labels));
        foreach (DirectoryInfo volume in meant.Where(volume => Snapshots?.HasAny(volume.Name) != true).ToList())
            if ((await store.RemoveAsync(volume.Name, path => UsersAsync(path, ct), ct)).Count == 0) removed.Add(NameOf(volume));
        return removed;
    }

    /// <summary>Returns the containers of containerd that have the volume, whether they run or not.</summary>
    public async Task<IReadOnlyList<string>> ContainersAsync(string name, CancellationToken ct) =>
        UsersOf(store.PathOf(name), await GuardAsync(client.ListContainersAsync(ct), ct), []);

    private IEnumerable<DirectoryInfo> All() => store.Named().Concat(store.OfTasks());

    private static string NameOf(DirectoryInfo volume) => VolumeStore.IsName(volume.Name) ? volume.Name : AnonymousVolume.NameOf(volume.Name);

    private VolumeSettings SettingsOf(DirectoryInfo volume) =>
        VolumeStore.IsName(volume.Name) ? store.SettingsOf(volume.Name) : new VolumeSettings(AnonymousVolume.Labels, null);

    private VolumeIdentity IdentityOf(DirectoryInfo volume)
    {
        try
        {
            return AnonymousVolume.Is(SettingsOf(volume).Labels) ? default : store.IdentityOf(volume.Name).Identity;
        }
        catch (IOException)
        {
            return default; // on a full disk, users need the list to make room
        }
    }

    private async Task<IReadOnlyList<string>> UsersAsync(string path, CancellationToken ct)
    {
        IReadOnlyList<Container> containers = await GuardAsync(client.ListRemainingContainersAsync(ct), ct);
        ContainerNeeds[] known = [.. needs()];
        return [.. UsersOf(path, containers, known), .. PossibleUsers(containers, known)];
    }

    /// <summary>
    /// Returns the containers whose volumes are unknown: their record is unreadable, and containerd does not have them.
    /// </summary>
    internal static IEnumerable<string> PossibleUsers(IEnumerable<Container> containers, IEnumerable<ContainerNeeds> needs) => needs
        .Where(static need => need.IsUnknown).Select(static need => need.TaskId.ToString()).Except(containers.Select(static one => one.Id))
        .Select(static id => $"container {id}, possibly (its stored state cannot be read: see clusterd's log)");

    /// <summary>Finds a volume's users by their labels, or by the mount sources in their OCI specs.</summary>
    internal static IReadOnlyList<string> UsersOf(string path, IEnumerable<Container> containers, IEnumerable<ContainerNeeds> needs)
    {
        byte[] source = [.. "\"source\":\""u8, .. JsonEncodedText.Encode(path).EncodedUtf8Bytes, (byte)'"'];
        string label = ContainerLabels.Volume + Path.GetFileName(path);
        return
        [
            .. containers.Where(container => container.Labels.ContainsKey(label) || container.Spec?.Value.Span.IndexOf(source) >= 0)
                .Select(container => container.Id)
                .Union(needs.Where(need => need.Volumes.Contains(Path.GetFileName(path))).Select(static need => need.TaskId.ToString())),
        ];
    }

    private static long SizeOf(DirectoryInfo volume) => volume
        .EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint })
        .Sum(static file => file.Exists ? file.Length : 0);

    private static async Task<IReadOnlyList<Container>> GuardAsync(Task<IReadOnlyList<Container>> listing, CancellationToken ct)
    {
        try
        {
            return await listing;
        }
        catch (RpcException e)
        {
            ct.ThrowIfCancellationRequested();
            throw ContainerdFailure.Of("list the users of volumes", e);
        }
    }
}
